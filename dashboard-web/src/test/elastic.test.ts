import { describe, expect, it } from 'vitest';
import { addressList, DIMENSIONS, editedBounds, parseRange, rangeText, rolloutProgress } from '../main/console/derive/elastic';

const BOUNDS = { min: { units: 0, readers: 0, writers: 1 }, max: { units: 0, readers: 4, writers: 1 } };

describe('scaling bounds', () => {
  it('are a number or a range', () => {
    expect(parseRange('units', ' 0.5 – 8 ')).toEqual({ min: 0.5, max: 8 });
    expect(parseRange('readers', '2')).toEqual({ min: 2, max: 2 });
    expect(parseRange('units', '')).toEqual({ min: 0, max: 0 });
  });

  it.each([['units', '0.3'], ['units', '8-2'], ['units', '1e3'], ['readers', '1.5'], ['readers', ''], ['readers', '-1'], ['writers', '0-2']] as const)(
    'refuse %s "%s"', (dimension, text) => expect(parseRange(dimension, text)).toBeUndefined());

  it('are shown as they are typed', () => {
    expect(DIMENSIONS.map((dimension) => rangeText(dimension, BOUNDS))).toEqual(['', '0-4', '1']);
  });

  it('keep the fields that were not edited', () => {
    expect(editedBounds(BOUNDS, { units: '1-2' })).toEqual({ min: { ...BOUNDS.min, units: 1 }, max: { ...BOUNDS.max, units: 2 } });
    expect(editedBounds(BOUNDS, { units: '1-2', writers: 'many' })).toBeUndefined();
    expect(BOUNDS.max.units).toBe(0);
  });
});

it('a rollout without active tables is complete', () => {
  expect(rolloutProgress({ tables: 0, pending: 0 })).toBe(1);
  expect(rolloutProgress({ tables: 12, pending: 3 })).toBe(0.75);
});

it('addresses are separated by commas or spaces', () => {
  expect(addressList(' a:1, [::1]:2  b:3,')).toEqual(['a:1', '[::1]:2', 'b:3']);
});
