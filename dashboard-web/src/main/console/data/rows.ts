/** Reads and searches the elements of a collection, a page at a time. A script clips long values, so none can make a page too large. */
import type { Value } from '../api/data';
import { unescape, type Bytes } from './bytes';
import { bytes, list, read, type Command, type Source } from './client';
import { FIRST_PAGE, fitting, type CollectionType, type Page } from './keys';
import { CLIP_BYTES, wholeClip, type Clip } from './values';

export interface Row {
  /** A hash's field, a list's index, a sorted set's score, or a stream's entry id. Empty in a set. */
  id: Clip;
  /** Empty in a stream. */
  value: Clip;
  /** The first fields of a stream entry. */
  fields: [Clip, Clip][];
  omittedFields: number;
  /** Of a hash field: negative without an expiry, and undefined if the server has no field TTLs. */
  ttlMs?: number;
}

export interface Query {
  key: Bytes;
  type: CollectionType;
  /** Text that an element must contain, whatever its ASCII case. `*` stands for anything. */
  search: string;
  /** For sorted sets and streams. */
  descending: boolean;
}

const PAGE_SIZE = 100;
const MAX_FIELDS = 100;
/** A search reads this many elements in each request after the first, and gives up for this page after MAX_ROUNDS. */
const SEARCH_COUNT = 2000;
const MAX_ROUNDS = 25;
/** The server reads each value whole, so a page of long values ends early. */
const PAGE_BYTES = 16 << 20;

/**
 * Runs the command in ARGV[4...], and groups its reply into rows of ARGV[1] strings, or into stream entries if that is 0. It looks at no
 * more than ARGV[2] rows. Returns the next cursor, or '' at the end, and for each match its position, TTL, string count and strings.
 */
const SCRIPT = `local width, limit, name, words = tonumber(ARGV[1]), tonumber(ARGV[2]), ARGV[4], {}
for word in string.gmatch(string.lower(ARGV[3]), '[^*]+') do words[#words + 1] = word end
local function contains(text)
  local at, lower = 0, string.lower(text)
  for _, word in ipairs(words) do
    at = select(2, string.find(lower, word, at + 1, true))
    if not at then return false end
  end
  return true
end
local reply, cursor = redis.call(unpack(ARGV, 4)), ''
if name == 'HSCAN' or name == 'SSCAN' then
  cursor, reply, limit = reply[1] == '0' and '' or reply[1], reply[2], math.huge
elseif name == 'HGET' or name == 'ZSCORE' then reply = reply and {ARGV[6], reply} or {}
elseif name == 'SISMEMBER' then reply = reply == 1 and {ARGV[6]} or {} end
local count, rows, fields = #reply / math.max(width, 1), {}, {}
if count > limit then cursor = width == 0 and reply[limit + 1][1] or 'more' end
for i = 1, math.min(count, limit) do
  local strings = width == 0 and reply[i][2] or {unpack(reply, (i - 1) * width + 1, i * width)}
  if width == 0 then table.insert(strings, 1, reply[i][1]) end
  local matches = #words == 0
  for _, text in ipairs(strings) do matches = matches or contains(text) end
  if matches then
    local row = {i - 1, false, #strings}
    for j = 1, math.min(#strings, ${1 + 2 * MAX_FIELDS}) do
      local text = strings[j]
      row[j + 3] = #text > ${CLIP_BYTES} and {string.sub(text, 1, ${CLIP_BYTES}), #text, redis.sha1hex(text)} or text
    end
    rows[#rows + 1], fields[#rows + 1] = row, strings[1]
  end
end
if string.sub(name, 1, 1) == 'H' and #rows > 0 then
  for i, ttl in ipairs(redis.pcall('HPTTL', KEYS[1], 'FIELDS', #rows, unpack(fields))) do rows[i][2] = ttl end
end
return {cursor, rows}`;

const WIDTHS: Record<CollectionType, number> = { hash: 2, list: 1, set: 1, zset: 2, stream: 0 };
const NOTHING = wholeClip('');

/** Ranges ask for one more than a page, which shows whether there is another. */
function pageCommand({ key, type, descending }: Query, cursor: string, count: number): Command {
  if (type === 'hash' || type === 'set') return [type === 'hash' ? 'HSCAN' : 'SSCAN', key, cursor, 'COUNT', String(count)];
  if (type === 'stream') {
    const range = descending ? ['XREVRANGE', key, cursor === FIRST_PAGE ? '+' : cursor, '-'] : ['XRANGE', key, cursor, '+'];
    return [...range, 'COUNT', String(count + 1)];
  }
  const last = String(Number(cursor) + count);
  return type === 'list' ? ['LRANGE', key, cursor, last] : [descending ? 'ZREVRANGE' : 'ZRANGE', key, cursor, last, 'WITHSCORES'];
}

/** Finds an element by its exact name at once, however large the collection is. */
function lookupCommand({ key, type }: Query, name: Bytes): Command | undefined {
  if (name === '' || type === 'list') return undefined;
  if (type === 'stream') return /^\d{1,19}-\d{1,19}$/.test(name) ? ['XRANGE', key, name, name] : undefined;
  return [{ hash: 'HGET', set: 'SISMEMBER', zset: 'ZSCORE' }[type], key, name];
}

function toRow({ key, type }: Query, page: Command, offset: number, [position, ttl, count, ...strings]: Value[]): Row {
  const clip = (at: number, command: Command): Clip => {
    const value = strings[at];
    if (!Array.isArray(value)) return wholeClip(bytes(value));
    return { start: bytes(value[0]), size: Number(value[1]), rest: { key, command, digest: bytes(value[2]) } };
  };
  const first = clip(0, page);
  const row: Row = { id: first, value: NOTHING, fields: [], omittedFields: 0 };
  const index = String(offset + Number(position));
  if (type === 'hash') return { ...row, value: clip(1, first.rest ? page : ['HGET', key, first.start]), ttlMs: ttl === null ? undefined : Number(ttl) };
  if (type === 'list') return { ...row, id: wholeClip(index), value: clip(0, ['LINDEX', key, index]) };
  if (type !== 'stream') return { ...row, id: type === 'zset' ? clip(1, page) : NOTHING, value: first };
  const entry = ['XRANGE', key, first.start, first.start];
  const fields = Array.from({ length: (strings.length - 1) / 2 }, (_, field): [Clip, Clip] => [clip(2 * field + 1, entry), clip(2 * field + 2, entry)]);
  return { ...row, fields, omittedFields: (Number(count) - strings.length) / 2 };
}

async function run(table: Source, query: Query, command: Command, cursor: string, count: number): Promise<Page<Row>> {
  const [reply] = await read(table, ['EVAL_RO', SCRIPT, '1', query.key, String(WIDTHS[query.type]), String(count), unescape(query.search), ...command]);
  const [next, rows] = list(reply);
  const items = list(rows).map((row) => toRow(query, command, Number(cursor), list(row)));
  return { items, next: next === 'more' ? String(Number(cursor) + count) : bytes(next) || undefined };
}

const bytesOf = (rows: Row[]): number => rows.flatMap((row) => [row.id, row.value, ...row.fields.flat()]).reduce((sum, { size }) => sum + size, 0);

/** A rare search, or long values, can leave a request with few rows, so it continues until the page is half full. */
async function fill(table: Source, query: Query, cursor: string, before: Row[], round: number): Promise<Page<Row>> {
  const wanted = query.search && round > 0 && before.length < PAGE_SIZE / 10 ? SEARCH_COUNT : PAGE_SIZE;
  const page = await fitting(wanted, (count) => run(table, query, pageCommand(query, cursor, count), cursor, count));
  const items = [...before, ...page.items];
  if (page.next === undefined || items.length >= PAGE_SIZE / 2 || bytesOf(items) >= PAGE_BYTES || round === MAX_ROUNDS) return { items, next: page.next };
  return fill(table, query, page.next, items, round + 1);
}

/** An element that has exactly the searched name comes first. */
export async function readRows(table: Source, query: Query, cursor: string): Promise<Page<Row>> {
  const name = unescape(query.search);
  const lookup = lookupCommand(query, name);
  const exact = lookup && cursor === FIRST_PAGE ? (await run(table, query, lookup, FIRST_PAGE, 1)).items : [];
  if (query.type === 'stream' && exact.length > 0) return { items: exact };
  const page = await fill(table, query, cursor, [], 0);
  const nameOf = (row: Row): Bytes => (query.type === 'set' || query.type === 'zset' ? row.value : row.id).start;
  return { ...page, items: [...exact, ...page.items.filter((row) => !lookup || nameOf(row) !== name)] };
}
