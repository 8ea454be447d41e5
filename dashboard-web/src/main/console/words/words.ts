/** What the console says, in the language that was chosen. A change of language draws everything anew, so this needs no hook. */
import * as numbers from '../derive/numbers';
import { clock } from '../derive/times';
import { Store } from '../live/store';
import { dataEn } from './data-en';
import { dataZh } from './data-zh';
import { elasticEn } from './elastic-en';
import { elasticZh } from './elastic-zh';
import { en } from './en';
import { zh } from './zh';

export type Key = keyof typeof en | keyof typeof elasticEn | keyof typeof dataEn;
export type Values = Record<string, string | number>;
export type Language = 'en' | 'zh';

const DICTIONARIES: Record<Language, Record<Key, string>> = { en: { ...en, ...elasticEn, ...dataEn }, zh: { ...zh, ...elasticZh, ...dataZh } };
const STORED = 'pika.language';

export const language = new Store<Language>(initial());

function initial(): Language {
  const stored = globalThis.localStorage?.getItem(STORED);
  if (stored === 'en' || stored === 'zh') return stored;
  return globalThis.navigator?.language?.startsWith('zh') ? 'zh' : 'en';
}

export function speak(chosen: Language): void {
  localStorage.setItem(STORED, chosen);
  document.documentElement.lang = tag(chosen);
  language.set(chosen);
}

export function tag(chosen: Language = language.value): string {
  return chosen === 'zh' ? 'zh-CN' : 'en';
}

export function t(key: Key, values: Values = {}): string {
  return fill(DICTIONARIES[language.value][key], values, tag());
}

/** For words that come from the manager: its own text where the dictionary does not know them. */
export function tOr(key: string, otherwise: string, values: Values = {}): string {
  return key in DICTIONARIES.en ? t(key as Key, values) : otherwise;
}

/** `{name}` is a value; `{name|node|nodes}` a number with the word for one or for many. */
export function fill(template: string, values: Values, languageTag: string): string {
  return template.replace(/\{(\w+)(?:\|([^|}]*)\|([^}]*))?\}/g, (_, name: string, one?: string, many?: string) => {
    const value = values[name] ?? '';
    const text = typeof value === 'number' ? numbers.whole(value, languageTag) : value;
    return one === undefined ? text : `${text} ${value === 1 ? one : many}`;
  });
}

/** Numbers in the language that was chosen. */
export const say = {
  whole: (value?: number) => numbers.whole(value, tag()),
  short: (value?: number) => numbers.short(value, tag()),
  decimal: (value: number) => value.toLocaleString(tag(), { maximumFractionDigits: 2 }),
  percent: (part: number) => numbers.percent(part, tag()),
  bytes: (value?: number) => numbers.bytes(value, tag()),
  micros: (value?: number) => numbers.micros(value, tag()),
  duration: (seconds: number) => numbers.duration(seconds, tag()),
  ago: (at: string | number, nowMs = Date.now()) => numbers.ago(typeof at === 'string' ? Date.parse(at) : at, nowMs, tag()),
  clock: (at: string | number) => clock(typeof at === 'string' ? Date.parse(at) : at),
};
