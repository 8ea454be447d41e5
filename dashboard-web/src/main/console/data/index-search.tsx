/** Finds keys with a query on one of the table's search indexes. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useAsked } from '../live/asked';
import { Answer, Button, Select, Text } from '../ui/parts';
import { say, t } from '../words/words';
import { escape, fromText, preview, type Bytes } from './bytes';
import { bytes, list, pairs, read, type Source } from './client';
import type { Page } from './keys';
import { usePages } from './pages';

const PAGE_SIZE = 50;

interface Props {
  table: Source;
  version: number;
  chosen?: Bytes;
  onChoose: (name: Bytes) => void;
}

interface Search {
  index: Bytes;
  query: string;
}

async function find(table: Source, { index, query }: Search, cursor: string): Promise<Page<Bytes>> {
  const [reply] = await read(table, ['FT.SEARCH', index, fromText(query.trim() || '*'), 'NOCONTENT', 'LIMIT', cursor, String(PAGE_SIZE), 'DIALECT', '2']);
  const [total, ...keys] = list(reply);
  const end = Number(cursor) + PAGE_SIZE;
  return { items: keys.map(bytes), next: end < Number(total) ? String(end) : undefined };
}

async function describe(table: Source, index: Bytes): Promise<string> {
  const info = list((await read(table, ['FT.INFO', index]))[0]);
  const facts = new Map(pairs(info));
  const fields = list(info[info.lastIndexOf('attributes') + 1]).map((field) => new Map(pairs(field)));
  return t('data.indexFacts', {
    documents: say.whole(Number(facts.get('num_docs'))),
    failures: say.whole(Number(facts.get('hash_indexing_failures'))),
    percent: say.whole(Math.floor(100 * Number(facts.get('percent_indexed')))),
    fields: fields.map((field) => `@${escape(field.get('attribute') ?? '')} ${field.get('type') ?? ''}`).join(', '),
  });
}

export function IndexSearch(props: Props): JSX.Element {
  const asked = useAsked(async () => list((await read(props.table, ['FT._LIST']))[0]).map(bytes).toSorted(), [props.table]);
  return <Answer asked={asked} empty={(indexes) => indexes.length === 0 && t('data.noIndexes')}>{(indexes) => <QueryForm {...props} indexes={indexes} />}</Answer>;
}

function QueryForm({ indexes, ...props }: Props & { indexes: Bytes[] }): JSX.Element {
  const [index, setIndex] = useState(indexes[0] ?? '');
  const [query, setQuery] = useState('');
  const [search, setSearch] = useState({ index, query, number: 0 });
  const facts = useAsked(() => describe(props.table, index), [index, search, props.version]);
  return (
    <>
      <form class="key-search" onSubmit={(event) => { event.preventDefault(); setSearch({ index, query, number: search.number + 1 }); }}>
        <Text label={t('data.query')} value={query} onInput={setQuery} placeholder="@price:[0 50] lamp" />
        <Select label={t('data.index')} value={index} onChange={setIndex} choices={indexes.map((value) => ({ value, text: escape(value) }))} />
        <Button type="submit">{t('data.search')}</Button>
      </form>
      <p class="hint">{facts.value}</p>
      <Results key={search.number} {...props} search={search} />
    </>
  );
}

function Results({ table, version, chosen, onChoose, search }: Props & { search: Search }): JSX.Element {
  const [asked, pager] = usePages((cursor) => find(table, search, cursor), version);
  return (
    <>
      <Answer asked={asked} empty={({ items }) => items.length === 0 && t('data.noKeys')}>{({ items }) => (
        <ul class="key-list" aria-label={t('data.keys')}>
          {items.map((name) => <li key={name}><button type="button" aria-pressed={name === chosen} onClick={() => onChoose(name)}><code>{preview(name)}</code></button></li>)}
        </ul>
      )}</Answer>
      {pager}
    </>
  );
}
