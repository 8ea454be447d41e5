/** Changes of a key that apply only if what the page has shown is still there. One script checks and writes, so nothing comes between. */
import type { Bytes } from './bytes';
import { bytes, list, write, type Command, type Source } from './client';
import type { JsonNode } from './json';
import { addCommand, lengthCommand, textCommand, type CollectionType, type Element, type KeyFacts, type TextType } from './keys';
import { CLIP_BYTES, MAX_EDIT_BYTES } from './values';

/** Stands for nil, and for an error such as WRONGTYPE. */
export const ABSENT = undefined;

export interface Check {
  about: 'type' | 'value' | 'member' | 'size' | 'expiry';
  read: Command;
  expected: Bytes | typeof ABSENT;
  /** Also checked when the user overwrites, then against the value in the prompt. */
  always?: boolean;
}

export interface Edit {
  key: Bytes;
  checks: Check[];
  /** They stop at the first error, so a new element is written before the old one goes. */
  writes: Command[];
  /** The hash field whose TTL the written field gets. */
  fieldTtl?: { from: Bytes; to: Bytes };
}

/** The first check that failed with what it found, and the edit that goes ahead anyway. */
export interface Conflict {
  about: Check['about'];
  found: Bytes | typeof ABSENT;
  overwrite: Edit;
}

const SCRIPT = `local at = 0
local function take() at = at + 1 return ARGV[at] end
local function run() local count = tonumber(take()) at = at + count return redis.pcall(unpack(ARGV, at - count + 1, at)) end
local found, changed = {}, false
for i = 1, tonumber(take()) do
  local expected = take()
  local reply = run()
  if type(reply) == 'table' then reply = reply.ok elseif type(reply) == 'number' then reply = string.format('%.0f', reply) end
  if reply and #reply > ${MAX_EDIT_BYTES} then reply = string.sub(reply, 1, ${CLIP_BYTES}) .. redis.sha1hex(reply) end
  local text = reply and '=' .. reply or ''
  changed = changed or text ~= expected
  found[i] = text
end
if changed then return found end
local from, to = take(), take()
local expiry = from ~= '' and redis.pcall('HPEXPIRETIME', KEYS[1], 'FIELDS', 1, string.sub(from, 2))[1] or 0
while at < #ARGV do
  local reply = run()
  if type(reply) == 'table' and reply.err then return reply end
end
if expiry > 0 then redis.call('HPEXPIREAT', KEYS[1], string.format('%.0f', expiry), 'FIELDS', 1, string.sub(to, 2)) end`;

/** Tells an empty value from an absent one. */
const tagged = (value: Bytes | typeof ABSENT): Bytes => (value === ABSENT ? '' : `=${value}`);
const untagged = (text: Bytes): Bytes | typeof ABSENT => (text === '' ? ABSENT : text.slice(1));
const counted = (command: Command): Command => [String(command.length), ...command];

/** Returns the conflict if nothing was written. */
export async function apply(table: Source, edit: Edit): Promise<Conflict | undefined> {
  const { key, checks, writes, fieldTtl } = edit;
  const [reply] = await write(table, [[
    'EVAL', SCRIPT, '1', key, String(checks.length), ...checks.flatMap((check) => [tagged(check.expected)].concat(counted(check.read))),
    tagged(fieldTtl?.from), tagged(fieldTtl?.to), ...writes.flatMap(counted),
  ]]);
  if (reply === null) return undefined;
  const found = list(reply).map((each) => untagged(bytes(each)));
  const failed = checks.findIndex((check, index) => check.expected !== found[index]);
  const kept = checks.flatMap((check, index) => (check.always ? [{ ...check, expected: found[index] }] : []));
  return { about: checks[failed]?.about ?? 'value', found: found[failed], overwrite: { ...edit, checks: kept } };
}

const hasType = (key: Bytes, type: string): Check => ({ about: 'type', read: ['TYPE', key], expected: type });
const hasValue = (read: Command, expected: Bytes | typeof ABSENT): Check => ({ about: 'value', read, expected });

export function saveText(key: Bytes, type: TextType, shown: Bytes, edited: Bytes): Edit {
  const save = type === 'string' ? ['SET', key, edited, 'KEEPTTL'] : ['JSON.SET', key, '$', edited];
  return { key, checks: [hasType(key, type), hasValue(textCommand(key, type), shown)], writes: [save] };
}

/** The TTL is in seconds, or empty. */
export function setTtl(key: Bytes, shown: KeyFacts, ttl: string): Edit {
  const checks: Check[] = [hasType(key, shown.type), { about: 'expiry', read: ['PEXPIRETIME', key], expected: shown.expireAtMs }];
  return { key, checks, writes: [ttl ? ['EXPIRE', key, ttl] : ['PERSIST', key]] };
}

/** The TTL is in seconds, or empty. */
export function setFieldTtl(key: Bytes, shown: Element, ttl: string): Edit {
  const field = ['FIELDS', '1', shown.id];
  return { key, checks: isUnchanged(key, 'hash', shown), writes: [ttl ? ['HEXPIRE', key, ttl, ...field] : ['HPERSIST', key, ...field]] };
}

/** A path with an array index means another node once the array has shifted. */
const hasNode = (key: Bytes, { path, text }: JsonNode): Check => ({ ...hasValue(['JSON.GET', key, path], `[${text}]`), always: true });

export function setJsonNode(key: Bytes, shown: JsonNode, edited: Bytes): Edit {
  return { key, checks: [hasNode(key, shown)], writes: [['JSON.SET', key, shown.path, edited]] };
}

export function removeJsonNode(key: Bytes, shown: JsonNode): Edit {
  return { key, checks: [hasNode(key, shown)], writes: [['JSON.DEL', key, shown.path]] };
}

/** A key may be too large to compare, so its size stands for its value. */
export function deleteKey(key: Bytes, shown: KeyFacts): Edit {
  const read = lengthCommand(key, shown.type);
  const size: Check[] = read ? [{ about: 'size', read, expected: String(shown.length) }] : [];
  return { key, checks: [hasType(key, shown.type), ...size], writes: [['UNLINK', key]] };
}

function isUnchanged(key: Bytes, type: CollectionType, { id, value }: Element): Check[] {
  const checks: Record<CollectionType, Check[]> = {
    hash: [hasValue(['HGET', key, id], value)],
    // An index means another element once the list has shifted.
    list: [{ ...hasValue(['LINDEX', key, id], value), always: true }],
    set: [{ about: 'member', read: ['SISMEMBER', key, value], expected: '1' }],
    zset: [hasValue(['ZSCORE', key, value], id)],
    stream: [],
  };
  return [hasType(key, type), ...checks[type]];
}

/** Only hashes and sorted sets lose something when an element with the same name is added. */
function isFree(key: Bytes, type: CollectionType, { id, value }: Element): Check[] {
  if (type === 'hash') return [hasValue(['HGET', key, id], ABSENT)];
  return type === 'zset' ? [hasValue(['ZSCORE', key, value], ABSENT)] : [];
}

function removal(key: Bytes, type: CollectionType, { id, value }: Element): Command[] {
  if (type !== 'list') return [{ hash: ['HDEL', key, id], set: ['SREM', key, value], zset: ['ZREM', key, value], stream: ['XDEL', key, id] }[type]];
  const marker = `deleted ${crypto.getRandomValues(new Uint32Array(4)).join('')}`;
  return [['LSET', key, id, marker], ['LREM', key, '1', marker]];
}

export function addElement(key: Bytes, type: CollectionType, added: Element): Edit {
  const fieldTtl = type === 'hash' ? { from: added.id, to: added.id } : undefined;
  return { key, checks: [hasType(key, type), ...isFree(key, type, added)], writes: [addCommand(key, type, added)], fieldTtl };
}

export function removeElement(key: Bytes, type: CollectionType, shown: Element): Edit {
  return { key, checks: isUnchanged(key, type, shown), writes: removal(key, type, shown) };
}

export function replaceElement(key: Bytes, type: CollectionType, shown: Element, edited: Element): Edit {
  const checks = isUnchanged(key, type, shown);
  if (type === 'list') return { key, checks, writes: [['LSET', key, shown.id, edited.value]] };
  const add = addCommand(key, type, edited);
  const fieldTtl = type === 'hash' ? { from: shown.id, to: edited.id } : undefined;
  const keepsName = type === 'hash' ? shown.id === edited.id : shown.value === edited.value;
  if (keepsName) return { key, checks, writes: [add], fieldTtl };
  return { key, checks: [...checks, ...isFree(key, type, edited)], writes: [add, ...removal(key, type, shown)], fieldTtl };
}
