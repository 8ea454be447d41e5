/** The writers and readers of a serverless table, and its relocation. */
import { useState } from 'preact/hooks';
import type { ComputeAssignment } from '../api/elastic';
import { serverless as api } from '../api/manager';
import type { ServerlessTable } from '../api/serverless';
import { useAsked } from '../live/asked';
import { say, t } from '../words/words';
import { FormDialog } from './form-dialog';
import { note } from './orders';
import { Badge, Button, Card, For, Quiet, Select } from './parts';
import { Rows } from './rows';
import { ErrorNotice, NodeLink } from './serverless';

export function ComputeNodes({ table, serverless }: { table: string; serverless: ServerlessTable }) {
  const { compute = [], handover, layoutWaiting, layoutError = '', state } = serverless;
  const [relocating, setRelocating] = useState(false);
  const relocate = (
    <For role="operator">
      <Button disabled={state !== 'active' || handover !== undefined} onClick={() => setRelocating(true)}>{t('relocate')}</Button>
    </For>
  );
  return (
    <Card title={t('layout')} aside={relocate} class="stack">
      <ErrorNotice subject={t('layout.error')} error={layoutError} />
      {handover && <p class="notice" role="status">{t('layout.moving', { reason: handover.reason })}</p>}
      {layoutWaiting && <p class="notice warning" role="status">{layoutWaiting}</p>}
      {compute.length === 0 ? <Quiet>{t('layout.none')}</Quiet> : (
        <Rows label={t('layout')} items={compute} keyOf={(each) => `${each.node}/${each.role}/${each.fromSlot}`} columns={[
          { title: t('node'), cell: (each) => <NodeLink id={each.node} name={each.name} /> },
          { title: t('role'), cell: (each) => <Badge tone={each.ready ? 'good' : 'warning'}>{t(`assignment.${each.role}`)}</Badge> },
          { title: t('slots'), wide: true, cell: slotsText },
          { title: t('layout.host'), wide: true, cell: (each) => each.host },
          { title: t('revision'), wide: true, cell: (each) => each.revision },
          { title: t('layout.lag'), right: true, cell: lagText },
        ]} />
      )}
      {relocating && <Relocate table={table} writers={compute.filter((each) => each.role === 'writer')} onClose={() => setRelocating(false)} />}
    </Card>
  );
}

function slotsText({ role, fromSlot, toSlot }: ComputeAssignment): string {
  if (role === 'reader' || fromSlot === undefined) return t('layout.allSlots');
  return fromSlot === toSlot ? String(fromSlot) : `${fromSlot}–${toSlot}`;
}

function lagText({ role, ready, lagBytes, lagMs = 0 }: ComputeAssignment): string {
  if (role === 'writer' || role === 'departing') return '–';
  if (!ready || lagBytes === undefined) return t('layout.warming');
  return `${say.bytes(lagBytes)} · ${say.whole(lagMs)} ms`;
}

const choice = (id: number, name: string) => ({ value: String(id), text: name || t('node.name', { id }) });

function Relocate({ table, writers, onClose }: { table: string; writers: ComputeAssignment[]; onClose: () => void }) {
  const pool = useAsked(api.status, []).value?.pool.nodes ?? [];
  const [from, setFrom] = useState(String(writers[0]?.node ?? ''));
  const [target, setTarget] = useState('');
  const submit = async () => {
    const answer = await api.relocate(table, { from: Number(from) || undefined, to: Number(target) || undefined });
    note(answer.done ? t('relocate.done') : answer.waiting);
  };
  return (
    <FormDialog title={t('relocate.title', { name: table })} action={t('relocate')} submit={submit} onClose={onClose}>
      <p class="prose">{t('relocate.text')}</p>
      {writers.length > 1 && <Select label={t('relocate.from')} value={from} onChange={setFrom} choices={writers.map((each) => choice(each.node, each.name))} />}
      <Select label={t('relocate.to')} value={target} onChange={setTarget}
        choices={[{ value: '', text: t('relocate.any') }, ...pool.filter((node) => node.state === 'idle').map((node) => choice(node.id, node.name))]} />
    </FormDialog>
  );
}
