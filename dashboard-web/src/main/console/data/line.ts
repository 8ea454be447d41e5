/** The syntax of the command line, which is that of redis-cli. */
import type { Result, Value } from '../api/data';
import { escape, fromText, unescape } from './bytes';
import type { Command } from './client';

const WORD = /\s*(?:"((?:[^"\\]|\\[^])*)"|'((?:[^'\\]|\\'?)*)'|([^\s"']+))(?=\s|$)/y;
const MAX_COMPLETIONS = 12;

/** Undefined if a quote is not closed, or not followed by a space. */
export function parseLine(line: string): Command | undefined {
  const text = line.trim();
  const words: Command = [];
  WORD.lastIndex = 0;
  while (WORD.lastIndex < text.length) {
    const match = WORD.exec(text);
    if (!match) return undefined;
    const [, double, single, bare = ''] = match;
    words.push(double === undefined ? fromText(single?.replaceAll("\\'", "'") ?? bare) : unescape(double));
  }
  return words;
}

function numbered(items: string[]): string {
  const width = String(items.length).length;
  return items.map((item, index) => `${String(index + 1).padStart(width)}) ${item.replaceAll('\n', `\n${' '.repeat(width + 2)}`)}`).join('\n') || '(empty array)';
}

function valueText(value: Value): string {
  if (value === null) return '(nil)';
  if (Array.isArray(value)) return numbered(value.map(valueText));
  return typeof value === 'string' ? `"${escape(value).replaceAll('"', '\\"')}"` : `(integer) ${value}`;
}

/** The replies of these are pages of text. */
const PAGES = new Set(['INFO', 'LOLWUT']);

export function resultText(result: Result, command: Command = []): string {
  if ('error' in result) return `(error) ${result.error}`;
  if (result.result === 'OK') return 'OK';
  if (typeof result.result === 'string' && PAGES.has(command[0]?.toUpperCase() ?? '')) return result.result.split(/\r?\n/).map(escape).join('\n');
  return valueText(result.result);
}

export const transactionText = (results: Result[]): string => numbered(results.map((result) => resultText(result)));

/** The commands and subcommands that a line can become. Names are those of COMMAND LIST, such as `config|get`. */
export function completions(line: string, names: string[]): string[] {
  const typed = line.trimStart().replace(/\s+/g, '|').toLowerCase();
  const depth = typed.split('|').length;
  return names.filter((name) => typed !== '' && name.startsWith(typed) && name.split('|').length === depth)
    .toSorted().slice(0, MAX_COMPLETIONS).map((name) => name.replace('|', ' ').toUpperCase());
}
