/** Charts of what the manager remembers, with what comes in while the page is open. */
import { useMemo, useState } from 'preact/hooks';
import { cluster } from '../api/manager';
import type { SeriesName } from '../api/types';
import { seriesOf } from '../derive/series';
import { useAsked } from '../live/asked';
import { picture } from '../live/live';
import type { Sample } from '../live/picture';
import { useStore } from '../live/store';
import { say, t, type Key } from '../words/words';
import { Chart, type Line } from './chart';
import { Card, Switch } from './parts';

export type Span = '15m' | '1h' | '6h' | '24h';

const SPANS: Record<Span, number> = { '15m': 900, '1h': 3600, '6h': 21_600, '24h': 86_400 };
const POINTS = 360;
const ALL: SeriesName[] = ['operations', 'p50', 'p99', 'memory', 'disk', 'connections', 'keys'];

interface About {
  node?: number;
  table?: string;
}

/** With what this page saw itself, for managers that keep no history. */
export function useHistory(about: About, span: Span, names = ALL) {
  const samples = useStore(picture).samples;
  const seconds = SPANS[span];
  const asked = useAsked(() => {
    const to = Date.now();
    return cluster.history({
      series: names.join(), ...about, from: new Date(to - seconds * 1000).toISOString(), to: new Date(to).toISOString(), points: POINTS,
    });
  }, [about.node, about.table, span], Math.max(10_000, (seconds * 1000) / POINTS));
  // What this page saw itself is of the whole cluster.
  const own: Sample[] = about.node === undefined && about.table === undefined ? samples : [];
  return { asked, own, sinceMs: Date.now() - seconds * 1000 };
}

interface Kind {
  title: Key;
  names: SeriesName[];
  lines: () => Line[];
  format: (value: number) => string;
  binary?: boolean;
}

const KINDS: Record<'operations' | 'latency' | 'memory' | 'disk' | 'capacity' | 'compute', Kind> = {
  operations: { title: 'operations', names: ['operations'], lines: () => [{ title: t('operations'), colour: 'accent', filled: true }], format: say.short },
  latency: {
    title: 'latency', names: ['p50', 'p99'], format: say.micros,
    lines: () => [{ title: 'p50', colour: 'accent' }, { title: 'p99', colour: 'second' }],
  },
  memory: { title: 'memory', names: ['memory'], format: say.bytes, binary: true, lines: () => [{ title: t('memory'), colour: 'accent', filled: true }] },
  disk: { title: 'disk', names: ['disk'], format: say.bytes, binary: true, lines: () => [{ title: t('disk'), colour: 'accent', filled: true }] },
  capacity: {
    title: 'scaling.chart', names: ['load', 'capacity'], format: say.decimal,
    lines: () => [{ title: t('load'), colour: 'accent', filled: true }, { title: t('scaling.capacity'), colour: 'second', stepped: true }],
  },
  compute: {
    title: 'layout', names: ['writers', 'readers'], format: say.decimal, binary: true,
    lines: () => [{ title: t('dimension.writers'), colour: 'accent', filled: true, stepped: true }, { title: t('dimension.readers'), colour: 'second', stepped: true }],
  },
};

export function Histories({ about = {}, kinds = ['operations', 'latency'], initialSpan = '1h' }: { about?: About; kinds?: (keyof typeof KINDS)[]; initialSpan?: Span }) {
  const [span, setSpan] = useState<Span>(initialSpan);
  const { asked, own, sinceMs } = useHistory(about, span, kinds.flatMap((kind) => KINDS[kind].names));
  const only = asked.error?.isMissingRoute;
  return (
    <Card title={t('history')} class="histories" aside={
      <Switch label={t('history.span')} value={span} onChange={setSpan} choices={(Object.keys(SPANS) as Span[]).map((value) => ({ value, text: say.duration(SPANS[value]) }))} />
    }>
      <div class="charts">
        {kinds.map((kind) => <HistoryChart key={kind} kind={KINDS[kind]} history={asked.value} own={own} sinceMs={sinceMs} />)}
      </div>
      {only && <p class="hint">{own.length > 0 ? t('history.onlyNow') : t('missing.route')}</p>}
    </Card>
  );
}

function HistoryChart({ kind, history, own, sinceMs }: { kind: Kind; history: Parameters<typeof seriesOf>[0]; own: Sample[]; sinceMs: number }) {
  const series = useMemo(() => seriesOf(history, own, kind.names, sinceMs), [history, own.at(-1)?.atMs, kind]);
  return <figure><figcaption>{t(kind.title)}</figcaption><Chart label={t(kind.title)} series={series} lines={kind.lines()} format={kind.format} binary={kind.binary} /></figure>;
}
