/** The data browser: a search on the left, and the chosen key on the right. */
import type { JSX } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Table } from '../api/types';
import { fromText, globOf, toText, unescape, type Bytes } from '../data/bytes';
import { write, type Source } from '../data/client';
import { checkedTtl, TtlField, useElementFields } from '../data/fields';
import { TimeControl } from '../data/history';
import { IndexSearch } from '../data/index-search';
import { KeyList, KeyTree } from '../data/key-list';
import { KeyView } from '../data/key-view';
import { createCommand, typeName, TYPES, type KeyType } from '../data/keys';
import { formatPosition, parsePosition } from '../data/link';
import { useStore } from '../live/store';
import { FormDialog } from '../ui/form-dialog';
import { Button, Card, Quiet, Select, Switch, Text } from '../ui/parts';
import { fragment, setFragment } from '../ui/route';
import { t } from '../words/words';

const TYPE_CHOICES = TYPES.map((value) => ({ value, text: typeName(value) }));
const STORED_MODE = 'pika.keys';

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

function Browser({ name, hasHistory }: { name: string; hasHistory: boolean }): JSX.Element {
  const position = parsePosition(useStore(fragment));
  const chosen = position.key;
  const asOf = hasHistory ? position.asOf : undefined;
  const table = useMemo<Source>(() => ({ name, asOf }), [name, asOf]);
  const [version, setVersion] = useState(0);
  const [adding, setAdding] = useState(false);
  const [choosesTime, setChoosesTime] = useState(false);
  const choose = (key?: Bytes): void => setFragment(formatPosition({ key, asOf }));
  const show = (key?: Bytes): void => {
    choose(key);
    setVersion((before) => before + 1);
  };
  const travel = (at?: string): void => setFragment(formatPosition({ key: chosen, asOf: at }));
  // A narrow screen hides the list behind a key, and returns to where it was.
  const listScrollRef = useRef(0);
  useEffect(() => {
    if (chosen === undefined) scrollTo(0, listScrollRef.current);
  }, [chosen]);
  const open = (key: Bytes): void => {
    listScrollRef.current = scrollY;
    choose(key);
  };
  const actions = (
    <span class="controls">
      {hasHistory && !asOf && <Button icon="timeline" aria-expanded={choosesTime} onClick={() => setChoosesTime(!choosesTime)}>{t('past.browse')}</Button>}
      {!asOf && <Button kind="main" icon="plus" onClick={() => setAdding(true)}>{t('data.newKey')}</Button>}
    </span>
  );
  return (
    <div class={chosen === undefined ? 'browser' : 'browser has-key'}>
      {(choosesTime || asOf) && <TimeControl key={asOf} asOf={asOf} onChange={travel} />}
      <Card title={t('data.keys')} aside={actions} class="stack key-finder"><Finder table={table} version={version} chosen={chosen} onChoose={open} /></Card>
      {chosen === undefined
        ? <Card class="no-key"><Quiet>{t('data.choose')}</Quiet></Card>
        : <KeyView key={`${version} ${asOf} ${chosen}`} table={table} name={chosen} onGone={show} onBack={() => choose()} onTime={hasHistory ? travel : undefined} />}
      {adding && <NewKey table={table} onMade={show} onClose={() => setAdding(false)} />}
    </div>
  );
}

type Mode = 'list' | 'tree' | 'index';

function Finder(props: { table: Source; version: number; chosen?: Bytes; onChoose: (name: Bytes) => void }): JSX.Element {
  const [mode, setMode] = useState<Mode>(localStorage.getItem(STORED_MODE) === 'tree' ? 'tree' : 'list');
  const [pattern, setPattern] = useState('');
  const [type, setType] = useState('');
  const [filter, setFilter] = useState({ pattern, type, number: 0 });
  const search = (glob: Bytes): void => setFilter({ pattern: glob, type, number: filter.number + 1 });
  const narrow = (prefix: Bytes): void => {
    const glob = `${globOf(prefix)}*`;
    setPattern(toText(glob) ?? '');
    search(glob);
  };
  const changeMode = (chosen: Mode): void => {
    localStorage.setItem(STORED_MODE, chosen);
    setMode(chosen);
  };
  const results = `${filter.number} ${props.table.asOf}`;
  return (
    <>
      <Switch label={t('data.findBy')} value={mode} onChange={changeMode}
        choices={[{ value: 'list', text: t('data.byName') }, { value: 'tree', text: t('data.byPrefix') }, { value: 'index', text: t('data.byIndex') }]} />
      {mode !== 'index' && (
        <form class="key-search" onSubmit={(event) => { event.preventDefault(); search(fromText(pattern)); }}>
          <Text label={t('data.pattern')} value={pattern} onInput={setPattern} placeholder="user:*" />
          <Select label={t('type')} value={type} onChange={setType} choices={[{ value: '', text: t('data.anyType') }, ...TYPE_CHOICES]} />
          <Button type="submit">{t('data.search')}</Button>
        </form>
      )}
      {mode === 'list' && <KeyList key={results} {...props} filter={filter} />}
      {mode === 'tree' && <KeyTree key={results} {...props} filter={filter} onNarrow={narrow} />}
      {mode === 'index' && <IndexSearch key={props.table.asOf} {...props} />}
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
