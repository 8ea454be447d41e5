/** Pure functions about qualified names, limits and hourly usage. */
import type { Amounts, EvictionPolicy, LimitName, Limits, Measure, Tenant, Usage } from '../api/tenants';
import type { Series } from './series';

export const DEFAULT_TENANT = 'default';
export const MEASURES: Measure[] = ['requestUnits', 'computeSeconds', 'storedByteHours', 'egressBytes', 'cost', 'storeWrites', 'storeReads', 'storeCost'];
export const EVICTION_POLICIES: EvictionPolicy[] = [
  'noeviction', 'allkeys-lru', 'allkeys-lfu', 'allkeys-random', 'volatile-lru', 'volatile-lfu', 'volatile-random', 'volatile-ttl',
];

const NUMBERED_DATABASES = 16;
const HOUR_SECONDS = 3600;
const SIZE_UNITS = ['b', 'kb', 'mb', 'gb', 'tb'];

export function localName(name: string): string {
  return name.slice(name.indexOf('/') + 1);
}

/** A local name with the tenant prefix of another name, if that has one. */
export function nameBeside(other: string, local: string): string {
  return other.slice(0, other.indexOf('/') + 1) + local;
}

/** Undefined for a table of the default tenant. */
export function tenantOf({ tenant }: { tenant?: string }): string | undefined {
  return tenant === DEFAULT_TENANT ? undefined : tenant;
}

export function isSharedDatabase({ database }: { database?: number }, owner?: Pick<Tenant, 'databases'> | null): boolean {
  return owner?.databases === 'shared' && database !== undefined && database < NUMBERED_DATABASES;
}

/** The lowest storage quota among these limits; undefined if none has one. */
export function storageQuota(...limits: (Limits | undefined)[]): number | undefined {
  const quotas = limits.map((each) => each?.storedBytes ?? 0).filter((bytes) => bytes > 0);
  return quotas.length === 0 ? undefined : Math.min(...quotas);
}

/** The exact text of a limit for a form; empty for none. */
export function limitText(name: LimitName, value = 0): string {
  if (value === 0) return '';
  if (name === 'spendLimitCents') return (value / 100).toFixed(2);
  if (name !== 'storedBytes') return String(value);
  const power = SIZE_UNITS.findLastIndex((_, index) => value % 1024 ** index === 0);
  return `${value / 1024 ** power}${SIZE_UNITS[power]}`;
}

/** Undefined for invalid text. Nothing is rounded down to 0, which would remove the limit. */
export function parseLimit(name: LimitName, input: string): number | undefined {
  const text = input.trim().toLowerCase() || '0';
  const size = /^(\d+(?:\.\d+)?)\s*([kmgt]?b)$/.exec(text.replace('ib', 'b'));
  let value = /^\d+$/.test(text) ? Number(text) : NaN;
  if (name === 'spendLimitCents') value = /^\d+(\.\d\d?)?$/.test(text) ? Math.round(Number(text) * 100) : NaN;
  if (name === 'storedBytes' && size) value = Math.ceil(Number(size[1]) * 1024 ** SIZE_UNITS.indexOf(size[2] ?? 'b'));
  return Number.isSafeInteger(value) ? value : undefined;
}

/** One point per hour, summed over all rows. The manager omits hours without usage. */
export function hourlySeries({ from, to, items }: Usage, measure: Measure): Series {
  const sums = new Map<number, number>();
  for (const item of items) {
    const time = Date.parse(item.hour) / 1000;
    sums.set(time, (sums.get(time) ?? 0) + item[measure]);
  }
  const first = Math.floor(Date.parse(from) / 1000 / HOUR_SECONDS);
  const end = Math.ceil(Date.parse(to) / 1000 / HOUR_SECONDS);
  const times = Array.from({ length: end - first }, (_, index) => (first + index) * HOUR_SECONDS);
  return { times, values: [times.map((time) => sums.get(time) ?? 0)] };
}

/** Totals per tenant or table, the most expensive first. */
export function totalsBy({ items }: Usage, by: 'tenant' | 'table'): (Amounts & { name: string })[] {
  const totals = new Map<string, Amounts & { name: string }>();
  for (const item of items) {
    const total = totals.get(item[by]);
    if (total) for (const measure of MEASURES) total[measure] += item[measure];
    else totals.set(item[by], { ...item, name: item[by] });
  }
  return [...totals.values()].toSorted((a, b) => b.cost - a.cost);
}
