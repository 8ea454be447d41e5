import { describe, expect, it } from 'vitest';
import type { LimitName, Usage } from '../main/console/api/tenants';
import { hourlySeries, limitText, parseLimit, totalsBy } from '../main/console/derive/tenants';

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

const ZERO = { requestUnits: 0, computeSeconds: 0, storedByteHours: 0, egressBytes: 0, cost: 0 };
const row = (hour: number, table: string, cost: number) => ({ ...ZERO, hour: `1970-01-01T0${hour}:00:00Z`, tenant: 'acme', table, cost });
const USAGE: Usage = { from: '1970-01-01T01:30:00Z', to: '1970-01-01T04:00:00Z', total: ZERO, items: [row(1, 'a', 1), row(1, 'b', 2), row(3, 'b', 4)] };

it('a chart sums the tables of an hour and shows idle hours as zero', () => {
  expect(hourlySeries(USAGE, 'cost')).toEqual({ times: [3600, 7200, 10_800], values: [[3, 0, 4]] });
});

it('totals start with the most expensive table', () => {
  expect(totalsBy(USAGE, 'table')).toMatchObject([{ name: 'b', cost: 6 }, { name: 'a', cost: 1 }]);
});
