/** Nodes on a map: by zone, each with how busy and how full it is. */
import { useState } from 'preact/hooks';
import { cluster } from '../api/manager';
import type { Node } from '../api/types';
import { colourOf } from '../derive/colours';
import { loadOf, toneOfNode, zonesOf } from '../derive/nodes';
import { hasRole } from '../derive/serverless';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { Badge, Bar, Button, Dot, For, Page, Quiet, Switch } from '../ui/parts';
import { Planned } from '../ui/plan';
import { RaftGroups } from '../ui/raft';
import { Link, to } from '../ui/route';
import { Rows } from '../ui/rows';
import { Roles } from '../ui/serverless';
import { dark } from '../ui/theme';
import { say, t } from '../words/words';

type View = 'map' | 'list';

/** Of more nodes only the load is on the map. */
const MOST_WHOLE_TILES = 24;

export function NodesPage() {
  const { nodes } = useStore(picture);
  const [view, setView] = useState<View>('map');
  const [balancing, setBalancing] = useState(false);
  const most = Math.max(1, ...nodes.map((node) => node.operationsPerSecond ?? 0));
  return (
    <Page title={t('nodes')} beside={<Switch label={t('view')} value={view} onChange={setView} choices={[{ value: 'map', text: t('view.map') }, { value: 'list', text: t('view.list') }]} />}
      actions={<For role="operator"><Button onClick={() => setBalancing(true)}>{t('rebalance')}</Button></For>}>
      {nodes.length === 0 && <Quiet>{t('health.noNodes')}</Quiet>}
      {view === 'list' ? <NodeRows nodes={nodes} /> : (
        <div class="zones">
          {zonesOf(nodes).map((zone) => (
            <section key={zone.name} class="zone" aria-label={zone.name || t('zone.none')}>
              <header><h2>{zone.name || t('zone.none')}</h2><small>{t('nodes.count', { count: zone.nodes.length })} · {t('perSecond', { count: say.short(zone.operations) })}</small></header>
              <div class={nodes.length > MOST_WHOLE_TILES ? 'tiles dense' : 'tiles'}>{zone.nodes.map((node) => <Tile key={node.id} node={node} most={most} />)}</div>
            </section>
          ))}
        </div>
      )}
      {balancing && <Planned title={t('rebalance')} text={t('rebalance.text')} plan={cluster.rebalancePlan} order={cluster.rebalance} action={t('rebalance')} onClose={() => setBalancing(false)} />}
      <RaftGroups />
    </Page>
  );
}

function Tile({ node, most }: { node: Node; most: number }) {
  const isDark = useStore(dark);
  const load = loadOf(node, most);
  return (
    <Link to={to.node(node.id)} class={`tile ${node.state}`}>
      <header>
        <i class="chip" style={{ background: colourOf(node.id, { dark: isDark }) }} />
        <b>{t('node.name', { id: node.id })}</b>
        <NodeBadge node={node} />
      </header>
      <small class="address">{node.host}:{node.clientPort}{node.name && ` · ${node.name}`}</small>
      <Roles roles={node.roles} />
      <dl>
        <div><dt>{t('load')}</dt><dd><Bar part={load.operations} tone="good" /></dd><dd>{say.short(node.operationsPerSecond)}</dd></div>
        <div class="memory"><dt>{t('memory')}</dt><dd><Bar part={load.memory} /></dd><dd>{say.bytes(node.memoryUsedBytes)}</dd></div>
        <div><dt>{t('disk')}</dt><dd><Bar part={load.disk} tone={load.disk > 0.85 ? 'error' : load.disk > 0.7 ? 'warning' : 'quiet'} /></dd><dd>{say.percent(load.disk)}</dd></div>
      </dl>
      <footer>{dutyOf(node)}</footer>
    </Link>
  );
}

function dutyOf(node: Node): string {
  if (hasRole(node, 'compute')) return node.table ? t('pool.serves', { table: node.table }) : t('pool.member');
  return hasRole(node, 'data') ? t('node.leads', { count: node.slots }) : t('node.clients', { count: node.connections ?? 0 });
}

export function NodeBadge({ node }: { node: Node }) {
  if (node.draining) return <Badge tone="warning">{t('node.draining')}</Badge>;
  if (node.leaving) return <Badge tone="warning">{t('node.leaving')}</Badge>;
  if (node.state === 'alive') return <span title={t('node.alive')}><Dot tone="good" /><span class="unseen">{t('node.alive')}</span></span>;
  return <Badge tone={toneOfNode(node)}>{t(`node.${node.state}`)}</Badge>;
}

function NodeRows({ nodes }: { nodes: Node[] }) {
  return (
    <Rows label={t('nodes')} items={nodes} keyOf={(node) => node.id} open={(node) => to.node(node.id)} columns={[
      { title: t('node'), width: '7rem', by: (node) => node.id, cell: (node) => <Link to={to.node(node.id)}>{t('node.name', { id: node.id })}</Link> },
      { title: t('state'), width: '6rem', by: (node) => node.state, cell: (node) => <NodeBadge node={node} /> },
      { title: t('node.roles'), width: 'minmax(0, 2fr)', wide: true, cell: (node) => <Roles roles={node.roles} /> },
      { title: t('zone'), wide: true, by: (node) => node.zone, cell: (node) => node.zone || '–' },
      { title: t('address'), width: 'minmax(0, 1.6fr)', wide: true, cell: (node) => `${node.host}:${node.clientPort}` },
      { title: t('slots'), right: true, width: '5rem', by: (node) => node.slots, cell: (node) => say.whole(node.slots) },
      { title: t('operations'), right: true, width: '8rem', by: (node) => node.operationsPerSecond ?? 0, cell: (node) => say.short(node.operationsPerSecond) },
      { title: 'p99', right: true, wide: true, width: '6rem', by: (node) => node.latencyP99Us ?? 0, cell: (node) => say.micros(node.latencyP99Us) },
      { title: t('disk'), right: true, wide: true, width: '7rem', by: (node) => node.diskUsedBytes ?? 0, cell: (node) => say.bytes(node.diskUsedBytes) },
    ]} />
  );
}
