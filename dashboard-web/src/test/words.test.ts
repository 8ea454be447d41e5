import { describe, expect, it } from 'vitest';
import { dataEn } from '../main/console/words/data-en';
import { dataZh } from '../main/console/words/data-zh';
import { elasticEn } from '../main/console/words/elastic-en';
import { elasticZh } from '../main/console/words/elastic-zh';
import { en } from '../main/console/words/en';
import { fill } from '../main/console/words/words';
import { zh } from '../main/console/words/zh';

const SOURCES = import.meta.glob<string>(['../main/console/**/*.{ts,tsx}', '!**/words/*{en,zh}.ts'], { query: '?raw', import: 'default', eager: true });

const placeholders = (text: string) => [...new Set([...text.matchAll(/\{(\w+)/g)].map((match) => match[1]))].sort();

it('no key is in two dictionaries', () => {
  const keys = [en, elasticEn, dataEn].flatMap(Object.keys);
  expect(keys.filter((key, index) => keys.indexOf(key) !== index)).toEqual([]);
});

describe.each<Record<'en' | 'zh', Record<string, string>>>([{ en, zh }, { en: elasticEn, zh: elasticZh }, { en: dataEn, zh: dataZh }])('the dictionaries %#', ({ en, zh }) => {
  it('have the same keys, in order, and none twice', () => {
    expect(Object.keys(zh)).toEqual(Object.keys(en));
    expect(Object.keys(en)).toEqual([...Object.keys(en)].sort());
  });

  it('write the same values into both texts', () => {
    for (const [key, text] of Object.entries(en)) {
      expect([key, placeholders(zh[key] ?? '')]).toEqual([key, placeholders(text)]);
    }
  });

  it('have no word that no page says', () => {
    const source = Object.values(SOURCES).join('\n');
    const made = [...source.matchAll(/`([a-z]+\.)\$\{/gi)].map((match) => match[1]!);
    const unsaid = Object.keys(en).filter((key) => !source.includes(`'${key}'`) && !made.some((start) => key.startsWith(start)));
    expect(unsaid).toEqual([]);
  });
});

describe('a text', () => {
  it('has numbers with the right word', () => {
    expect(fill('{count|node|nodes} of {all}', { count: 1, all: 12_000 }, 'en')).toBe('1 node of 12,000');
    expect(fill('{count|node|nodes}', { count: 3 }, 'en')).toBe('3 nodes');
  });

  it('takes values as they are, whatever is in them', () => {
    expect(fill('drop {name}', { name: '<b>{count}$&' }, 'en')).toBe('drop <b>{count}$&');
  });
});
