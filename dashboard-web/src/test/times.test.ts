import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { clock, exactClock, momentMs, nextSecondMs, readTime, requestTime, withLocalTimes, zoneName } from '../main/console/derive/times';

beforeEach(() => vi.stubEnv('TZ', 'America/Los_Angeles'));
afterEach(() => vi.unstubAllEnvs());

it.each([
  ['America/Los_Angeles', '2030-01-31T17:30:00Z', '2030-01-31 09:30:00 -08:00'],
  ['America/Los_Angeles', '2030-11-03T08:30:00Z', '2030-11-03 01:30:00 -07:00'],
  ['America/Los_Angeles', '2030-11-03T09:30:00Z', '2030-11-03 01:30:00 -08:00'],
  ['America/St_Johns', '2030-01-01T00:00:05Z', '2029-12-31 20:30:05 -03:30'],
  ['Asia/Shanghai', '2030-01-31T17:30:00Z', '2030-02-01 01:30:00 +08:00'],
  ['UTC', '2030-01-31T17:30:00Z', '2030-01-31 17:30:00 UTC'],
])('in %s, %s is shown as %s and read back as the same moment', (zone, at, shown) => {
  vi.stubEnv('TZ', zone);
  expect([zoneName(), clock(Date.parse(at))]).toEqual([zone, shown]);
  expect(readTime(shown)).toEqual({ kind: 'exact', ms: Date.parse(at) });
});

it.each([
  ['2030-01-31 09:30:00', '2030-01-31T17:30:00.000Z'],
  [' 2030-07-31  9:30 ', '2030-07-31T16:30:00.000Z'],
  ['20300131t093000,25', '2030-01-31T17:30:00.250Z'],
  ['2030-01-31', '2030-01-31T08:00:00.000Z'],
  ['2030-11-03 01:30', '2030-11-03T08:30:00.000Z'],
  ['2030-01-31T09:30:00.123456Z', '2030-01-31T09:30:00.123Z'],
  ['2030-01-31 09:30 GMT-8', '2030-01-31T17:30:00.000Z'],
  ['2030-01-31 09:30+0545', '2030-01-31T03:45:00.000Z'],
  ['10m', '10m'],
  ['1896111000', '1896111000'],
  [' ', undefined],
])('in Los Angeles, %j is sent as %j', (typed, sent) => {
  expect(requestTime(typed)).toBe(sent);
});

it.each(['2030-02-30 10:00', '2030-13-01', '2030-01-31 24:00', '2030-03-10 02:30', '2030-01-31 09:30 +25:00'])('%j is never sent', (typed) => {
  expect(readTime(typed).kind).toBe('invalid');
  expect(() => requestTime(typed)).toThrow(RangeError);
});

it('the start of a window is rounded into the window', () => {
  expect(['1970-01-01T00:00:01.001Z', '1970-01-01T00:00:02Z'].map(nextSecondMs)).toEqual([2000, 2000]);
});

it('times in messages of the manager are shown like all others', () => {
  expect(withLocalTimes('2030-01-31T17:30:00.250Z is before 2030-01-31T18:00:00Z, unlike 2030-02-30T00:00:00Z'))
    .toBe('2030-01-31 09:30:00 -08:00 is before 2030-01-31 10:00:00 -08:00, unlike 2030-02-30T00:00:00Z');
});

it('resolves ages, Unix times and exact times to one moment', () => {
  const now = Date.parse('2030-01-31T17:30:00.050Z');
  expect(momentMs('1h 30m ago', now)).toBe(now - 5_400_000);
  expect(momentMs('1896111000', now)).toBe(1_896_111_000_000);
  expect(exactClock(now)).toBe('2030-01-31 09:30:00.050 -08:00');
  expect(momentMs(exactClock(now), 0)).toBe(now);
  for (const text of ['', '10', '1h30', 'yesterday']) expect(momentMs(text, now)).toBeUndefined();
});
