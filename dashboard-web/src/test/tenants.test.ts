import { describe, expect, it } from 'vitest';
import type { LimitName, Usage } from '../main/console/api/tenants';
import { EVICTION_POLICIES, hourlySeries, isSharedDatabase, limitText, parseLimit, storageQuota, totalsBy } from '../main/console/derive/tenants';

describe('a limit', () => {
  it.each<[LimitName, string, number]>([
    ['tables', '', 0], ['tables', ' 12 ', 12], ['storedBytes', '1.5 GiB', 1.5 * 2 ** 30], ['storedBytes', '1025', 1025],
    ['storedBytes', '0.0001kb', 1], ['spendLimitCents', '19.99', 1999], ['spendLimitCents', '5', 500],
  ])('%s reads %j as %d and shows it exactly', (name, text, value) => {
    expect(parseLimit(name, text)).toBe(value);
    expect(parseLimit(name, limitText(name, value))).toBe(value);
  });

  it.each<[LimitName, string]>([
    ['tables', '-1'], ['tables', '1.000'], ['tables', '1kb'], ['tables', '9007199254740993'], ['storedBytes', 'gb'], ['spendLimitCents', '0.001'], ['spendLimitCents', '1,50'],
  ])('%s rejects %j', (name, text) => expect(parseLimit(name, text)).toBeUndefined());
});

it('the lower of the two storage quotas applies, and 0 is none', () => {
  expect([storageQuota({ storedBytes: 9 }, { storedBytes: 5 }), storageQuota({ storedBytes: 0 }, { storedBytes: 5 })]).toEqual([5, 5]);
  expect(storageQuota({ storedBytes: 0 }, undefined)).toBeUndefined();
});

it('the eviction policies are those of the manager', () => {
  const [source = ''] = Object.values(import.meta.glob<string>('../../../pika-core/src/main/java/io/pika/core/model/EvictionPolicy.java', { query: '?raw', import: 'default', eager: true }));
  const constants = /enum EvictionPolicy \{([^;]*);/.exec(source)?.[1]?.match(/\w+/g) ?? [];
  expect(EVICTION_POLICIES.toSorted()).toEqual(constants.map((name) => name.toLowerCase().replace('_', '-')).toSorted());
});

it('only databases 0 to 15 are shared', () => {
  expect([0, 15, 16].map((database) => isSharedDatabase({ database }, { databases: 'shared' }))).toEqual([true, true, false]);
  expect([isSharedDatabase({ database: 3 }, { databases: 'separate' }), isSharedDatabase({ database: 3 }, null)]).toEqual([false, false]);
});

const ZERO = { requestUnits: 0, computeSeconds: 0, storedByteHours: 0, egressBytes: 0, cost: 0, storeWrites: 0, storeReads: 0, storeCost: 0 };
const row = (hour: number, table: string, cost: number) => ({ ...ZERO, hour: `1970-01-01T0${hour}:00:00Z`, tenant: 'acme', table, cost });
const USAGE: Usage = { from: '1970-01-01T01:30:00Z', to: '1970-01-01T04:00:00Z', total: ZERO, items: [row(1, 'a', 1), row(1, 'b', 2), row(3, 'b', 4)] };

it('a chart sums the tables of an hour and shows idle hours as zero', () => {
  expect(hourlySeries(USAGE, 'cost')).toEqual({ times: [3600, 7200, 10_800], values: [[3, 0, 4]] });
});

it('totals start with the most expensive table', () => {
  expect(totalsBy(USAGE, 'table')).toMatchObject([{ name: 'b', cost: 6 }, { name: 'a', cost: 1 }]);
});
