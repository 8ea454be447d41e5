import { expect, it } from 'vitest';
import type { Timeline } from '../main/console/api/restore';
import { exactTime, writeHistogram } from '../main/console/derive/restore';

const time = (seconds: number) => new Date(seconds * 1000).toISOString();
const timeline = (from: number, to: number, writes: number[]): Timeline => ({
  earliest: time(from), latest: time(to), branches: [], points: writes.map((at) => ({ at: time(at), writtenBytes: 10 })),
});

it('counts writes at both ends of the window, but none before it', () => {
  expect(writeHistogram(timeline(100, 140, [99, 100, 109, 120, 140]), 4)).toEqual([20, 0, 10, 10]);
});

it('handles the empty window of retention 0', () => {
  expect(writeHistogram(timeline(100, 100, [50, 100]), 2)).toEqual([10, 0]);
});

it('reads only times with a zone', () => {
  expect(exactTime('1970-01-01T01:00:01+01:00')).toBe(1000);
  expect(['', '10', '10m', '2026-01-02T10:00', '2026-13-40T00:00Z'].filter((text) => exactTime(text) !== undefined)).toEqual([]);
});
