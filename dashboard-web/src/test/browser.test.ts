import { expect, it } from 'vitest';
import { fromText } from '../main/console/data/bytes';
import { childrenOf, previewJson, rootOf } from '../main/console/data/json';
import { formatPosition, parsePosition } from '../main/console/data/link';
import { levelOf } from '../main/console/data/prefixes';
import { tabsOf, viewIn, type Audience } from '../main/console/derive/table-tabs';
import { tickLabel } from '../main/console/derive/ticks';

const split = (json: string): string[][] => childrenOf(rootOf(json)).map(({ path, text }) => [path, text]);

it('JSON is split at its top level, with every token as it was written', () => {
  expect(split(String.raw` { "b" : 9007199254740993, "1":[1,{"x":2}], "a\":,":"]\\", "e":{} } `)).toEqual([
    ['$["b"]', '9007199254740993'], ['$["1"]', '[1,{"x":2}]'], [String.raw`$["a\":,"]`, String.raw`"]\\"`], ['$["e"]', '{}'],
  ]);
  expect(split('[1.0,"",null]')).toEqual([['$[0]', '1.0'], ['$[1]', '""'], ['$[2]', 'null']]);
  expect(split(String.raw`{"\n\u0001\\n":1}`)).toEqual([['$["\n\u0001\\\\n"]', '1']]);
  expect([split('[ ]'), split('"[a]"'), split('7')]).toEqual([[], [], []]);
  expect(previewJson(fromText(`"\\n${'é'.repeat(1000)}"`))).toMatch(/^"\\né+…$/);
});

it('keys are grouped by the next part of their names', () => {
  const keys = ['u::2', 'u::1::a', 'u::', 'u::1::b'].map((name) => ({ name, type: 'string' }));
  const { folders, leaves } = levelOf({ prefix: 'u::', keys }, '::');
  expect(folders.map((folder) => [folder.prefix, folder.keys.length])).toEqual([['u::1::', 2]]);
  expect(leaves.map(({ name }) => name)).toEqual(['u::', 'u::2']);
  expect(levelOf({ prefix: '', keys }, '').leaves).toHaveLength(4);
});

it('a link names any key, and a wrong time in it is ignored', () => {
  const asOf = '2030-01-31T09:30:00.000Z';
  for (const key of ['', '%3A', fromText('a/é #&+\\x41'), '\u00ff\0']) {
    expect(parsePosition(new URL(`http://host/#${formatPosition({ key, asOf })}`).hash.slice(1))).toEqual({ key, asOf });
  }
  expect(parsePosition('at=soon&%')).toEqual({ key: undefined, asOf: undefined });
});

const start = (audience: Partial<Audience>, wanted = 'home'): string => viewIn(tabsOf({ serverless: true, tenant: false, standalone: false, seesData: true, ...audience }), wanted);

it('a table opens at its data, except for the operators of a cluster', () => {
  expect([start({}), start({ tenant: true }), start({ standalone: true }), start({ tenant: true, seesData: false })]).toEqual(['slots', 'data', 'data', 'connect']);
  expect([start({ tenant: true }, 'scaling'), start({ standalone: true }, 'scaling'), start({ serverless: false }, 'restore')]).toEqual(['scaling', 'data', 'slots']);
});

it('a time label is as exact as the step between ticks', () => {
  const noon = new Date(2030, 0, 31, 12).getTime() / 1000;
  expect([15, 300, 86_400].map((step) => tickLabel(noon, step, 'en'))).toEqual(['12:00:00', '12:00', 'Jan 31']);
  expect(tickLabel(noon - 12 * 3600, 3600, 'en')).toBe('Jan 31');
});
