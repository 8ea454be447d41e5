/** What there is to know at a glance: whether all is well, what to do if not, and where the load is. */
import type { ComponentChildren } from 'preact';
import type { Alert, SeriesName } from '../api/types';
import { verdictOf } from '../derive/health';
import { seriesOf } from '../derive/series';
import { picture } from '../live/live';
import type { Picture } from '../live/picture';
import { useStore } from '../live/store';
import { Sparkline } from '../ui/chart';
import { GrafanaLink } from '../ui/grafana';
import { Histories, useHistory } from '../ui/history';
import { Icon } from '../ui/icons';
import { isUnderWay, JobLine } from '../ui/job-line';
import { Bar, Button, Card, Dot, For, Page, Quiet } from '../ui/parts';
import { RemedyButton } from '../ui/remedy';
import { go, Link, to } from '../ui/route';
import { InCluster } from '../ui/scope';
import { alertText } from '../words/jobs';
import { say, t } from '../words/words';

const MOST = 6;

export function OverviewPage() {
  const now = useStore(picture);
  const running = now.jobs.filter((job) => isUnderWay(job));
  return (
    <Page title={t('overview')} actions={<><GrafanaLink /><For role="operator"><Button kind="main" icon="plus" onClick={() => go('/tables/new')}>{t('table.new')}</Button></For></>}>
      <Health now={now} />
      <Numbers now={now} />
      <Histories />
      <div class="columns">
        <InCluster><BusyNodes now={now} /></InCluster>
        <BusyTables now={now} />
      </div>
      {running.length > 0 && <Card title={t('jobs.running')}>{running.map((job) => <JobLine key={job.id} job={job} />)}</Card>}
    </Page>
  );
}

function Health({ now }: { now: Picture }) {
  const verdict = verdictOf(now);
  const alerts = now.alerts ?? [];
  return (
    <section class={`health ${verdict.tone}`} aria-label={t('health')}>
      <p class="verdict"><Dot tone={verdict.tone} />{t(verdict.words, verdict.values)}</p>
      {alerts.length > 0 && <ul>{alerts.map((alert) => <AlertLine key={alert.code + alert.node + alert.table} alert={alert} />)}</ul>}
    </section>
  );
}

function AlertLine({ alert }: { alert: Alert }) {
  const { text, hint } = alertText(alert);
  return (
    <li class={alert.severity}>
      <Icon name={alert.severity} />
      <div title={alert.text}><b>{text}</b>{hint && <p>{hint}</p>}</div>
      <RemedyButton alert={alert} />
      <small>{say.ago(alert.since)}</small>
      {alert.node !== undefined && <InCluster><Link to={to.node(alert.node)}>{t('node.name', { id: alert.node })}</Link></InCluster>}
      {alert.node === undefined && alert.table && <Link to={to.table(alert.table)}>{alert.table}</Link>}
    </li>
  );
}

function Numbers({ now }: { now: Picture }) {
  const last = now.samples.at(-1);
  const free = now.cluster?.diskFreeBytes ?? 0;
  const { asked, own, sinceMs } = useHistory({}, '15m');
  const line = (name: SeriesName) => seriesOf(asked.value, own, [name], sinceMs).values[0]!;
  return (
    <dl class="numbers">
      <Figure title={t('operations')} value={say.short(last?.operations)} values={line('operations')} />
      <Figure title={t('latency.p50')} value={say.micros(last?.p50)} values={line('p50')} />
      <Figure title={t('latency.p99')} value={say.micros(last?.p99)} values={line('p99')} />
      <Figure title={t('memory')} value={say.bytes(now.cluster?.memoryUsedBytes ?? last?.memory)} values={line('memory')} />
      {now.cluster?.standalone
        ? <Figure title={t('standalone.free')} value={say.bytes(free)} values={[]} />
        : <Figure title={t('disk')} value={say.bytes(last?.disk)} values={line('disk')} beside={free > 0 && t('disk.free', { bytes: say.bytes(free) })} />}
      <Figure title={t('connections')} value={say.short(last?.connections)} values={line('connections')} />
    </dl>
  );
}

function Figure({ title, value, values, beside }: { title: string; value: string; values: (number | null)[]; beside?: ComponentChildren }) {
  return <div><dt>{title}{beside && <small>{beside}</small>}</dt><dd>{value}</dd><Sparkline values={values} /></div>;
}

interface Line {
  key: number;
  name: ComponentChildren;
  load: number;
  text: string;
}

function BusyNodes({ now }: { now: Picture }) {
  const lines = now.nodes.map((node) => ({
    key: node.id, name: <><Dot tone={node.state === 'alive' ? 'good' : node.state === 'dead' ? 'error' : 'warning'} /><Link to={to.node(node.id)}>{t('node.name', { id: node.id })}</Link></>,
    load: node.operationsPerSecond ?? 0, text: t('perSecond', { count: say.short(node.operationsPerSecond) }),
  }));
  return <Busy title={t('nodes.busy')} all={<Link to="/nodes">{t('nodes.all', { count: now.nodes.length })}</Link>} lines={lines} />;
}

function BusyTables({ now }: { now: Picture }) {
  const measured = now.tables.some((table) => table.operationsPerSecond !== undefined);
  const lines = now.tables.filter((table) => table.state !== 'dropping').map((table) => ({
    key: table.id, name: <Link to={to.table(table.name)}>{table.name}</Link>, load: measured ? table.operationsPerSecond ?? 0 : table.slots,
    text: measured ? t('perSecond', { count: say.short(table.operationsPerSecond) }) : t('slots.count', { count: table.slots }),
  }));
  return <Busy title={measured ? t('tables.busy') : t('tables')} all={<Link to="/tables">{t('tables.all', { count: now.cluster?.tables ?? lines.length })}</Link>} lines={lines} />;
}

function Busy({ title, all, lines }: { title: string; all: ComponentChildren; lines: Line[] }) {
  const shown = [...lines].sort((a, b) => b.load - a.load).slice(0, MOST);
  const most = Math.max(1, ...shown.map((line) => line.load));
  return (
    <Card title={title} aside={all}>
      {shown.length === 0 ? <Quiet>{t('nothing')}</Quiet> : (
        <ul class="busy">{shown.map((line) => <li key={line.key}><span>{line.name}</span><Bar part={line.load / most} tone="good" /><small>{line.text}</small></li>)}</ul>
      )}
    </Card>
  );
}
