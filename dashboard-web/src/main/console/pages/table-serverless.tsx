/** The overview of a serverless table. It reads from the manager only, so opening it does not wake the table. */
import { useState } from 'preact/hooks';
import { serverless as api } from '../api/manager';
import type { ServerlessTable } from '../api/serverless';
import type { Activation, Table } from '../api/types';
import { restoredTable } from '../derive/restore';
import { isSuspendAfter } from '../derive/serverless';
import { tenantOf } from '../derive/tenants';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { CrossSlotShare } from '../ui/cross-slot';
import { isUnderWay, JobLine } from '../ui/job-line';
import { Copyable } from '../ui/copyable';
import { note, useOrder } from '../ui/orders';
import { Button, Card, For, Trouble } from '../ui/parts';
import { Link } from '../ui/route';
import { ClusterWide, InCluster } from '../ui/scope';
import { ErrorNotice, lagText, NodeLink, SuspendAfterField } from '../ui/serverless';
import { TieringCard } from '../ui/tiering';
import { say, t } from '../words/words';

interface Props {
  table: Table;
  serverless: ServerlessTable;
}

export function ServerlessOverview({ table, serverless }: Props) {
  const running = useStore(picture).jobs.filter((job) => (job.tableId === table.id || restoredTable(job) === table.name) && isUnderWay(job));
  return (
    <>
      <ErrorNotice subject={t('serverless.wakeError')} error={serverless.error} />
      <ErrorNotice subject={t('upload.error')} error={serverless.uploadError} />
      <dl class="facts">
        <div><dt>{t('type')}</dt><dd>{t('serverless')}</dd></div>
        <div><dt>{t('slots')}</dt><dd>{say.whole(table.slots)}</dd></div>
        <div><dt>{t('operations')}</dt><dd>{say.short(table.operationsPerSecond)}</dd></div>
        <CrossSlotShare table={table} />
        <div><dt>{t('keyCount')}</dt><dd>{say.short(table.keys)}</dd></div>
      </dl>
      {running.length > 0 && <Card>{running.map((job) => <JobLine key={job.id} job={job} />)}</Card>}
      {serverless.url && <Connection url={serverless.url} hint={table.password ? t('connection.hint') : tenantOf(table) ? t('tenant.tableConnectionHint') : t('table.openHint')} />}
      <div class="columns even">
        <Compute table={table} serverless={serverless} />
        <InCluster><Storage serverless={serverless} /></InCluster>
        {serverless.tiering && <TieringCard tiering={serverless.tiering} />}
      </div>
    </>
  );
}

export function Connection({ url, hint }: { url: string; hint: string }) {
  return (
    <Card title={t('connection')} class="stack">
      <Copyable text={url} copied={t('connection.copied')} />
      <p class="hint">{hint}</p>
    </Card>
  );
}

export function Compute({ table, serverless }: Props) {
  const { state, computeNode, computeName, suspendAfter } = serverless;
  const wakes = state === 'suspended' || state === 'suspending';
  const [pending, setPending] = useState<Activation>();
  const [toggle, order] = useOrder(
    () => (wakes ? api.wake(table.name) : api.suspend(table.name)),
    (answer) => setPending(answer.done ? undefined : answer),
  );
  const stillPending = pending?.serverless?.state === state && pending.serverless.epoch === serverless.epoch;
  const button = (
    <For role="operator">
      <Button icon={wakes ? 'play' : 'pause'} busy={order.busy} onClick={() => void toggle()}>{wakes ? t('serverless.wake') : t('serverless.suspend')}</Button>
    </For>
  );
  return (
    <Card title={t('serverless.compute')} aside={button} class="stack">
      <p class="prose">{t(`phase.${state}.text`)}</p>
      <Trouble error={order.error} />
      {stillPending && <p class="notice warning" role="alert">{pending.waiting}</p>}
      <dl class="facts plain">
        <ClusterWide><InCluster><div><dt>{t('node')}</dt><dd>{computeNode === undefined ? '–' : <NodeLink id={computeNode} name={computeName} />}</dd></div></InCluster></ClusterWide>
        <div><dt>{t('suspendAfter')}</dt><dd>{suspendAfter === 'never' ? t('never') : suspendAfter}</dd></div>
      </dl>
    </Card>
  );
}

function Storage({ serverless }: { serverless: ServerlessTable }) {
  return (
    <Card title={t('storage')} class="stack">
      <dl class="facts plain">
        <div><dt>{t('wal.group')}</dt><dd><Link to="/serverless">{t('wal.name', { id: serverless.walGroup })}</Link></dd></div>
        <div><dt>{t('wal.retained')}</dt><dd>{say.bytes(serverless.retainedWalBytes)}</dd></div>
        <div><dt>{t('storage.server')}</dt><dd><NodeLink id={serverless.storageNode} /></dd></div>
        <div><dt>{t('upload.lag')}</dt><dd>{lagText(serverless)}</dd></div>
        <div class="long"><dt>{t('storage.prefix')}</dt><dd><code>{serverless.objectPrefix}</code></dd></div>
      </dl>
    </Card>
  );
}

export function SuspendAfterSetting({ table, serverless }: Props) {
  const [value, setValue] = useState(serverless.suspendAfter);
  const [save, order] = useOrder(() => api.setSuspendAfter(table.name, value, table.etag), () => note(t('suspendAfter.saved')));
  return (
    <Card title={t('serverless')}>
      <form onSubmit={(event) => { event.preventDefault(); void save(); }}>
        <SuspendAfterField value={value} onInput={setValue} />
        <Trouble error={order.error} />
        <footer><Button kind="main" type="submit" busy={order.busy} disabled={value === serverless.suspendAfter || !isSuspendAfter(value)}>{t('save')}</Button></footer>
      </form>
    </Card>
  );
}
