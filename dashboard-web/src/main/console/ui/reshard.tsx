/** Changes a serverless table's slot count, after saying what that means for its clients. */
import { useState } from 'preact/hooks';
import { reshards as api } from '../api/manager';
import type { Job, Table } from '../api/types';
import { restoredTable } from '../derive/restore';
import { useAsked } from '../live/asked';
import { t } from '../words/words';
import { FormDialog } from './form-dialog';
import { Answer, Button, Card, Select } from './parts';
import { RelatedJobs } from './restore';

const SLOT_COUNTS = Array.from({ length: 11 }, (_, power) => String(2 ** power));
const ignore = () => undefined;

export function ReshardCard({ table }: { table: Table }) {
  const [asking, setAsking] = useState(false);
  const isOwn = (job: Job) => job.kind === 'reshard-table' && restoredTable(job) === table.name;
  return (
    <Card title={`${t('slots')}: ${String(table.slots)}`} class="stack">
      <p class="prose">{t('reshard.about')}</p>
      <RelatedJobs matches={isOwn} onEnded={ignore} />
      <footer><Button onClick={() => setAsking(true)}>{t('kind.reshard-table')}</Button></footer>
      {asking && <ReshardDialog table={table} onClose={() => setAsking(false)} />}
    </Card>
  );
}

function ReshardDialog({ table, onClose }: { table: Table; onClose: () => void }) {
  const counts = SLOT_COUNTS.filter((count) => Number(count) !== table.slots);
  const [slots, setSlots] = useState(counts.find((count) => Number(count) > table.slots) ?? '1');
  const [discard, setDiscard] = useState(false);
  const reshard = { slots: Number(slots), discard };
  const plan = useAsked(() => api.plan(table.name, reshard), [table.name, slots, discard]);
  return (
    <FormDialog title={t('kind.reshard-table')} action={t('kind.reshard-table')} submit={() => api.start(table.name, reshard)} onClose={onClose}>
      <Select label={t('reshard.slots')} value={slots} choices={counts.map((count) => ({ value: count, text: count }))} onChange={setSlots} />
      <label class="check"><input type="checkbox" checked={discard} onChange={(event) => setDiscard(event.currentTarget.checked)} />{t('reshard.discard')}</label>
      <Answer asked={plan}>{({ keptFor, notices }) => <>{notices.map(({ code }) => <p key={code} class="prose">{t(`reshard.${code}`, { keptFor })}</p>)}</>}</Answer>
    </FormDialog>
  );
}
