/** Values of any size. A reply may have only 2 MiB, so a page holds the start of a long value, and the rest is read in chunks. */
import { ApiError } from '../api/request';
import { say, t } from '../words/words';
import type { Bytes } from './bytes';
import { bytes, list, read, type Command, type Source } from './client';

/** What a page shows of a value. */
export const CLIP_BYTES = 1024;
/** A longer value is shown in part, and cannot be edited. */
export const MAX_EDIT_BYTES = 256 * 1024;
/** A script loads the whole value for each chunk, and has 64 MB by default. */
const MAX_READ_BYTES = 32 << 20;
const CHUNK_BYTES = 1 << 20;

export interface Clip {
  start: Bytes;
  size: number;
  /** Missing if `start` is the whole value. */
  rest?: {
    key: Bytes;
    /** Its reply contains the value. */
    command: Command;
    /** SHA-1. Empty if the reply is the value, whatever it is now. */
    digest: string;
  };
}

/** The digest picks the value out of the reply, and keeps chunks of different versions apart. */
const CHUNK = `local size, digest, from = tonumber(ARGV[1]), ARGV[2], tonumber(ARGV[3])
local function find(reply)
  if type(reply) == 'string' then return (digest == '' or #reply == size and redis.sha1hex(reply) == digest) and reply end
  for _, item in ipairs(type(reply) == 'table' and reply or {}) do
    local found = find(item)
    if found then return found end
  end
end
local value = find(redis.call(unpack(ARGV, 4)))
return value and {#value, digest == '' and redis.sha1hex(value) or digest, string.sub(value, from + 1, from + ${CHUNK_BYTES})}`;

export const wholeClip = (value: Bytes): Clip => ({ start: value, size: value.length });

/** The value of a string or JSON key, of which nothing is read yet. */
export const keyClip = (key: Bytes, command: Command, size: number): Clip => ({ start: '', size, rest: { key, command, digest: '' } });

/** Reads the value, or at least its first `limit` bytes. Throws if it has changed since the clip or the first chunk was read. */
export async function readValue(table: Source, { start, size, rest }: Clip, limit = Infinity): Promise<Bytes> {
  if (!rest) return start;
  if (Math.min(size, limit) > MAX_READ_BYTES) throw new ApiError(413, 'commands_failed', t('data.tooLarge', { size: say.bytes(MAX_READ_BYTES) }));
  const [reply] = await read(table, ['EVAL_RO', CHUNK, '1', rest.key, String(size), rest.digest, String(start.length), ...rest.command]);
  if (reply === null) throw new ApiError(409, 'commands_failed', t('data.changed'));
  const [total, digest, chunk] = list(reply);
  const known = start + bytes(chunk);
  if (known.length >= Math.min(Number(total), limit)) return known;
  return readValue(table, { start: known, size: Number(total), rest: { ...rest, digest: bytes(digest) } }, limit);
}

/** What an edit's check compares: the value, or the start and the digest of one that is too long to edit. */
export async function readComparable(table: Source, clip: Clip): Promise<Bytes> {
  return clip.rest && clip.size > MAX_EDIT_BYTES ? clip.start + clip.rest.digest : readValue(table, clip);
}
