/**
 * What can be changed of a table while it is in use. Forms show the table as it is now, also when somebody else changes it, and say which
 * state they have shown: an order that was meant for another one is refused.
 */
import { useState } from 'preact/hooks';
import { tables as api } from '../api/manager';
import type { Job, Table } from '../api/types';
import { hasRole } from '../derive/serverless';
import { localName, tenantOf } from '../derive/tenants';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { CrossSlot } from '../ui/cross-slot';
import { Confirm } from '../ui/dialog';
import { EvictionCard } from '../ui/eviction';
import { LimitsCard, TABLE_LIMITS } from '../ui/limits';
import { useOrder } from '../ui/orders';
import { Button, Card, For, Quiet, Text, Trouble } from '../ui/parts';
import { RaftReplicas } from '../ui/raft';
import { ReshardCard } from '../ui/reshard';
import { go, to } from '../ui/route';
import { ClusterWide, useDataFirst, useOwnTenant } from '../ui/scope';
import { t } from '../words/words';
import { ReplicationFields } from './table-new';
import { SuspendAfterSetting } from './table-serverless';

export function TableSettings({ table }: { table: Table }) {
  return (
    <div class="settings">
      <For role="operator">
        <Password table={table} />
        {table.serverless
          ? <SuspendAfterSetting key={table.serverless.suspendAfter} table={table} serverless={table.serverless} />
          : <ClusterWide><Replication key={`${table.replicas}/${table.acks}`} table={table} /><Slots table={table} /></ClusterWide>}
        {table.serverless && <ReshardCard key={table.name} table={table} />}
        <Serving table={table} />
        {table.limits && <LimitsCard title={t('limits')} hint={t('limits.tableHint')} names={TABLE_LIMITS} limits={table.limits} save={(limits) => api.setLimits(table.name, limits)} />}
        {table.eviction && <EvictionCard key={table.eviction} table={table} saved={table.eviction} />}
        <Rename table={table} />
        <Drop table={table} />
      </For>
      <OnlyLooking />
    </div>
  );
}

function OnlyLooking() {
  return <p class="only-looking"><Quiet>{t('settings.onlyOperators')}</Quiet></p>;
}

function Password({ table }: { table: Table }) {
  const [password, setPassword] = useState('');
  const [set, setting] = useOrder(() => api.setPassword(table.name, password, table.etag), () => setPassword(''));
  const [opening, setOpening] = useState(false);
  const withoutPassword = tenantOf(table) ? t('tenant.tablePasswordHint') : t('table.openHint');
  return (
    <Card title={t('password')}>
      <form onSubmit={(event) => { event.preventDefault(); void set(); }}>
        <Text label={t('password.new')} value={password} onInput={setPassword} type="password" autocomplete="new-password" required maxLength={512}
          hint={table.password ? t('password.hint') : withoutPassword} />
        <Trouble error={setting.error} />
        <footer>
          {table.password && <Button onClick={() => setOpening(true)}>{t('password.remove')}</Button>}
          <Button kind="main" type="submit" busy={setting.busy} disabled={!password}>{t('password.set')}</Button>
        </footer>
      </form>
      {opening && <Confirm title={t('password.remove')} text={withoutPassword} action={t('password.remove')} order={() => api.removePassword(table.name, table.etag)} onClose={() => setOpening(false)} />}
    </Card>
  );
}

function Replication({ table }: { table: Table }) {
  const nodes = useStore(picture).nodes.filter((node) => hasRole(node, 'data'));
  const [replicas, setReplicas] = useState(String(table.replicas));
  const [acks, setAcks] = useState(table.acks);
  const [change, state] = useOrder(() => api.setReplication(table.name, Number(replicas), acks, table.etag));
  const same = replicas === String(table.replicas) && acks === table.acks;
  return (
    <Card title={t('replication')}>
      <form onSubmit={(event) => { event.preventDefault(); void change(); }}>
        {table.log === 'raft'
          ? <RaftReplicas value={replicas} onChange={setReplicas} />
          : <ReplicationFields replicas={replicas} acks={acks} most={nodes.length} onReplicas={setReplicas} onAcks={setAcks} />}
        <Trouble error={state.error} />
        <footer><Button kind="main" type="submit" busy={state.busy} disabled={same}>{t('change')}</Button></footer>
      </form>
    </Card>
  );
}

function Slots({ table }: { table: Table }) {
  const [asking, setAsking] = useState(false);
  return (
    <Card title={t('slots')}>
      <p class="prose">{t('slots.doubleText')}</p>
      <footer><Button onClick={() => setAsking(true)}>{t('slots.double')}</Button></footer>
      {asking && <Confirm title={t('slots.double')} text={t('slots.doubleText')} action={t('slots.double')} order={() => api.doubleSlots(table.name, table.etag)} onClose={() => setAsking(false)} />}
    </Card>
  );
}

function Serving({ table }: { table: Table }) {
  const [crossSlot, crossing] = useOrder((value: Table['crossSlot']) => api.setCrossSlot(table.name, value, table.etag));
  const [block, blocking] = useOrder<Job, []>(() => (table.blocked ? api.unblock(table.name, table.etag) : api.block(table.name, table.etag)));
  const own = useOwnTenant();
  const hidesCrossSlot = useDataFirst() && table.slots === 1;
  if (own && hidesCrossSlot) return null;
  return (
    <Card title={t('serving')}>
      {!hidesCrossSlot && <CrossSlot value={table.crossSlot} onChange={(value) => void crossSlot(value)} />}
      <ClusterWide><div class="field">
        <span class="label">{t('clients')}</span>
        <Button busy={blocking.busy} onClick={() => void block()}>{table.blocked ? t('table.unblock') : t('table.block')}</Button>
        <p class="hint">{table.blocked ? t('table.unblockHint') : t('table.blockHint')}</p>
      </div></ClusterWide>
      <Trouble error={crossing.error ?? blocking.error} />
    </Card>
  );
}

function Rename({ table }: { table: Table }) {
  const [name, setName] = useState(localName(table.name));
  const qualified = table.name.replace(/[^/]*$/, () => name);
  const [rename, state] = useOrder(() => api.rename(table.name, qualified, table.etag), () => go(to.table(qualified, 'settings')));
  return (
    <Card title={t('rename')}>
      <form onSubmit={(event) => { event.preventDefault(); void rename(); }}>
        <Text label={t('name')} value={name} onInput={setName} required maxLength={63} hint={t('rename.hint')} />
        <Trouble error={state.error} />
        <footer><Button kind="main" type="submit" busy={state.busy} disabled={qualified === table.name}>{t('rename')}</Button></footer>
      </form>
    </Card>
  );
}

function Drop({ table }: { table: Table }) {
  const [asking, setAsking] = useState(false);
  return (
    <Card title={t('drop')} class="danger">
      <p class="prose">{t('drop.text')}</p>
      <footer><Button kind="danger" onClick={() => setAsking(true)}>{t('drop')}</Button></footer>
      {asking && <Confirm title={t('drop.of', { name: table.name })} text={t('drop.text')} name={table.name} action={t('drop')} order={async () => {
        const job = await api.drop(table.name, table.etag);
        go('/tables');
        return job;
      }} onClose={() => setAsking(false)} />}
    </Card>
  );
}
