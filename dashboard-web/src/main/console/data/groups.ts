/** Reads a stream's consumer groups. */
import type { Value } from '../api/data';
import type { Bytes } from './bytes';
import { bytes, list, pairs, read, type Source } from './client';
import type { Page } from './keys';

export interface Group {
  name: Bytes;
  pending: number;
  lastDeliveredId: string;
  /** Entries not yet delivered. Undefined if deletions hide the number. */
  lag?: number;
}

export interface Consumer {
  name: Bytes;
  pending: number;
  idleMs: number;
}

export interface PendingEntry {
  id: string;
  consumer: Bytes;
  idleMs: number;
  deliveries: number;
}

const PAGE_SIZE = 50;

function records(reply: Value | undefined): Partial<Record<string, Bytes>>[] {
  return list(reply).map((each) => Object.fromEntries(pairs(each)));
}

export async function readGroups(table: Source, key: Bytes): Promise<Group[]> {
  return records((await read(table, ['XINFO', 'GROUPS', key]))[0]).map((group) => (
    { name: bytes(group.name), pending: Number(group.pending), lastDeliveredId: bytes(group['last-delivered-id']), lag: group.lag ? Number(group.lag) : undefined }));
}

export async function readConsumers(table: Source, key: Bytes, group: Bytes): Promise<Consumer[]> {
  return records((await read(table, ['XINFO', 'CONSUMERS', key, group]))[0])
    .map(({ name, pending, idle }) => ({ name: bytes(name), pending: Number(pending), idleMs: Number(idle) }));
}

/** Of one consumer, or of all. */
export async function readPending(table: Source, key: Bytes, group: Bytes, consumer: Bytes | undefined, cursor: string): Promise<Page<PendingEntry>> {
  const [reply] = await read(table, ['XPENDING', key, group, cursor, '+', String(PAGE_SIZE + 1), ...(consumer === undefined ? [] : [consumer])]);
  const entries = list(reply).map(list).map(([id, owner, idle, count]) => ({ id: bytes(id), consumer: bytes(owner), idleMs: Number(idle), deliveries: Number(count) }));
  return { items: entries.slice(0, PAGE_SIZE), next: entries[PAGE_SIZE]?.id };
}
