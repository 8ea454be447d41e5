/** One node: how it does, what it leads, what was slow there; and how to empty it. */
import { useState } from 'preact/hooks';
import { nodes as api } from '../api/manager';
import type { Node } from '../api/types';
import { slotsByTable } from '../derive/nodes';
import { hasRole } from '../derive/serverless';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { Confirm } from '../ui/dialog';
import { GrafanaLink } from '../ui/grafana';
import { Histories } from '../ui/history';
import { HotKeys, SlowLog } from '../ui/key-lists';
import { Bar, Button, Card, For, Page, Quiet } from '../ui/parts';
import { Planned } from '../ui/plan';
import { useOrder } from '../ui/orders';
import { Link, to } from '../ui/route';
import { Roles } from '../ui/serverless';
import { say, t } from '../words/words';
import { NodeBadge } from './nodes';

type Asking = 'drain' | 'drain-compute' | 'remove' | null;

export function NodePage({ id }: { id: number }) {
  const now = useStore(picture);
  const [asking, setAsking] = useState<Asking>(null);
  const [undrain, state] = useOrder(() => api.undrain(id));
  const node = now.nodes.find((each) => each.id === id);
  if (!node) return <Page title={t('node.name', { id })}>{now.cluster && <Quiet>{t('node.unknown')}</Quiet>}</Page>;
  const close = () => setAsking(null);
  return (
    <Page title={t('node.name', { id })} beside={<><NodeBadge node={node} />{node.name && <code>{node.name}</code>}<Roles roles={node.roles} /></>} actions={<>
      <GrafanaLink node={`${node.host}:${node.adminPort}`} />
      <For role="operator">
        {node.draining
          ? <Button busy={state.busy} onClick={() => void undrain()}>{t('node.undrain')}</Button>
          : <Button onClick={() => setAsking(hasRole(node, 'compute') ? 'drain-compute' : 'drain')}>{t('node.drain')}</Button>}
        {node.state === 'dead' && <For role="admin"><Button kind="danger" onClick={() => setAsking('remove')}>{t('node.remove')}</Button></For>}
      </For>
    </>}>
      <Facts node={node} />
      {!hasRole(node, 'compute') && <Histories about={{ node: id }} kinds={['operations', 'latency', 'memory', 'disk']} />}
      <div class="columns">
        <LedSlots node={node} />
        <Card title={t('hotKeys')}><HotKeys nodes={[id]} /></Card>
      </div>
      <Card title={t('slowLog')}><SlowLog nodes={[id]} /></Card>
      {asking === 'drain-compute' && <Confirm title={t('node.drainOf', { id })} text={t('layout.drainText')} order={() => api.drain(id)} action={t('node.drain')} onClose={close} />}
      {asking === 'drain' && <Planned title={t('node.drainOf', { id })} text={t('node.drainText')} plan={() => api.drainPlan(id)} order={() => api.drain(id)} action={t('node.drain')} onClose={close} />}
      {asking === 'remove' && <Confirm title={t('node.removeOf', { id })} text={t('node.removeText')} action={t('node.remove')} order={() => api.remove(id)} onClose={close} />}
    </Page>
  );
}

function Facts({ node }: { node: Node }) {
  const facts: [string, string | undefined][] = [
    [t('address'), `${node.host}:${node.clientPort}`], [t('zone'), node.zone || t('zone.none')],
    [t('lastWord'), say.duration(node.silentMs / 1000)], [t('startedAt'), node.startedAt && say.ago(node.startedAt)],
    [t('keyCount'), say.short(node.keys)], [t('connections'), say.whole(node.connections)], [t('memory'), say.bytes(node.memoryUsedBytes)],
    [t('disk'), `${say.bytes(node.diskUsedBytes)} (${t('disk.free', { bytes: say.bytes(node.diskFreeBytes) })})`], [t('version'), node.softwareVersion],
  ];
  return (
    <>
      {node.trouble && <p class="notice warning" role="alert">{node.trouble}</p>}
      <dl class="facts">{facts.map(([name, value]) => <div key={name}><dt>{name}</dt><dd>{value ?? '–'}</dd></div>)}</dl>
    </>
  );
}

function LedSlots({ node }: { node: Node }) {
  const { tables } = useStore(picture);
  const led = slotsByTable(tables, node.id);
  return (
    <Card title={t('node.ledSlots')} aside={<small>{t('slots.count', { count: node.slots })}</small>}>
      {led.length === 0 ? <Quiet>{t('node.leadsNothing')}</Quiet> : (
        <ul class="busy">
          {led.slice(0, 12).map(({ table, slots, of }) => (
            <li key={table}><span><Link to={to.table(table)}>{table}</Link></span><Bar part={slots / of} tone="good" /><small>{t('slots.of', { slots, of })}</small></li>
          ))}
        </ul>
      )}
    </Card>
  );
}
