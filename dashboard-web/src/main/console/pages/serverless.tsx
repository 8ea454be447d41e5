/** The services behind serverless tables: compute pool, gateways, WAL groups and storage servers. */
import { serverless as api } from '../api/manager';
import type { ComputeState, Gateway, Pool, Server, ServerlessStatus, StorageServer, WalGroup } from '../api/serverless';
import type { Tone } from '../derive/health';
import { totalLag } from '../derive/serverless';
import { useAsked } from '../live/asked';
import { Answer, Badge, Button, Card, For, Page, Quiet } from '../ui/parts';
import { AcceptObjectStore, RecoverWalGroup } from '../ui/recovery';
import { go, Link, to } from '../ui/route';
import { Rows } from '../ui/rows';
import { ErrorNotice, lagText, NodeLink } from '../ui/serverless';
import { TieringCard } from '../ui/tiering';
import { UpgradeCard } from '../ui/upgrade';
import { say, t } from '../words/words';

const REFRESH_MS = 2000;

const TONES: Record<ComputeState | WalGroup['state'] | Server['state'], Tone> = {
  idle: 'quiet', starting: 'quiet', assigned: 'good', silent: 'warning',
  healthy: 'good', degraded: 'warning', unavailable: 'error',
  alive: 'good', suspect: 'warning', dead: 'error',
};

export function ServerlessPage() {
  const asked = useAsked(api.status, [], REFRESH_MS);
  const create = <For role="operator"><Button kind="main" icon="plus" onClick={() => go('/serverless/new')}>{t('serverless.new')}</Button></For>;
  return (
    <Page title={t('serverless')} actions={asked.value && isDeployed(asked.value) && create}>
      <Answer asked={asked}>{(status) => (isDeployed(status) ? <Services status={status} /> : <Setup />)}</Answer>
    </Page>
  );
}

function isDeployed({ pool, walGroups, storage }: ServerlessStatus): boolean {
  return pool.nodes.length + walGroups.length + storage.length > 0;
}

function Setup() {
  return (
    <div class="columns">
      <Card title={t('serverless.setup')} class="stack">
        <p class="prose">{t('serverless.about')}</p>
        <p class="prose">{t('serverless.setupText')}</p>
        <code class="secret">./pika up --serverless</code>
      </Card>
      <UpgradeCard />
    </div>
  );
}

function Services({ status }: { status: ServerlessStatus }) {
  const { tables, pool, walGroups, storage, gateways } = status;
  const totals = [
    [t('serverless.activeTables'), say.whole(tables.active + tables.suspending)],
    [t('serverless.wakingTables'), say.whole(tables.waking)],
    [t('serverless.suspendedTables'), say.whole(tables.suspended)],
    [t('pool.idle'), `${say.whole(pool.idle)} / ${say.whole(pool.target)}`],
    [t('wal.retained'), say.bytes(walGroups.reduce((sum, group) => sum + group.retainedBytes, 0))],
    [t('upload.lag'), say.duration(totalLag(storage).uploadLagMs / 1000)],
  ];
  return (
    <>
      <dl class="numbers totals">{totals.map(([title, value]) => <div key={title}><dt>{title}</dt><dd>{value}</dd></div>)}</dl>
      {status.tiering && <TieringCard tiering={status.tiering} />}
      <div class="columns even"><PoolCard pool={pool} /><GatewaysCard gateways={gateways} /></div>
      <WalCard groups={walGroups} />
      <StorageCard servers={storage} />
    </>
  );
}

function PoolCard({ pool }: { pool: Pool }) {
  return (
    <Card title={t('pool')} aside={<small>{t('pool.size', { count: pool.nodes.length, max: pool.max })}</small>} class="stack">
      <ErrorNotice subject={t('pool')} error={pool.error} />
      {pool.nodes.length === 0 ? <Quiet icon="warning">{t('pool.none')}</Quiet> : (
        <Rows label={t('pool')} items={pool.nodes} keyOf={(node) => node.id} atOnce={8} columns={[
          { title: t('node'), cell: nodeCell },
          { title: t('state'), cell: (node) => <Badge tone={TONES[node.state]}>{t(`compute.${node.state}`)}</Badge> },
          { title: t('revision'), wide: true, cell: (node) => node.revision ?? '–' },
          { title: t('table'), cell: ({ table, tables = [], tenants = 0, maxTenants }) => (table
            ? <><Link to={to.table(table)}>{table}</Link> {tables.length > 1 && <small title={tables.join(', ')}>+{tables.length - 1}</small>}</>
            : maxTenants === undefined ? '–' : t('pool.shared', { count: tenants, max: maxTenants })) },
        ]} />
      )}
    </Card>
  );
}

function GatewaysCard({ gateways }: { gateways: Gateway[] }) {
  return (
    <Card title={t('gateways')}>
      {gateways.length === 0 ? <Quiet>{t('gateways.none')}</Quiet> : (
        <Rows label={t('gateways')} items={gateways} keyOf={(node) => node.id} columns={[
          { title: t('node'), cell: nodeCell },
          { title: t('state'), width: '4.5rem', cell: stateCell },
          { title: t('address'), width: 'minmax(0, 1.5fr)', cell: (node) => `${node.host}:${node.clientPort}` },
          { title: t('clients'), width: '4rem', right: true, wide: true, cell: (node) => say.whole(node.connections) },
        ]} />
      )}
    </Card>
  );
}

function WalCard({ groups }: { groups: WalGroup[] }) {
  return (
    <Card title={t('wal.groups')} class="stack">
      {groups.map(({ id, error }) => <ErrorNotice key={id} subject={t('wal.name', { id })} error={error} />)}
      {groups.filter(({ state }) => state === 'unavailable').map(({ id }) => <RecoverWalGroup key={id} id={id} />)}
      {groups.length === 0 ? <Quiet icon="warning">{t('wal.none')}</Quiet> : (
        <Rows label={t('wal.groups')} items={groups} keyOf={(group) => group.id} columns={[
          { title: t('wal.group'), cell: ({ id }) => t('wal.name', { id }) },
          { title: t('state'), cell: (group) => <Badge tone={TONES[group.state]}>{t(`walState.${group.state}`)}</Badge> },
          { title: t('wal.members'), width: 'minmax(0, 3fr)', wide: true, cell: membersCell },
          { title: t('tables'), width: '5rem', right: true, wide: true, cell: (group) => say.whole(group.tables) },
          { title: t('wal.retained'), width: '8rem', right: true, cell: (group) => say.bytes(group.retainedBytes) },
        ]} />
      )}
    </Card>
  );
}

function StorageCard({ servers }: { servers: StorageServer[] }) {
  return (
    <Card title={t('storage.servers')} class="stack">
      {servers.map(({ id, name, error }) => <ErrorNotice key={id} subject={name || t('node.name', { id })} error={error} />)}
      {servers.some(({ error }) => error.includes('object-store accept')) && <AcceptObjectStore />}
      {servers.length === 0 ? <Quiet icon="warning">{t('storage.none')}</Quiet> : (
        <Rows label={t('storage.servers')} items={servers} keyOf={(server) => server.id} columns={[
          { title: t('node'), cell: nodeCell },
          { title: t('state'), cell: stateCell },
          { title: t('storage.objectStore'), width: 'minmax(0, 3fr)', wide: true, cell: ({ objectStore }) => <code title={objectStore}>{objectStore}</code> },
          { title: t('tables'), width: '5rem', right: true, wide: true, cell: (server) => say.whole(server.tables) },
          { title: t('tiering.cached'), width: '5rem', right: true, wide: true, cell: (server) => say.bytes(server.tiering?.hotBytes) },
          { title: t('upload.lag'), width: '8rem', right: true, cell: (server) => (server.state === 'alive' ? lagText(server) : '–') },
        ]} />
      )}
    </Card>
  );
}

function nodeCell({ id, name }: { id: number; name: string }) {
  return <NodeLink id={id} name={name} />;
}

function stateCell({ state }: Server) {
  return <Badge tone={TONES[state]}>{t(`node.${state}`)}</Badge>;
}

function membersCell({ members, leader }: WalGroup) {
  return <span class="members">{members.map((id) => <span key={id}><NodeLink id={id} /> {id === leader && <Badge>{t('wal.leader')}</Badge>}</span>)}</span>;
}
