/** Slow commands, hot keys and big keys, as nodes tell them. Keys are whatever clients made up: only ever shown as text. */
import { nodes as api, tables } from '../api/manager';
import type { BigKey, HotKey, SlowCommand } from '../api/types';
import { useAsked, type Asked } from '../live/asked';
import { fromAll, type OfNode } from '../live/from-all';
import { say, t } from '../words/words';
import { Answer } from './parts';
import { Link, to } from './route';
import { Rows, type Column } from './rows';
import { useStandalone } from './scope';

const LOOK_MS = 10_000;

export function SlowLog({ nodes }: { nodes: number[] }) {
  const standalone = useStandalone();
  const asked = useAsked(async () => (await fromAll(nodes, api.slowLog)).sort((a, b) => b.micros - a.micros), [nodes.join()], LOOK_MS);
  return (
    <Answer asked={asked} empty={(entries) => entries.length === 0 && t('slowLog.none')}>
      {(entries) => (
        <Rows<OfNode<SlowCommand>> label={t('slowLog')} atOnce={10} items={entries} keyOf={(entry) => `${entry.node}/${entry.id}`} columns={slowColumns([
          { title: t('table'), wide: true, cell: (entry) => (entry.table ? <Link to={to.table(entry.table)}>{entry.table}</Link> : '–') },
          ...(standalone ? [] : [{ title: t('node'), wide: true, width: '6rem', cell: (entry: OfNode<SlowCommand>) => <Link to={to.node(entry.node)}>{t('node.name', { id: entry.node })}</Link> }]),
        ])} />
      )}
    </Answer>
  );
}

export function SlowLogOf({ table }: { table: string }) {
  const asked = useAsked(async () => (await tables.slowLog(table)).map((entry, id) => ({ ...entry, id })), [table], LOOK_MS);
  return (
    <Answer asked={asked} empty={(entries) => entries.length === 0 && t('slowLog.none')}>
      {(entries) => <Rows<SlowCommand> label={t('slowLog')} atOnce={10} items={entries} keyOf={(entry) => entry.id} columns={slowColumns([])} />}
    </Answer>
  );
}

function slowColumns<T extends SlowCommand>(more: Column<T>[]): Column<T>[] {
  return [
    { title: t('took'), width: '6rem', right: true, by: (entry) => entry.micros, cell: (entry) => <b>{say.micros(entry.micros)}</b> },
    { title: t('command'), width: 'minmax(0, 3fr)', cell: (entry) => <code>{[entry.command, ...(entry.arguments ?? [])].join(' ')}</code> },
    ...more,
    { title: t('when'), width: '8rem', by: (entry) => entry.at, cell: (entry) => <span title={say.clock(entry.at)}>{say.ago(entry.at)}</span> },
  ];
}

/** The manager does not tell viewers what keys are called. */
function name(key: HotKey | BigKey) {
  return key.key === undefined ? <small title={t('keys.hidden')}>{t('slot.name', { slot: key.slot })}</small> : <code>{key.key}</code>;
}

export function HotKeys({ nodes }: { nodes: number[] }) {
  const asked = useAsked(async () => (await fromAll(nodes, api.hotKeys)).sort((a, b) => b.operationsPerSecond - a.operationsPerSecond), [nodes.join()], LOOK_MS);
  return <HotKeyRows asked={asked} />;
}

export function HotKeysOf({ table }: { table: string }) {
  return <HotKeyRows asked={useAsked(() => tables.hotKeys(table), [table], LOOK_MS)} />;
}

function HotKeyRows({ asked }: { asked: Asked<HotKey[]> }) {
  return (
    <Answer asked={asked} empty={(keys) => keys.length === 0 && t('hotKeys.none')}>
      {(keys) => (
        <Rows<HotKey> label={t('hotKeys')} atOnce={10} items={keys} keyOf={(key) => `${key.node}/${key.table}/${key.slot}/${key.key ?? keys.indexOf(key)}`} columns={[
          { title: t('key'), width: 'minmax(0, 2fr)', cell: name },
          { title: t('table'), cell: (key) => (key.table ? <Link to={to.table(key.table)}>{key.table}</Link> : '–') },
          { title: t('reads'), width: '6rem', right: true, wide: true, by: (key) => key.readsPerSecond, cell: (key) => say.short(key.readsPerSecond) },
          { title: t('writes'), width: '6rem', right: true, wide: true, by: (key) => key.writesPerSecond, cell: (key) => say.short(key.writesPerSecond) },
          { title: t('operations'), width: '8rem', right: true, by: (key) => key.operationsPerSecond, cell: (key) => say.short(key.operationsPerSecond) },
        ]} />
      )}
    </Answer>
  );
}

export function BigKeys({ table }: { table: string }) {
  const asked = useAsked(() => tables.bigKeys(table), [table]);
  return (
    <Answer asked={asked} empty={({ keys, silentNodes = [], complete = true }) => keys.length === 0 && silentNodes.length === 0 && complete && t('bigKeys.none')}>
      {({ keys, silentNodes = [], complete = true }) => (
        <>
          {!complete && <p class="hint">{t('keys.incomplete')}</p>}
          {silentNodes.length > 0 && <p class="hint">{t('keys.silent', { nodes: silentNodes.join(', ') })}</p>}
          <Rows<BigKey> label={t('bigKeys')} atOnce={10} items={keys} keyOf={(key) => `${key.slot}/${key.key ?? keys.indexOf(key)}`} columns={[
            { title: t('key'), width: 'minmax(0, 2fr)', cell: name },
            { title: t('type'), wide: true, cell: (key) => key.type },
            { title: t('elements'), right: true, by: (key) => key.elements ?? 0, cell: (key) => say.short(key.elements) },
            { title: t('size'), right: true, by: (key) => key.bytes, cell: (key) => say.bytes(key.bytes) },
          ]} />
        </>
      )}
    </Answer>
  );
}
