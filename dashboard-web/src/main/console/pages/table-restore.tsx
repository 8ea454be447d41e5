/** Restores a serverless table in place, and lists the states that earlier restores have replaced. */
import { useState } from 'preact/hooks';
import { branches as api } from '../api/manager';
import type { Kept } from '../api/restore';
import type { Table } from '../api/types';
import { ChangesAround } from '../data/history';
import { replacedStates, restoredTable, restoreWindow } from '../derive/restore';
import { readTime, requestTime } from '../derive/times';
import { useAsked } from '../live/asked';
import { useSiblings } from '../live/siblings';
import { Confirm } from '../ui/dialog';
import { KeptFields, UndoDialog } from '../ui/in-place';
import { Answer, Button, Card, For, Select } from '../ui/parts';
import { chosenTime, TimeField, WindowChart } from '../ui/point-in-time';
import { RelatedJobs } from '../ui/restore';
import { Link, to } from '../ui/route';
import { Rows } from '../ui/rows';
import { say, t } from '../words/words';

const REFRESH_MS = 10_000;

export function TableRestore({ table }: { table: Table }) {
  const siblings = useSiblings(table.name, REFRESH_MS);
  return (
    <>
      <Card title={t('inPlace')} class="stack">
        <p class="prose">{t('inPlace.about')} <Link to={to.table(table.name, 'backups')}>{t('inPlace.fromBackup')}</Link></p>
        <RestoreForm table={table} others={(siblings.value ?? []).filter(({ name }) => name !== table.name)} />
        <RelatedJobs matches={(job) => restoredTable(job) === table.name} onEnded={siblings.again} />
      </Card>
      <Card title={t('inPlace.states')}>
        <Answer asked={siblings} empty={(tables) => replacedStates(table.name, tables).length === 0 && t('inPlace.noStates')}>
          {(tables) => <ReplacedStates table={table.name} states={replacedStates(table.name, tables)} />}
        </Answer>
      </Card>
    </>
  );
}

function RestoreForm({ table, others }: { table: Table; others: Table[] }) {
  const [from, setFrom] = useState('');
  const [at, setAt] = useState('');
  const [kept, setKept] = useState<Kept>({});
  const [confirming, setConfirming] = useState(false);
  const source = from || table.name;
  // After a restore or a swap the name belongs to another table. A tenant can tell only by the creation time.
  const timeline = useAsked(() => api.timeline(source), [source, table.state, table.createdAt], REFRESH_MS);
  const { kind } = readTime(at);
  const restore = async () => {
    const job = await api.restore(table.name, { at: requestTime(at), from: from || undefined, ...kept });
    setKept({ ttl: kept.ttl });
    return job;
  };
  return (
    <>
      <Answer asked={timeline}>{(value) => <WindowChart timeline={restoreWindow(value)} at={at} onChoose={setAt} />}</Answer>
      <For role="operator">
        <form onSubmit={(event) => { event.preventDefault(); setConfirming(true); }}>
          <div class="field-row">
            <TimeField value={at} onInput={setAt} placeholder={from ? t('restore.now') : undefined} />
            <Select label={t('inPlace.from')} value={from} onChange={setFrom}
              choices={[{ value: '', text: t('inPlace.fromItself') }, ...others.map(({ name }) => ({ value: name, text: name }))]} />
          </div>
          <ChangesAround key={source} table={source} at={at} onChoose={setAt} />
          <KeptFields value={kept} onChange={setKept} />
          <footer><Button kind="main" type="submit" disabled={kind === 'invalid' || (kind === 'empty' && !from)}>{t('inPlace')}</Button></footer>
        </form>
      </For>
      {confirming && <Confirm title={t('inPlace')} text={t('inPlace.confirm', { table: table.name, source, time: chosenTime(at) })} action={t('backup.restore')}
        order={restore} onClose={() => setConfirming(false)} />}
    </>
  );
}

function ReplacedStates({ table, states }: { table: string; states: Table[] }) {
  const [undoing, setUndoing] = useState<Table>();
  return (
    <>
      <Rows label={t('inPlace.states')} items={states} keyOf={(state) => state.name} columns={[
        { title: t('name'), cell: ({ name, lineage }) => <span class="two-lines"><Link to={to.table(name)}>{name}</Link>{lineage?.at && <small class="when">{say.clock(lineage.at)}</small>}</span> },
        { title: t('expires'), width: '13.5rem', wide: true, cell: ({ lineage }) => (lineage?.expiresAt ? say.clock(lineage.expiresAt) : t('never')) },
        { title: t('action'), width: '8.5rem', right: true, cell: (state) => <For role="operator"><Button onClick={() => setUndoing(state)}>{t('inPlace.undo')}</Button></For> },
      ]} />
      {undoing && <UndoDialog table={table} state={undoing} onClose={() => setUndoing(undefined)} />}
    </>
  );
}
