/** Numbers over time, by uPlot; and as a small line without axes. */
import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import type { Series } from '../derive/series';
import { tickLabel } from '../derive/ticks';
import { timeOfDay, zoneName } from '../derive/times';
import { useStore } from '../live/store';
import { say, t, tag } from '../words/words';
import { colour, dark } from './theme';

export interface Line {
  title: string;
  /** Of the style sheet. */
  colour: string;
  filled?: boolean;
  /** Each value holds until the next one. */
  stepped?: boolean;
}

interface Props {
  label: string;
  series: Series;
  lines: Line[];
  format: (value: number) => string;
  /** The axis counts in powers of two, as bytes do. */
  binary?: boolean;
  height?: number;
  /** Draws each value as a bar over this interval. */
  barSeconds?: number;
}

export function Chart({ label, series, lines, format, binary = false, height = 180, barSeconds }: Props) {
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const isDark = useStore(dark);
  useEffect(() => {
    const host = element.current!;
    const made = new uPlot(optionsOf({ lines, format, binary, barSeconds }, host.clientWidth, height), dataOf(series), host);
    plot.current = made;
    const resized = new ResizeObserver(() => made.setSize({ width: host.clientWidth, height }));
    resized.observe(host);
    return () => {
      resized.disconnect();
      made.destroy();
    };
  }, [isDark, height, lines.map((line) => line.title).join()]);
  useEffect(() => plot.current?.setData(dataOf(series)), [series]);
  return <div class="chart" ref={element} role="img" aria-label={`${label}: ${newest(series, lines, format)}`} />;
}

function newest(series: Series, lines: Line[], format: (value: number) => string): string {
  return lines.map((line, index) => `${line.title} ${format(series.values[index]?.findLast((value) => value !== null) ?? 0)}`).join(', ');
}

function dataOf(series: Series): uPlot.AlignedData {
  return [series.times, ...series.values] as uPlot.AlignedData;
}

/** In pixels: the widest label, and a gap. */
const TIME_LABEL_SPACE = 80;
/** Without it, uPlot spreads a single point over years, and two over fractions of a second. */
const MIN_SPAN_SECONDS = 60;

const POWERS_OF_TWO = Array.from({ length: 55 }, (_, power) => 2 ** power);

function timeRange(times: ArrayLike<number>, barSeconds = 0): [number, number] {
  const last = (times[times.length - 1] ?? Date.now() / 1000) + barSeconds;
  return [Math.min(times[0] ?? last, last - MIN_SPAN_SECONDS), last];
}

function optionsOf({ lines, format, binary, barSeconds }: Pick<Props, 'lines' | 'format' | 'binary' | 'barSeconds'>, width: number, height: number): uPlot.Options {
  const axis = { stroke: colour('ink-3'), font: '11px Inter, system-ui, sans-serif', grid: { stroke: colour('line'), width: 1 }, ticks: { show: false } };
  return {
    width, height,
    padding: [8, 26, 0, 0],
    cursor: { y: false, points: { size: 7 }, drag: { x: false, y: false } },
    legend: { live: true },
    scales: { x: { range: (plot) => timeRange(plot.data[0], barSeconds) }, y: { range: (_, low, high) => [Math.min(0, low ?? 0), Math.max(1, (high ?? 1) * 1.12)] } },
    axes: [
      { ...axis, size: 30, space: TIME_LABEL_SPACE, ...(barSeconds ? { incrs: [1, 3, 6, 24, 48, 120, 240].map((bars) => bars * barSeconds) } : {}), grid: { show: false }, values: (_, ticks, _axis, _space, step) => ticks.map((tick) => tickLabel(tick, step, tag())) },
      { ...axis, size: 62, ...(binary ? { incrs: POWERS_OF_TWO } : {}), values: (_, ticks) => ticks.map((tick) => format(tick)) },
    ],
    series: [
      { label: t('when'), value: (_, at) => (at === null ? zoneName() : barSeconds ? say.clock(at * 1000) : timeOfDay(at * 1000)) },
      ...lines.map((line) => ({
        label: line.title, stroke: colour(line.colour), width: 1.75, points: { show: false }, spanGaps: false,
        ...(line.filled ? { fill: colour(`${line.colour}-soft`) } : {}),
        ...(line.stepped ? { paths: uPlot.paths.stepped?.({ align: 1 }) } : {}),
        ...(barSeconds ? { paths: uPlot.paths.bars?.({ align: 1, size: [0.8] }), fill: colour(line.colour), width: 0 } : {}),
        value: (_: uPlot, value: number | null) => (value === null ? '–' : format(value)),
      })),
    ],
  };
}

/** Where a number comes from and goes; the number itself stands beside it. */
export function Sparkline({ values }: { values: (number | null)[] }) {
  const known = values.filter((value): value is number => value !== null);
  if (known.length < 2) return <svg class="sparkline" aria-hidden="true" />;
  const [low, high] = [Math.min(...known), Math.max(...known)];
  const points = known.map((value, index) =>
    `${((100 * index) / (known.length - 1)).toFixed(1)},${(high === low ? 15 : 27 - (24 * (value - low)) / (high - low)).toFixed(1)}`);
  return (
    <svg class="sparkline" viewBox="0 0 100 30" preserveAspectRatio="none" aria-hidden="true">
      <polygon points={`0,30 ${points.join(' ')} 100,30`} />
      <polyline points={points.join(' ')} />
    </svg>
  );
}
