/** One table: its slots as a picture, its numbers, its users and its settings. */
import { useMemo, useState } from 'preact/hooks';
import { cluster, moves, tables as api } from '../api/manager';
import type { Node, Table } from '../api/types';
import { hasRole } from '../derive/serverless';
import { leadersOf, NO_SLOTS, pictureOf, selectionOf, sizeOf, textOf, type Selection, type SlotPicture } from '../derive/slots';
import { tabsOf, viewIn } from '../derive/table-tabs';
import { tenantOf } from '../derive/tenants';
import { useAsked } from '../live/asked';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { CrossSlotShare } from '../ui/cross-slot';
import { GrafanaLink } from '../ui/grafana';
import { Histories } from '../ui/history';
import { isUnderWay, JobLine } from '../ui/job-line';
import { BigKeys, HotKeysOf, SlowLogOf } from '../ui/key-lists';
import { LineageNote } from '../ui/lineage';
import { Answer, Button, Card, For, may, Page, Select, Text } from '../ui/parts';
import { Planned } from '../ui/plan';
import { RaftGroups } from '../ui/raft';
import { Link, to } from '../ui/route';
import { ClusterWide, useOwnTenant, useStandalone } from '../ui/scope';
import { SlotList, Slots } from '../ui/slots';
import { TableTabs } from '../ui/table-tabs';
import { UsagePanel } from '../ui/usage';
import { who } from '../ui/who';
import { say, t } from '../words/words';
import { TableBackups } from './table-backups';
import { TableBranches } from './table-branches';
import { TableCommandLine } from './table-command-line';
import { TableConnect } from './table-connect';
import { TableData } from './table-data';
import { TableRanges } from './table-ranges';
import { TableRestore } from './table-restore';
import { TableScaling } from './table-scaling';
import { ServerlessOverview } from './table-serverless';
import { TableSettings } from './table-settings';
import { OwnTableOverview } from './table-tenant';
import { TableUsers } from './table-users';
import { acksText, TableBadge } from './tables';

const LOOK_MS = 4000;

export function TablePage({ name, view: wanted }: { name: string; view: string }) {
  const known = useStore(picture).tables.find((table) => table.name === name);
  const asked = useAsked(() => api.one(name), [name], LOOK_MS);
  // After a swap, one of the two may still describe the name's previous table. Only the lineage can be absent from the other.
  const table = asked.value && { ...asked.value, ...known, lineage: (known ?? asked.value).lineage };
  const own = useOwnTenant();
  const tabs = tabsOf({
    serverless: Boolean((table ?? known)?.serverless), tenant: own !== undefined, standalone: useStandalone(), seesData: may(useStore(who)?.role ?? 'viewer', 'operator'),
  });
  const view = viewIn(tabs, wanted);
  // The data browser needs no details, so its first page does not wait for them.
  const shown = table ?? (view === 'data' ? known : undefined);
  const tenant = table && !own && tenantOf(table);
  return (
    <Page title={name} beside={table && <TableBadge table={table} />} actions={<GrafanaLink table={name} />}>
      {tenant && <p class="hint">{t('tenant')} <Link to={to.tenant(tenant)}>{tenant}</Link> · {t('database')} {table.database}</p>}
      {table?.lineage && <LineageNote table={table} lineage={table.lineage} />}
      {(table ?? known) && <TableTabs table={name} tabs={tabs} view={view} />}
      {!shown ? <Answer asked={asked}>{() => null}</Answer> : viewOf(shown, view, own)}
    </Page>
  );
}

function viewOf(table: Table, view: string, own?: string) {
  if (view === 'scaling' && table.serverless) return <TableScaling table={table} serverless={table.serverless} />;
  switch (view) {
    case 'load': return <><Histories about={{ table: table.name }} kinds={['operations', 'latency']} /><ClusterWide><Card title={t('hotKeys')}><HotKeysOf table={table.name} /></Card></ClusterWide>
      <For role="operator"><Card title={t('slowLog')}><SlowLogOf table={table.name} /></Card></For><Card title={t('bigKeys')}><BigKeys table={table.name} /></Card></>;
    case 'data': return <For role="operator"><TableData table={table} /></For>;
    case 'cli': return <For role="operator"><TableCommandLine table={table.name} /></For>;
    case 'connect': return <TableConnect table={table} />;
    case 'restore': return <TableRestore table={table} />;
    case 'branches': return <TableBranches table={table} />;
    case 'backups': return <TableBackups table={table} />;
    case 'usage': return <UsagePanel table={table.name} />;
    case 'users': return <TableUsers table={table} />;
    case 'settings': return <TableSettings table={table} />;
    default: return own ? <OwnTableOverview table={table} tenant={own} /> : table.serverless ? <ServerlessOverview table={table} serverless={table.serverless} /> : <SlotsView table={table} />;
  }
}

function SlotsView({ table }: { table: Table }) {
  const session = useStore(who);
  const now = useStore(picture);
  const [selection, setSelection] = useState<Selection>(NO_SLOTS);
  const slots = useAsked(() => api.slots(table.name), [table.name], LOOK_MS);
  const waiting = useAsked(() => cluster.failover().then((answer) => answer.waiting), [], LOOK_MS);
  const hot = useHotSlots(table);
  const asText = JSON.stringify([slots.value, waiting.value, hot]);
  const drawn = useMemo(() => slots.value && pictureOf(slots.value.slots, slots.value.ranges,
    waiting.value?.filter((span) => span.tableId === table.id), hot), [asText]);
  const running = now.jobs.filter((job) => job.tableId === table.id && isUnderWay(job));
  const canMove = session ? may(session.role, 'operator') : false;
  return (
    <>
      <dl class="facts">
        <div><dt>{t('slots')}</dt><dd>{say.whole(table.slots)}</dd></div>
        <div><dt>{t('replicas')}</dt><dd>{table.replicas}</dd></div>
        {table.log && <div><dt>{t('log')}</dt><dd>{table.log}</dd></div>}
        <div><dt>{t('acks')}</dt><dd>{acksText(table.acks)}</dd></div>
        <div><dt>{t('operations')}</dt><dd>{say.short(table.operationsPerSecond)}</dd></div>
        <CrossSlotShare table={table} />
        <div><dt>{t('keyCount')}</dt><dd>{say.short(table.keys)}</dd></div>
        <div><dt>{t('size')}</dt><dd>{say.bytes(table.bytes)}</dd></div>
      </dl>
      {running.length > 0 && <Card>{running.map((job) => <JobLine key={job.id} job={job} />)}</Card>}
      {table.partition === 'range' && <TableRanges table={table.name} />}
      <div class={canMove ? 'with-side' : ''}>
        <Card class="slot-card">
          <Answer asked={slots}>{() => drawn && (
            <><Slots table={table.name} picture={drawn} selection={selection} onSelect={canMove ? setSelection : undefined} /><SlotList picture={drawn} /></>
          )}</Answer>
        </Card>
        <For role="operator">{drawn && <MoveForm table={table} drawn={drawn} nodes={now.nodes} selection={selection} onSelect={setSelection} />}</For>
      </div>
      {table.log === 'raft' && <RaftGroups only={slots.value?.ranges.map((range) => range.group) ?? []} />}
    </>
  );
}

const HOT_MS = 15_000;
/** A mark on every second slot says nothing. */
const HOT_KEYS = 20;

function useHotSlots(table: Table): number[] {
  const asked = useAsked(() => api.hotKeys(table.name), [table.name], HOT_MS);
  return (asked.value ?? []).slice(0, HOT_KEYS).map((key) => key.slot);
}

/** Chooses slots by text as the picture does by mouse, and a node to move them to. */
function MoveForm({ table, drawn, nodes, selection, onSelect }: {
  table: Table; drawn: SlotPicture; nodes: Node[]; selection: Selection; onSelect: (selection: Selection) => void;
}) {
  const [typed, setTyped] = useState<string | null>(null);
  const [target, setTarget] = useState('');
  const [planning, setPlanning] = useState(false);
  const wrong = typed !== null && selectionOf(typed, table.slots) === null;
  const type = (text: string) => {
    setTyped(text);
    const chosen = selectionOf(text, table.slots);
    if (chosen) onSelect(chosen);
  };
  const order = { table: table.name, slots: textOf(selection), to: Number(target) };
  const led = leadersOf(drawn.ranges, selection);
  const targets = nodes.filter((node) => hasRole(node, 'data') && node.state === 'alive' && !node.draining && !node.leaving);
  return (
    <Card title={t('move.title')} class="side">
      <form onSubmit={(event) => { event.preventDefault(); setPlanning(true); }}>
        <Text label={t('slots')} value={typed ?? textOf(selection)} onInput={type} onBlur={() => !wrong && setTyped(null)} placeholder="0-21,40"
          error={wrong ? t('move.wrong', { last: table.slots - 1 }) : undefined} hint={t('move.chosen', { count: sizeOf(selection) })} />
        {led.length > 0 && <p class="hint">{t('move.from')} {led.slice(0, 5).map(({ node, slots }) => `${t('node.name', { id: node })} (${say.whole(slots)})`).join(', ')}{led.length > 5 ? ' …' : ''}</p>}
        <Select label={t('move.to')} value={target} onChange={setTarget} choices={[
          { value: '', text: t('choose') }, ...targets.map((node) => ({ value: String(node.id), text: `${t('node.name', { id: node.id })} – ${t('node.leads', { count: node.slots })}` })),
        ]} />
        <footer>
          {selection.length > 0 && <Button onClick={() => { setTyped(null); onSelect(NO_SLOTS); }}>{t('move.clear')}</Button>}
          <Button kind="main" type="submit" disabled={selection.length === 0 || target === '' || wrong}>{t('move.plan')}</Button>
        </footer>
      </form>
      {planning && <Planned title={t('move.title')} text={t('move.text')} plan={() => moves.plan(order)} order={() => moves.start(order)} action={t('move.start')}
        onClose={() => setPlanning(false)} onStarted={() => onSelect(NO_SLOTS)} />}
    </Card>
  );
}
