/** Finds, reads and creates keys of each type, a page at a time. */
import type { Value } from '../api/data';
import { ApiError } from '../api/request';
import type { Bytes } from './bytes';
import { bytes, list, pairs, read, type Command, type Source } from './client';
import { MAX_EDIT_BYTES } from './values';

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

/** An empty pattern or type matches every key. */
export interface Filter {
  pattern: Bytes;
  type: string;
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
const PAGE_SIZE = 100;
/** A rare pattern gets this many calls for one page, each looking at more keys. */
const SCAN_COUNTS = [100, 400, 1600, 6400, 6400, 6400];

const NATURAL = new Intl.Collator('en', { numeric: true });

/** Puts user:2 before user:10. */
export const byName = (a: { name: Bytes }, b: { name: Bytes }): number => NATURAL.compare(a.name, b.name);

export const isKnownType = (type: string): type is KeyType => TYPES.some((known) => known === type);

export const isTextType = (type: string): type is TextType => type === 'string' || type === JSON_TYPE;

const MODULE_TYPES = new Map([[JSON_TYPE, 'JSON'], ['MBbloom--', 'Bloom filter']]);

export const typeName = (type: string): string => MODULE_TYPES.get(type) ?? type;

/** Asks for less until the reply fits into the response, and into the memory of a script. */
export async function fitting<T>(count: number, ask: (count: number) => Promise<T>): Promise<T> {
  try {
    return await ask(count);
  } catch (error) {
    const isTooLarge = error instanceof ApiError && (error.code === 'reply_too_large' || /not enough memory|reply would be longer/.test(error.message));
    if (count > 1 && isTooLarge) return fitting(Math.ceil(count / 10), ask);
    throw error;
  }
}

function scanned(reply: Value | undefined): { found: Value | undefined; next?: string } {
  const [cursor, found] = list(reply);
  return { found, next: cursor === FIRST_PAGE ? undefined : bytes(cursor) };
}

export async function findKeys(table: Source, filter: Filter, cursor: string, wanted = PAGE_SIZE, round = 0): Promise<Page<Key>> {
  const options = ['MATCH', filter.pattern || '*', ...(filter.type ? ['TYPE', filter.type] : []), 'WITHTYPE'];
  const [reply] = await fitting(Math.max(wanted, SCAN_COUNTS[round] ?? 0), (count) => read(table, ['SCAN', cursor, 'COUNT', String(count), ...options]));
  const { found, next } = scanned(reply);
  const items = pairs(found).map(([name, type]) => ({ name, type }));
  if (next === undefined || items.length >= wanted / 2 || round + 1 === SCAN_COUNTS.length) return { items, next };
  const rest = await findKeys(table, filter, next, wanted, round + 1);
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
  return type === 'string' ? ['GETRANGE', key, '0', String(MAX_EDIT_BYTES)] : ['JSON.GET', key, 'INDENT', '  ', 'NEWLINE', '\n', 'SPACE', ' '];
}

export async function readText(table: Source, key: Bytes, type: TextType): Promise<Bytes> {
  const [text] = await read(table, textCommand(key, type));
  return bytes(text).slice(0, MAX_EDIT_BYTES + 1);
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
