import { expect, it } from 'vitest';
import type { Timeline } from '../main/console/api/restore';
import type { Job, Table } from '../main/console/api/types';
import { replacedIn, replacedStates, restoreWindow, siblingsOf, writeHistogram } from '../main/console/derive/restore';
import { jobTitle } from '../main/console/words/jobs';

const time = (seconds: number) => new Date(seconds * 1000).toISOString();
const timeline = (from: number, to: number, writes: number[]): Timeline => ({
  earliest: time(from), latest: time(to), branches: [], points: writes.map((at) => ({ at: time(at), writtenBytes: 10 })),
});

it('counts writes at both ends of the window, but none before it', () => {
  expect(writeHistogram(timeline(100, 140, [99, 100, 109, 120, 140]), 4)).toEqual([20, 0, 10, 10]);
});

it('handles the empty window of retention 0', () => {
  expect(writeHistogram(timeline(100, 100, [50, 100]), 2)).toEqual([10, 0]);
});

it('a restore in place reaches further back than a branch', () => {
  expect(restoreWindow({ ...timeline(100, 140, []), earliestRestore: time(60) }).earliest).toBe(time(60));
  expect(restoreWindow(timeline(100, 140, [])).earliest).toBe(time(100));
});

it('the reason for a short window is shown only with the window that it explains', () => {
  const short: Timeline = { ...timeline(100, 140, []), shortenedBy: 'disk-space' };
  expect(restoreWindow({ ...short, earliestRestore: time(100) }).shortenedBy).toBe('disk-space');
  expect(restoreWindow({ ...short, earliestRestore: time(60) }).shortenedBy).toBeUndefined();
});

const job = (kind: string, name: string, replaces?: string) => ({ kind, table: name, result: { replaces } }) as Job;

it('a job that restores in place is named after the restored table, not after the replaced state', () => {
  const jobs = [job('branch-table', 'acme/old', 'db3'), job('restore-backup', 'old', 'db3'), job('branch-table', 'copy'), job('swap-databases', 'db0')];
  expect(jobs.map(jobTitle)).toEqual(['Restore in place: acme/db3', 'Restore backup in place: db3', 'Create branch: copy', 'Swap databases: db0']);
});

const table = (name: string, more: Partial<Table> = {}) => ({ name, state: 'ready', serverless: {}, ...more }) as Table;
const state = (name: string, source: string, seconds: number) => table(name, { lineage: { kind: 'branch', source, at: time(seconds), replaced: true } });
const names = (tables: Table[]) => tables.map(({ name }) => name);

it('only ready serverless tables of the same tenant are offered', () => {
  const all = [table('shop'), table('acme/a'), table('acme/a'), table('acme/b', { serverless: undefined }), table('acme/c', { state: 'creating' }), table('acme2/a')];
  expect(names(siblingsOf('acme/db3', all))).toEqual(['acme/a']);
  expect(names(siblingsOf('other', all))).toEqual(['shop']);
});

it('after two restores, both replaced states are put back into the table itself', () => {
  const first = state('first', 'second', 1);
  const all = [first, table('db3'), state('second', 'db3', 2), table('ci', { lineage: { kind: 'branch', source: 'db3' } })];
  expect(replacedIn(first, all)).toBe('db3');
  expect(names(replacedStates('db3', all))).toEqual(['second', 'first']);
});

it('there is nothing to undo when the table is gone', () => {
  const orphan = state('old', 'db3', 1);
  const renamedToItsSource = state('db3', 'db3', 1);
  expect([replacedIn(orphan, [orphan]), replacedIn(renamedToItsSource, [renamedToItsSource])]).toEqual([undefined, undefined]);
});
