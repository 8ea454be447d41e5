/** The data browser: a search on the left, and the chosen key on the right. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Table } from '../api/types';
import { preview, unescape, type Bytes } from '../data/bytes';
import { write, type Source } from '../data/client';
import { checkedTtl, TtlField, useElementFields } from '../data/fields';
import { TimeControl } from '../data/history';
import { IndexSearch } from '../data/index-search';
import { KeyView } from '../data/key-view';
import { createCommand, findKeys, TYPES, type KeyType } from '../data/keys';
import { usePages } from '../data/pages';
import { FormDialog } from '../ui/form-dialog';
import { Answer, Badge, Button, Card, Quiet, Select, Switch, Text } from '../ui/parts';
import { t } from '../words/words';

const TYPE_CHOICES = TYPES.map((value) => ({ value, text: value }));

/** Reading would wake a suspended table, so that takes a click. */
export function TableData({ table }: { table: Table }): JSX.Element {
  const isAwake = !table.serverless || table.serverless.state === 'active';
  const [isOpen, setOpen] = useState(isAwake);
  // Once open, the page stays so, and keeps what the user has typed while the table suspends.
  if (isAwake && !isOpen) setOpen(true);
  if (isOpen) return <Browser key={table.name} name={table.name} hasHistory={Boolean(table.serverless)} />;
  return (
    <Card class="stack">
      <p class="prose">{t('data.suspended')}</p>
      <span><Button kind="main" icon="play" onClick={() => setOpen(true)}>{t('data.wake')}</Button></span>
    </Card>
  );
}

function Browser(props: { name: string; hasHistory: boolean }): JSX.Element {
  const [table, setTable] = useState<Source>({ name: props.name });
  const [mode, setMode] = useState<'name' | 'index'>('name');
  const [pattern, setPattern] = useState('');
  const [type, setType] = useState('');
  const [search, setSearch] = useState({ pattern, type, number: 0 });
  const [version, setVersion] = useState(0);
  const [chosen, setChosen] = useState<Bytes>();
  const [adding, setAdding] = useState(false);
  const show = (name?: Bytes): void => {
    setChosen(name);
    setVersion((before) => before + 1);
  };
  const travel = (asOf?: string): void => {
    setTable({ name: props.name, asOf });
    show(chosen);
  };
  return (
    <div class="browser">
      {props.hasHistory && <TimeControl key={table.asOf} asOf={table.asOf} onChange={travel} />}
      <Card title={t('data.keys')} aside={!table.asOf && <Button kind="main" icon="plus" onClick={() => setAdding(true)}>{t('data.newKey')}</Button>} class="stack">
        <Switch label={t('data.findBy')} value={mode} onChange={setMode} choices={[{ value: 'name', text: t('data.byName') }, { value: 'index', text: t('data.byIndex') }]} />
        {mode === 'index' ? <IndexSearch table={table} version={version} chosen={chosen} onChoose={setChosen} /> : (
          <>
            <form class="key-search" onSubmit={(event) => { event.preventDefault(); setSearch({ pattern, type, number: search.number + 1 }); }}>
              <Text label={t('data.pattern')} value={pattern} onInput={setPattern} placeholder="user:*" />
              <Select label={t('type')} value={type} onChange={setType} choices={[{ value: '', text: t('data.anyType') }, ...TYPE_CHOICES]} />
              <Button type="submit">{t('data.search')}</Button>
            </form>
            <Keys key={`${search.number} ${table.asOf}`} table={table} filter={search} version={version} chosen={chosen} onChoose={setChosen} />
          </>
        )}
      </Card>
      {chosen === undefined ? <Card><Quiet>{t('data.choose')}</Quiet></Card> : <KeyView key={`${version} ${chosen}`} table={table} name={chosen} onGone={show} onTime={props.hasHistory ? travel : undefined} />}
      {adding && <NewKey table={table} onMade={show} onClose={() => setAdding(false)} />}
    </div>
  );
}

function Keys({ table, filter, version, chosen, onChoose }: {
  table: Source; filter: { pattern: string; type: string }; version: number; chosen?: Bytes; onChoose: (name: Bytes) => void;
}): JSX.Element {
  const [asked, pager] = usePages((cursor) => findKeys(table, filter, cursor), version);
  return (
    <>
      <Answer asked={asked} empty={({ items, next }) => items.length === 0 && (next === undefined ? t('data.noKeys') : t('data.noKeysYet'))}>{({ items }) => (
        <ul class="key-list" aria-label={t('data.keys')}>
          {items.toSorted((a, b) => (a.name < b.name ? -1 : 1)).map(({ name, type }) => (
            <li key={name}><button type="button" aria-pressed={name === chosen} onClick={() => onChoose(name)}><code>{preview(name)}</code><Badge>{type}</Badge></button></li>
          ))}
        </ul>
      )}</Answer>
      {pager}
    </>
  );
}

function NewKey({ table, onMade, onClose }: { table: Source; onMade: (name: Bytes) => void; onClose: () => void }): JSX.Element {
  const [name, setName] = useState('');
  const [type, setType] = useState<KeyType>('string');
  const [ttl, setTtl] = useState('');
  const [fields, typed] = useElementFields(type);
  const create = async (): Promise<void> => {
    await write(table, [createCommand(unescape(name), type, typed(), checkedTtl(ttl))]);
    onMade(unescape(name));
  };
  return (
    <FormDialog title={t('data.newKey')} action={t('save')} submit={create} onClose={onClose}>
      <Text label={t('name')} value={name} onInput={setName} hint={t('data.escapes')} required autofocus />
      <div class="field-row">
        <Select label={t('type')} value={type} onChange={setType} choices={TYPE_CHOICES} />
        <TtlField value={ttl} onInput={setTtl} />
      </div>
      {fields}
    </FormDialog>
  );
}
