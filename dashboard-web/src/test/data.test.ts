import { expect, it } from 'vitest';
import { escape, formatJson, fromHex, fromText, toHex, toText, unescape } from '../main/console/data/bytes';
import { completions, parseLine, resultText } from '../main/console/data/line';

const ALL_BYTES = Array.from({ length: 256 }, (_, byte) => String.fromCharCode(byte));

it('every byte survives the forms in which it is edited', () => {
  for (const bytes of [...ALL_BYTES, ALL_BYTES.join(''), fromText('é \\x41 \u202e\ufeff中')]) {
    expect(unescape(escape(bytes))).toBe(bytes);
    expect(fromHex(toHex(bytes))).toBe(bytes);
  }
  expect(escape(fromText('é\n\u202e'))).toBe('é\\n\\xe2\\x80\\xae');
  expect([toText('a\r\nb'), toText('\u00ff'), fromHex('0g'), fromHex('f')]).toEqual([undefined, undefined, undefined, undefined]);
});

it('formatting JSON changes only white space', () => {
  expect(formatJson('{"a":[1.0,{}],"b,":9007199254740993}')).toBe('{\n  "a": [\n    1.0,\n    {}\n  ],\n  "b,": 9007199254740993\n}');
  expect([formatJson('12'), formatJson('{a}')]).toEqual([undefined, undefined]);
});

it('a line is split as redis-cli splits it', () => {
  expect(parseLine(String.raw` SET "a \"b\"\x00" 'it\'s \n' "" é `)).toEqual(['SET', 'a "b"\0', "it's \\n", '', fromText('é')]);
  expect([parseLine('GET "a'), parseLine('GET "a"b')]).toEqual([undefined, undefined]);
});

it('replies look as in redis-cli', () => {
  expect(resultText({ result: ['a', [2n ** 63n - 1n, null], []] })).toBe('1) "a"\n2) 1) (integer) 9223372036854775807\n   2) (nil)\n3) (empty array)');
});

it('commands and subcommands are completed', () => {
  const names = ['get', 'getdel', 'config', 'config|get'];
  expect([completions('ge', names), completions('CONFIG g', names), completions('get k', names)]).toEqual([['GET', 'GETDEL'], ['CONFIG GET'], []]);
});
