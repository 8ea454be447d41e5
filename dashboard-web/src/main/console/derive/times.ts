/** Times in the browser's zone. Whatever {@link clock} shows, {@link readTime} and the manager read as the same moment. */

const MINUTE_MS = 60_000;
/** Covers every timestamp that the manager accepts, because the manager would read one without an offset as UTC. */
const TIMESTAMP = /^(\d{4})-?(\d\d)-?(\d\d)(?:(?:T|\s+)(\d\d?):?(\d\d)(?::?(\d\d)(?:[.,](\d{1,9}))?)?\s*(Z|UTC|GMT)?([+-]\d\d?(?::?\d\d)?)?)?$/i;
const UTC_TIMESTAMPS = /\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z/g;

/** `other` is an age or a Unix time, which no zone affects. The manager checks those. */
export type TypedTime = { kind: 'empty' | 'invalid' } | { kind: 'exact'; ms: number } | { kind: 'other'; text: string };

const two = (value: number) => String(value).padStart(2, '0');

/** America/Los_Angeles */
export function zoneName(): string {
  return new Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** 2030-01-31 09:30:00 -08:00 */
export function clock(atMs: number): string {
  const at = new Date(atMs);
  return `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())} ${timeOfDay(atMs)}`;
}

/** 09:30:00 -08:00 */
export function timeOfDay(atMs: number): string {
  const at = new Date(atMs);
  const west = at.getTimezoneOffset();
  const offset = west === 0 ? 'UTC' : `${west > 0 ? '-' : '+'}${two(Math.floor(Math.abs(west) / 60))}:${two(Math.abs(west) % 60)}`;
  return `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())} ${offset}`;
}

/** The start of a range is rounded up, so that the time shown is inside the range. */
export function nextSecondMs(at: string): number {
  return Math.ceil(Date.parse(at) / 1000) * 1000;
}

/** A message of the manager, with its UTC timestamps in the form of {@link clock}. */
export function withLocalTimes(text: string): string {
  return text.replace(UTC_TIMESTAMPS, (found) => {
    const time = readTime(found);
    return time.kind === 'exact' ? clock(time.ms) : found;
  });
}

/** A time without an offset is local. One that daylight saving skips is invalid; one that it repeats means the first. */
export function readTime(typed: string): TypedTime {
  const text = typed.trim();
  const parts = TIMESTAMP.exec(text);
  if (!parts) return text === '' ? { kind: 'empty' } : { kind: 'other', text };
  const [, year, month, day, hour = '0', minute = '00', second = '00', fraction = '', utc, offset] = parts;
  const wall = `${year}-${month}-${day}T${hour.padStart(2, '0')}:${minute}:${second}.${fraction.padEnd(3, '0').slice(0, 3)}`;
  const wallMs = Date.parse(`${wall}Z`);
  // Date turns February 30 into a day in March.
  if (new Date(wallMs).toJSON() !== `${wall}Z`) return { kind: 'invalid' };
  const ms = utc || offset ? wallMs - offsetMs(offset ?? '+00') : localMs(wall, wallMs);
  return Number.isNaN(ms) ? { kind: 'invalid' } : { kind: 'exact', ms };
}

/** NaN if no zone has this offset. */
function offsetMs(offset: string): number {
  const [, sign, hours, minutes = '0'] = /^([+-])(\d\d?):?(\d\d)?$/.exec(offset) ?? [];
  const total = Number(hours) * 60 + Number(minutes);
  return Number(minutes) < 60 && total <= 18 * 60 ? (sign === '-' ? -total : total) * MINUTE_MS : NaN;
}

/** NaN if the local clock never shows this time. */
function localMs(wall: string, wallMs: number): number {
  const local = new Date(wall);
  return local.getTime() - local.getTimezoneOffset() * MINUTE_MS === wallMs ? local.getTime() : NaN;
}

/** The `at` of a request. Forms do not submit an invalid time. */
export function requestTime(typed: string): string | undefined {
  const time = readTime(typed);
  if (time.kind === 'invalid') throw new RangeError(`there is no such time: ${typed}`);
  return time.kind === 'exact' ? new Date(time.ms).toISOString() : time.kind === 'other' ? time.text : undefined;
}

const UNIT_MS: Record<string, number> = { ms: 1, s: 1000, m: MINUTE_MS, h: 60 * MINUTE_MS, d: 1440 * MINUTE_MS, w: 10_080 * MINUTE_MS };

/** Resolves a time, a Unix time or an age such as 1h30m, so that several requests mean the same moment. Undefined for other text. */
export function momentMs(typed: string, nowMs: number): number | undefined {
  const time = readTime(typed);
  if (time.kind !== 'other') return time.kind === 'exact' ? time.ms : undefined;
  if (/^\d{10}(\d{3})?$/.test(time.text)) return Number(time.text.padEnd(13, '0'));
  const age = time.text.toLowerCase().replace(/\s|^-|ago$/g, '');
  const terms = [...age.matchAll(/(\d{1,6})(ms|[smhdw])/gy)];
  if (age === '' || terms.map(([term]) => term).join('') !== age) return undefined;
  return terms.reduce((ms, [, count, unit = '']) => ms - Number(count) * (UNIT_MS[unit] ?? 0), nowMs);
}

/** 2030-01-31 09:30:00.250 -08:00 */
export function exactClock(atMs: number): string {
  return clock(atMs).replace(/:\d\d(?= )/, (seconds) => `${seconds}.${String(atMs % 1000).padStart(3, '0')}`);
}
