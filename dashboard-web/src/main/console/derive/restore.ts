/** Pure functions about the restore window. */
import type { Timeline } from '../api/restore';

export const DEFAULT_RETENTION = '24h';

/** The place of a time in the window: 0 at its start, 1 at its end. */
export function positionIn({ earliest, latest }: Timeline, at: string): number {
  return (Date.parse(at) - Date.parse(earliest)) / Math.max(1, Date.parse(latest) - Date.parse(earliest));
}

/** The bytes written in each of `count` equal parts of the window. */
export function writeHistogram(timeline: Timeline, count: number): number[] {
  const bins = Array.from({ length: count }, () => 0);
  for (const { at, writtenBytes } of timeline.points) {
    const bin = Math.min(count - 1, Math.floor(positionIn(timeline, at) * count));
    if (bin >= 0) bins[bin] = (bins[bin] ?? 0) + writtenBytes;
  }
  return bins;
}

/** Unix milliseconds of an ISO 8601 time with a zone. Other forms are left to the manager, which reads them differently from a browser. */
export function exactTime(text: string): number | undefined {
  const ms = /^\d{4}-\d\d-\d\dT.*(Z|[+-]\d\d:\d\d)$/.test(text) ? Date.parse(text) : NaN;
  return Number.isNaN(ms) ? undefined : ms;
}
