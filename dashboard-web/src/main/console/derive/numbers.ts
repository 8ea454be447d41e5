/** Numbers as people read them. `language` is a BCP 47 tag. */

const NONE = '–';
const formats = new Map<string, Intl.NumberFormat>();

function format(language: string, options: Intl.NumberFormatOptions): Intl.NumberFormat {
  const key = language + JSON.stringify(options);
  let known = formats.get(key);
  if (!known) formats.set(key, (known = new Intl.NumberFormat(language, options)));
  return known;
}

/** 12,345 */
export function whole(value: number | undefined, language: string): string {
  return value === undefined ? NONE : format(language, { maximumFractionDigits: 0 }).format(value);
}

/** 12.3K, or 1.2万 */
export function short(value: number | undefined, language: string): string {
  if (value === undefined) return NONE;
  return format(language, { notation: 'compact', maximumSignificantDigits: 3 }).format(value);
}

export function percent(part: number, language: string): string {
  return format(language, { style: 'percent', maximumFractionDigits: 0 }).format(part);
}

/** 3.42 GB; a KB has 1024 bytes, as in Redis. */
export function bytes(value: number | undefined, language: string): string {
  if (value === undefined) return NONE;
  const units = ['B', 'KB', 'MB', 'GB', 'TB', 'PB'];
  let unit = 0;
  let left = value;
  while (left >= 1000 && unit < units.length - 1) {
    left /= 1024;
    unit++;
  }
  return `${format(language, unit === 0 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 3 }).format(left)} ${units[unit]}`;
}

/** 180 µs, 2.4 ms, 1.2 s */
export function micros(value: number | undefined, language: string): string {
  if (value === undefined) return NONE;
  const [left, unit] = value < 1000 ? [value, 'µs'] : value < 1e6 ? [value / 1e3, 'ms'] : [value / 1e6, 's'];
  return `${format(language, { maximumSignificantDigits: unit === 'µs' ? 3 : 2 }).format(left)} ${unit}`;
}

type Unit = 'second' | 'minute' | 'hour' | 'day';

/** The two largest units of a time: 3 h 20 min. */
export function duration(seconds: number, language: string): string {
  const sizes: [Unit, number][] = [['day', 86_400], ['hour', 3600], ['minute', 60], ['second', 1]];
  let left = Math.max(0, Math.round(seconds));
  const words: string[] = [];
  for (const [unit, size] of sizes) {
    const count = Math.floor(left / size);
    if (count > 0 && words.length < 2) words.push(format(language, { style: 'unit', unit, unitDisplay: 'short' }).format(count));
    else if (words.length > 0) break;
    left -= count * size;
  }
  return words.length > 0 ? words.join(' ') : format(language, { style: 'unit', unit: 'second', unitDisplay: 'short' }).format(0);
}

/** 4 minutes ago */
export function ago(atMs: number, nowMs: number, language: string): string {
  const seconds = Math.round((atMs - nowMs) / 1000);
  const relative = new Intl.RelativeTimeFormat(language, { numeric: 'auto' });
  const size = Math.abs(seconds);
  if (size < 60) return relative.format(Math.min(0, seconds), 'second');
  if (size < 3600) return relative.format(Math.round(seconds / 60), 'minute');
  if (size < 86_400) return relative.format(Math.round(seconds / 3600), 'hour');
  return relative.format(Math.round(seconds / 86_400), 'day');
}
