/** Pure functions about the restore window and restores in place. */
import type { Timeline } from '../api/restore';
import type { Job, Table } from '../api/types';
import { nameBeside } from './tenants';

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

/** The timeline with the window of a restore in place. What has shortened the table's own window does not explain a longer one. */
export function restoreWindow(timeline: Timeline): Timeline {
  const earliest = timeline.earliestRestore ?? timeline.earliest;
  return { ...timeline, earliest, shortenedBy: earliest === timeline.earliest ? timeline.shortenedBy : undefined };
}

/** The name of the table that a job restores in place; undefined for other jobs. */
export function restoredTable({ table, result }: Job): string | undefined {
  return result?.replaces === undefined ? undefined : nameBeside(table ?? '', result.replaces);
}

/** The ready serverless tables in the tenant of the named one, each once. */
export function siblingsOf(name: string, tables: Table[]): Table[] {
  const siblings = tables.filter((table) => table.serverless && table.state === 'ready' && nameBeside(table.name, '') === nameBeside(name, ''));
  return [...new Map(siblings.map((table) => [table.name, table])).values()];
}

/**
 * The name of the table that a replaced state was replaced in, if that is among `tables`. Each further restore turns the state's parent
 * into a replaced state too, so this follows the chain to its end.
 */
export function replacedIn(state: Table, tables: Table[]): string | undefined {
  const seen = new Set<string>();
  let table: Table | undefined = state;
  while (table?.lineage?.replaced) {
    if (seen.has(table.name)) return undefined;
    seen.add(table.name);
    const source: string = table.lineage.source;
    table = tables.find(({ name }) => name === source);
  }
  return table === state ? undefined : table?.name;
}

/** The replaced states of a table, newest first. */
export function replacedStates(name: string, tables: Table[]): Table[] {
  return tables.filter((table) => replacedIn(table, tables) === name).toSorted((a, b) => Date.parse(b.lineage?.at ?? '') - Date.parse(a.lineage?.at ?? ''));
}
