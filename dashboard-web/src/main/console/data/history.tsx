/** The time control of the data browser, and lists of changes. */
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { exactClock, momentMs } from '../derive/times';
import { useAsked } from '../live/asked';
import { Answer, Badge, Button, Card, Text } from '../ui/parts';
import { t } from '../words/words';
import { preview, type Bytes } from './bytes';
import { findAround, findChanges, type Change } from './changes';
import { bytes } from './client';
import { typeName } from './keys';
import { usePages } from './pages';

const TYPING_PAUSE_MS = 400;

export function TimeControl({ asOf, onChange }: { asOf?: string; onChange: (asOf?: string) => void }): JSX.Element {
  const [typed, setTyped] = useState(asOf ? exactClock(Date.parse(asOf)) : '');
  const submit = (event: Event): void => {
    event.preventDefault();
    const atMs = momentMs(typed, Date.now());
    if (atMs !== undefined) onChange(new Date(atMs).toISOString());
  };
  return (
    <Card class="stack time-control">
      <form class="key-search" onSubmit={submit}>
        <Text label={t('past.asOf')} value={typed} onInput={setTyped} placeholder={t('past.examples')} maxLength={64} />
        <Button type="submit" disabled={momentMs(typed, 0) === undefined}>{t('past.show')}</Button>
        {asOf && <Button onClick={() => onChange()}>{t('past.present')}</Button>}
      </form>
      {asOf && <p class="notice">{t('past.readOnly', { time: exactClock(Date.parse(asOf)) })}</p>}
    </Card>
  );
}

interface ListProps {
  action: string;
  onChoose: (change: Change) => void;
}

function ChangeList({ changes, undoneAfterMs = Infinity, action, onChoose }: ListProps & { changes: Change[]; undoneAfterMs?: number }): JSX.Element {
  return (
    <table class="elements stacked changes">
      <thead><tr><th>{t('past.time')}</th><th>{t('past.change')}</th><th>{t('data.value')}</th><td /></tr></thead>
      <tbody>
        {changes.map((change) => (
          <tr key={change.cursor}>
            <td>{exactClock(change.timeMs)} {change.timeMs > undoneAfterMs && <Badge>{t('past.undone')}</Badge>}</td>
            <td>{t(`changeOp.${change.op}`)} <code>{preview(change.key)}</code></td>
            <td>{change.value === null ? change.op === 'put' && <Badge>{typeName(change.type)}</Badge> : <code>{preview(bytes(change.value))}</code>}</td>
            <td><Button kind="bare" onClick={() => onChoose(change)}>{action}</Button></td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function KeyChanges({ table, name, version, ...list }: ListProps & { table: string; name: Bytes; version: number }): JSX.Element {
  const [asked, pager] = usePages((cursor) => findChanges(table, name, cursor), version);
  return (
    <>
      <Answer asked={asked} empty={({ items, next }) => items.length === 0 && (next === undefined ? t('past.none') : t('past.noneYet'))}>
        {({ items }) => <ChangeList changes={items} {...list} />}
      </Answer>
      {pager}
    </>
  );
}

/** It reads the table's whole log, so that takes a click. */
export function KeyHistory({ onChoose, ...key }: { table: string; name: Bytes; version: number; onChoose: (at: string) => void }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  if (!isOpen) return <span><Button onClick={() => setOpen(true)}>{t('past.history')}</Button></span>;
  return <KeyChanges {...key} action={t('past.view')} onChoose={({ timeMs }) => onChoose(new Date(timeMs).toISOString())} />;
}

function Neighbors({ table, atMs, ...list }: ListProps & { table: string; atMs: number }): JSX.Element {
  const asked = useAsked(() => findAround(table, atMs), [table, atMs]);
  return <Answer asked={asked} empty={(changes) => changes.length === 0 && t('past.none')}>{(changes) => <ChangeList changes={changes} undoneAfterMs={atMs} {...list} />}</Answer>;
}

/** Helps to choose the time of a restore. */
export function ChangesAround({ table, at, onChoose }: { table: string; at: string; onChoose: (at: string) => void }): JSX.Element {
  const [atMs, setAtMs] = useState<number>();
  const [showsFlushes, setShowsFlushes] = useState(false);
  useEffect(() => {
    setShowsFlushes(false);
    const timer = window.setTimeout(() => setAtMs(momentMs(at, Date.now())), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [at]);
  const list: ListProps = { action: t('past.justBefore'), onChoose: ({ timeMs }) => onChoose(exactClock(timeMs - 1)) };
  if (showsFlushes) return <KeyChanges table={table} name="" version={0} {...list} />;
  return (
    <>
      {atMs !== undefined && <Neighbors table={table} atMs={atMs} {...list} />}
      <span><Button onClick={() => setShowsFlushes(true)}>{t('past.findFlushes')}</Button></span>
    </>
  );
}
