/** Finds, reads and creates keys of each type, a page at a time. */
import type { Value } from '../api/data';
import { ApiError } from '../api/request';
import { escape, fromText, type Bytes } from './bytes';
import { bytes, list, pairs, read, type Command, type Source } from './client';

export const JSON_TYPE = 'ReJSON-RL';
export const TYPES = ['string', 'hash', 'list', 'set', 'zset', 'stream', JSON_TYPE] as const;
export type KeyType = (typeof TYPES)[number];
/** Edited as one text. */
export type TextType = 'string' | typeof JSON_TYPE;
export type CollectionType = Exclude<KeyType, TextType>;

export interface Page<T> {
  items: T[];
  /** Undefined at the end. */
  next?: string;
}

export interface Key {
  name: Bytes;
  type: string;
}

/** `id` is a hash's field, a list's index, a sorted set's score, or a stream's entry id. A new stream entry has its field there. */
export interface Element {
  id: Bytes;
  value: Bytes;
}

export const FIRST_PAGE = '0';
/** A longer string is shown in part, and cannot be edited. */
export const MAX_STRING_BYTES = 256 * 1024;
const PAGE_SIZE = 100;
/** A rare pattern gets this many calls for one page, each looking at more keys. */
const SCAN_COUNTS = [100, 400, 1600, 6400, 6400, 6400];

export const isKnownType = (type: string): type is KeyType => TYPES.some((known) => known === type);

export const isTextType = (type: string): type is TextType => type === 'string' || type === JSON_TYPE;

/** Asks for less until the reply fits. */
async function fitting<T>(count: number, ask: (count: number) => Promise<T>): Promise<T> {
  try {
    return await ask(count);
  } catch (error) {
    if (count > 1 && error instanceof ApiError && error.code === 'reply_too_large') return fitting(Math.ceil(count / 10), ask);
    throw error;
  }
}

function scanned(reply: Value | undefined): { found: Value | undefined; next?: string } {
  const [cursor, found] = list(reply);
  return { found, next: cursor === FIRST_PAGE ? undefined : bytes(cursor) };
}

export async function findKeys(table: Source, filter: { pattern: string; type: string }, cursor: string, round = 0): Promise<Page<Key>> {
  const options = ['MATCH', fromText(filter.pattern || '*'), ...(filter.type ? ['TYPE', filter.type] : []), 'WITHTYPE'];
  const [reply] = await fitting(SCAN_COUNTS[round] ?? PAGE_SIZE, (count) => read(table, ['SCAN', cursor, 'COUNT', String(count), ...options]));
  const { found, next } = scanned(reply);
  const items = pairs(found).map(([name, type]) => ({ name, type }));
  if (next === undefined || items.length >= PAGE_SIZE / 2 || round + 1 === SCAN_COUNTS.length) return { items, next };
  const rest = await findKeys(table, filter, next, round + 1);
  return { items: [...new Map([...items, ...rest.items].map((key) => [key.name, key])).values()], next: rest.next };
}

const LENGTH: Record<string, Command> = {
  string: ['STRLEN'], hash: ['HLEN'], list: ['LLEN'], set: ['SCARD'], zset: ['ZCARD'], stream: ['XLEN'], [JSON_TYPE]: ['JSON.DEBUG', 'MEMORY'], 'MBbloom--': ['BF.CARD'],
};

export interface KeyFacts {
  /** `none` if the key does not exist. */
  type: string;
  /** Negative without an expiry. */
  ttlMs: number;
  /** The reply of PEXPIRETIME. */
  expireAtMs: string;
  /** In bytes or elements. */
  length: number;
}

export function lengthCommand(key: Bytes, type: string): Command | undefined {
  return LENGTH[type]?.concat([key]);
}

export async function readFacts(table: Source, key: Bytes): Promise<KeyFacts> {
  const [found, ttlMs, expireAtMs] = await read(table, ['TYPE', key], ['PTTL', key], ['PEXPIRETIME', key]);
  const type = bytes(found);
  const measure = lengthCommand(key, type);
  const [length = 0] = measure ? await read(table, measure) : [];
  return { type, ttlMs: Number(ttlMs), expireAtMs: bytes(expireAtMs), length: Number(length) };
}

export function textCommand(key: Bytes, type: TextType): Command {
  return type === 'string' ? ['GETRANGE', key, '0', String(MAX_STRING_BYTES)] : ['JSON.GET', key, 'INDENT', '  ', 'NEWLINE', '\n', 'SPACE', ' '];
}

export async function readText(table: Source, key: Bytes, type: TextType): Promise<Bytes> {
  const [text] = await read(table, textCommand(key, type));
  return bytes(text).slice(0, MAX_STRING_BYTES + 1);
}

async function readElementsAtMost(table: Source, key: Bytes, type: CollectionType, cursor: string, count: number): Promise<Page<Element>> {
  const ask = async (...command: Command): Promise<Value | undefined> => (await read(table, command))[0];
  const start = Number(cursor);
  // One more than a page shows whether there is another.
  const byIndex = (all: Element[]): Page<Element> => ({ items: all.slice(0, count), next: all.length > count ? String(start + count) : undefined });
  if (type === 'list') return byIndex(list(await ask('LRANGE', key, cursor, String(start + count))).map((value, index) => ({ id: String(start + index), value: bytes(value) })));
  if (type === 'zset') return byIndex(pairs(await ask('ZRANGE', key, cursor, String(start + count), 'WITHSCORES')).map(([value, id]) => ({ id, value })));
  if (type === 'stream') {
    const entries = list(await ask('XRANGE', key, cursor, '+', 'COUNT', String(count + 1))).map(list)
      .map(([id, fields]) => ({ id: bytes(id), value: fromText(pairs(fields).map(([field, value]) => `${escape(field)}: ${escape(value)}`).join('\n')) }));
    return { items: entries.slice(0, count), next: entries[count]?.id };
  }
  const { found, next } = scanned(await ask(type === 'hash' ? 'HSCAN' : 'SSCAN', key, cursor, 'COUNT', String(count)));
  return { items: type === 'hash' ? pairs(found).map(([id, value]) => ({ id, value })) : list(found).map((value) => ({ id: '', value: bytes(value) })), next };
}

export function readElements(table: Source, key: Bytes, type: CollectionType, cursor: string): Promise<Page<Element>> {
  return fitting(PAGE_SIZE, (count) => readElementsAtMost(table, key, type, cursor, count));
}

export function addCommand(key: Bytes, type: KeyType, { id, value }: Element): Command {
  const commands: Record<KeyType, Command> = {
    string: ['SET', key, value], hash: ['HSET', key, id, value], list: ['RPUSH', key, value], set: ['SADD', key, value],
    zset: ['ZADD', key, id, value], stream: ['XADD', key, '*', id, value], [JSON_TYPE]: ['JSON.SET', key, '$', value],
  };
  return commands[type];
}

const CREATE = `if redis.call('EXISTS', KEYS[1]) == 1 then return redis.error_reply('ERR a key with this name exists') end
local made = redis.pcall(unpack(ARGV, 2))
if type(made) == 'table' and made.err then return made end
if ARGV[1] ~= '' then redis.call('EXPIRE', KEYS[1], ARGV[1]) end`;

/** Never overwrites a key. The TTL is in seconds, or empty. */
export function createCommand(key: Bytes, type: KeyType, first: Element, ttl: string): Command {
  return ['EVAL', CREATE, '1', key, ttl, ...addCommand(key, type, first)];
}
