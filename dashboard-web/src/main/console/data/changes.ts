/** Reads a table's change feed, which does not wake it. */
import type { Value } from '../api/data';
import { ApiError } from '../api/request';
import { globOf, type Bytes } from './bytes';
import { bytes, list, read } from './client';
import type { Page } from './keys';

export interface Change {
  cursor: string;
  timeMs: number;
  key: Bytes;
  type: string;
  op: 'put' | 'delete' | 'flush';
  value: Value;
}

const PAGE_SIZE = 50;
const NEIGHBORS = 8;
const MAX_ROUNDS = 20;
/** The feed only runs forward, so the changes before a moment are searched in ever longer spans. */
const SPANS_MS = [5, 100, 2000, 40_000, 800_000, 16_000_000, Infinity];
/** The slots of a table are flushed within this time. */
const FLUSH_MS = 1000;

async function readPage(table: string, from: string, pattern: Bytes, count: number): Promise<Page<Change>> {
  const [next, changes, more] = list((await read({ name: table }, ['PKCHANGES', from, 'MATCH', pattern, 'COUNT', String(count)]))[0]);
  const items = list(changes).map(list).map(([cursor, time, key, type, op, value = null]): Change => (
    { cursor: bytes(cursor), timeMs: Number(time), key: bytes(key), type: bytes(type), op: op === 'put' || op === 'flush' ? op : 'delete', value }));
  return { items, next: more === 1 ? bytes(next) : undefined };
}

/** Each slot reports a flush. The earliest stands for all. */
function mergeFlushes(changes: Change[]): Change[] {
  const flushes = changes.filter(({ op }) => op === 'flush').toSorted((a, b) => a.timeMs - b.timeMs);
  const repeats = new Set(flushes.filter(({ timeMs }, index) => timeMs - (flushes[index - 1]?.timeMs ?? 0) < FLUSH_MS));
  return changes.filter((change) => !repeats.has(change));
}

/** The changes of one key and the flushes, oldest first. */
export async function findChanges(table: string, key: Bytes, cursor: string, round = 1): Promise<Page<Change>> {
  const page = await readPage(table, cursor, globOf(key), PAGE_SIZE);
  if (page.items.length === 0 && page.next !== undefined && round < MAX_ROUNDS) return findChanges(table, key, page.next, round + 1);
  return { ...page, items: mergeFlushes(page.items) };
}

async function readAfter(table: string, timeMs: number, count: number): Promise<Page<Change>> {
  try {
    return await readPage(table, timeMs > 0 ? new Date(timeMs).toISOString() : '0', '*', count);
  } catch (error) {
    if (!(error instanceof ApiError && error.message.startsWith('STALECURSOR'))) throw error;
    return readPage(table, '0', '*', count);
  }
}

async function readBefore(table: string, atMs: number, [span, ...longer]: number[], found: Change[]): Promise<Change[]> {
  if (span === undefined || found.length >= NEIGHBORS) return found;
  const { items, next } = await readAfter(table, atMs - span, 1000);
  const before = items.filter(({ timeMs }) => timeMs <= atMs);
  const reachesMoment = next === undefined || before.length < items.length;
  return reachesMoment ? readBefore(table, atMs, longer, mergeFlushes(before)) : found;
}

export async function findAround(table: string, atMs: number): Promise<Change[]> {
  const before = await readBefore(table, atMs, SPANS_MS, []);
  const after = await readAfter(table, atMs, PAGE_SIZE);
  return [...before.slice(-NEIGHBORS), ...mergeFlushes(after.items).slice(0, NEIGHBORS)];
}
