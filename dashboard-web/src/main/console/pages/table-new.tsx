/** A new table, with a look at where its slots would go. */
import { useState } from 'preact/hooks';
import { tables as api } from '../api/manager';
import type { NewTable, Table } from '../api/types';
import { DEFAULT_RETENTION } from '../derive/restore';
import { DEFAULT_SUSPEND_AFTER, hasRole, isSuspendAfter, MAX_SERVERLESS_SLOTS } from '../derive/serverless';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { CrossSlot } from '../ui/cross-slot';
import { useOrder } from '../ui/orders';
import { Button, Card, Page, Select, Switch, Text, Trouble } from '../ui/parts';
import { PlacementPreview } from '../ui/placement';
import { RaftReplicas } from '../ui/raft';
import { RetentionField } from '../ui/restore';
import { go, to } from '../ui/route';
import { useDataFirst, useOwnTenant } from '../ui/scope';
import { SuspendAfterField } from '../ui/serverless';
import { say, t } from '../words/words';

const NAME = /^([a-z][a-z0-9-]*\/)?[A-Za-z_][A-Za-z0-9_.-]{0,62}$/;
const SLOTS = [1, 8, 64, 256, 1024, 4096, 16384];
const DEFAULT_SLOTS = { classic: '64', serverless: '1' };

type Kind = keyof typeof DEFAULT_SLOTS;

export function NewTablePage({ initialKind = 'classic', tenant }: { initialKind?: Kind; tenant?: string }) {
  const own = useOwnTenant();
  const dataFirst = useDataFirst();
  const now = useStore(picture);
  const nodes = now.nodes.filter((node) => hasRole(node, 'data') && node.state === 'alive' && !node.draining && !node.leaving);
  const prefix = tenant && !own ? `${tenant}/` : '';
  const [name, setName] = useState(prefix);
  const [password, setPassword] = useState('');
  const [kind, setKind] = useState<Kind>(dataFirst ? 'serverless' : initialKind);
  const [suspendAfter, setSuspendAfter] = useState(DEFAULT_SUSPEND_AFTER);
  const [retention, setRetention] = useState(DEFAULT_RETENTION);
  const [slots, setSlots] = useState(DEFAULT_SLOTS[kind]);
  const [replicas, setReplicas] = useState('1');
  const [acks, setAcks] = useState('0');
  const [log, setLog] = useState<'binlog' | 'raft'>('binlog');
  const [voters, setVoters] = useState('3');
  // Sent only once chosen: the manager's default is refuse until an upgrade is finalized.
  const [crossSlot, setCrossSlot] = useState<Table['crossSlot']>();
  const defaultCrossSlot = now.cluster?.featureLevel === 1 ? 'refuse' : 'atomic';
  const serverless = kind === 'serverless';
  const replication = log === 'raft' ? { log, replicas: Number(voters) } : { replicas: Number(replicas), acks };
  const ofKind = serverless ? { serverless, suspendAfter, retention } : replication;
  const table: NewTable = { name, slots: Number(slots), ...ofKind, ...(crossSlot ? { crossSlot } : {}), ...(password ? { password } : {}) };
  const [create, state] = useOrder(() => api.create(table), (job) => go(to.table(job.table ?? name, dataFirst ? 'connect' : 'home')));
  const wrong = name !== '' && name !== prefix && !NAME.test(name);
  const slotsField = (
    <Select label={t('slots')} value={slots} onChange={setSlots} hint={serverless ? t('serverless.slotsHint') : t('table.slotsHint')}
      choices={SLOTS.filter((count) => !serverless || count <= MAX_SERVERLESS_SLOTS).map((count) => ({ value: String(count), text: say.whole(count) }))} />
  );
  return (
    <Page title={t('table.new')}>
      <div class="with-side">
        <Card>
          <form class="form" onSubmit={(event) => { event.preventDefault(); void create(); }}>
            {!dataFirst && <div class="field">
              <span class="label">{t('type')}</span>
              <Switch label={t('type')} value={kind} onChange={(chosen) => { setKind(chosen); setSlots(DEFAULT_SLOTS[chosen]); }}
                choices={[{ value: 'classic', text: t('table.classic') }, { value: 'serverless', text: t('serverless') }]} />
            </div>}
            <Text label={t('name')} value={name} onInput={setName} required autofocus maxLength={127} error={wrong ? t('table.nameRule') : undefined} hint={t('table.nameHint')} />
            <Text label={t('password')} value={password} onInput={setPassword} type="password" autocomplete="new-password" maxLength={512}
              hint={password ? t('table.passwordHint') : own || name.includes('/') ? t('tenant.tablePasswordHint') : t('table.openHint')} />
            {!dataFirst && slotsField}
            {!serverless && <Select label={t('log')} value={log} onChange={setLog} hint={t(`log.${log}`)}
              choices={[{ value: 'binlog', text: 'binlog' }, { value: 'raft', text: 'raft' }]} />}
            {serverless
              ? <><SuspendAfterField value={suspendAfter} onInput={setSuspendAfter} /><RetentionField value={retention} onInput={setRetention} /></>
              : log === 'raft' ? <RaftReplicas value={voters} onChange={setVoters} />
              : <ReplicationFields replicas={replicas} acks={acks} most={nodes.length} onReplicas={setReplicas} onAcks={setAcks} />}
            {dataFirst && <details class="advanced"><summary>{t('tableTab.advanced')}</summary>{slotsField}</details>}
            {!(serverless && slots === '1') && <CrossSlot value={crossSlot ?? defaultCrossSlot} onChange={setCrossSlot} />}
            <Trouble error={state.error} />
            <footer><Button kind="main" type="submit" busy={state.busy} disabled={!NAME.test(name) || (serverless && !isSuspendAfter(suspendAfter))}>{t('table.create')}</Button></footer>
          </form>
        </Card>
        {serverless
          ? <Card title={t('serverless')} class="side"><p class="prose">{dataFirst ? t('tableTab.about') : t('serverless.about')}</p></Card>
          : <Card title={t('placement')} class="side"><PlacementPreview table={table} /></Card>}
      </div>
    </Page>
  );
}

const MOST_REPLICAS = 7;

/** How many copies, and what a write waits for; these go together. */
export function ReplicationFields({ replicas, acks, most, onReplicas, onAcks }: {
  replicas: string; acks: string; most: number; onReplicas: (value: string) => void; onAcks: (value: string) => void;
}) {
  const possible = Math.max(Number(replicas), Math.min(MOST_REPLICAS, most), 1);
  const followers = Number(replicas) - 1;
  const choices = [{ value: '0', text: t('acks.none') }];
  for (let count = 1; count <= followers; count++) choices.push({ value: String(count), text: t('acks.some', { count }) });
  if (followers > 0) choices.push({ value: 'majority', text: t('acks.majority') });
  const choose = (value: string) => {
    onReplicas(value);
    if (acks === 'majority' ? value === '1' : Number(acks) >= Number(value)) onAcks('0');
  };
  return (
    <>
      <Select label={t('replicas')} value={replicas} onChange={choose} hint={t('replicas.hint')}
        choices={Array.from({ length: possible }, (_, i) => ({ value: String(i + 1), text: t('replicas.count', { count: i + 1 }) }))} />
      <Select label={t('acks')} value={acks} onChange={onAcks} hint={t('acks.hint')} choices={choices} />
    </>
  );
}
