/** The frame around all pages, and which page a path means. */
import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { session } from './api/manager';
import { heardAtMs, line, type Line } from './live/live';
import { useStore } from './live/store';
import { AccessPage } from './pages/access';
import { BackupsPage } from './pages/backups';
import { JobPage, JobsPage } from './pages/jobs';
import { KeysPage } from './pages/keys';
import { LoginPage } from './pages/login';
import { NodePage } from './pages/node';
import { NodesPage } from './pages/nodes';
import { OverviewPage } from './pages/overview';
import { RegionsPage } from './pages/regions';
import { RevisionsPage } from './pages/revisions';
import { ServerlessPage } from './pages/serverless';
import { SettingsPage } from './pages/settings';
import { StoragePage } from './pages/storage';
import { NewTablePage } from './pages/table-new';
import { TablePage } from './pages/table';
import { TablesPage } from './pages/tables';
import { TenantPage } from './pages/tenant';
import { TenantsPage } from './pages/tenants';
import { TimelinePage } from './pages/timeline';
import { useNow } from './ui/clock';
import { Fence } from './ui/fence';
import { Icon, type IconName } from './ui/icons';
import { note, Notes } from './ui/orders';
import { Button, Page, Quiet } from './ui/parts';
import { Link, usePlace } from './ui/route';
import { useOwnTenant, useStandalone } from './ui/scope';
import { dark, paint } from './ui/theme';
import { UsagePanel } from './ui/usage';
import { forget, who } from './ui/who';
import { language, say, speak, t, type Key } from './words/words';

const PLACES: { path: string; icon: IconName; title: Key }[] = [
  { path: '', icon: 'overview', title: 'overview' },
  { path: 'nodes', icon: 'nodes', title: 'nodes' },
  { path: 'tables', icon: 'tables', title: 'tables' },
  { path: 'serverless', icon: 'serverless', title: 'serverless' },
  { path: 'revisions', icon: 'revisions', title: 'revisions' },
  { path: 'regions', icon: 'regions', title: 'regions' },
  { path: 'tenants', icon: 'tenants', title: 'tenants' },
  { path: 'usage', icon: 'usage', title: 'usage' },
  { path: 'storage', icon: 'nodes', title: 'storage' },
  { path: 'backups', icon: 'backups', title: 'backups' },
  { path: 'jobs', icon: 'jobs', title: 'jobs' },
  { path: 'timeline', icon: 'timeline', title: 'timeline' },
  { path: 'keys', icon: 'keys', title: 'keys' },
  { path: 'access', icon: 'access', title: 'access' },
  { path: 'settings', icon: 'settings', title: 'settings' },
];

const TENANT_PLACES = new Set(['', 'tables', 'usage', 'backups', 'jobs', 'access', 'settings']);
const CLUSTER_PLACES = new Set(['nodes', 'serverless', 'revisions']);

function applies(path: string, tenant: string | undefined, standalone: boolean): boolean {
  if (tenant) return TENANT_PLACES.has(path);
  return standalone ? !CLUSTER_PLACES.has(path) : path !== 'storage';
}

export function App() {
  const known = useStore(who);
  const spoken = useStore(language);
  return (
    <div key={spoken} class="app">
      {known === undefined ? <Opening /> : known === null ? <LoginPage /> : <Frame />}
      <Notes />
    </div>
  );
}

function Opening() {
  return useStore(line) === 'lost' ? <div class="opening"><Quiet icon="warning">{t('line.noAnswer')}</Quiet></div> : null;
}

function Frame() {
  const [first = '', ...rest] = usePlace();
  const tenant = useOwnTenant();
  const standalone = useStandalone();
  // Until the first answer, empty lists would look like an empty cluster.
  const isLoading = useStore(heardAtMs) === 0;
  const places = PLACES.filter((each) => applies(each.path, tenant, standalone));
  const ownPage = tenant !== undefined && first === 'tenants' && rest[0] === tenant;
  const place = places.find((each) => each.path === (ownPage ? '' : first));
  useEffect(() => {
    document.title = place ? `${rest[0] && rest[0] !== 'new' ? `${rest[0]} – ` : ''}${t(place.title)} – Pika` : 'Pika';
  }, [first, rest[0]]);
  return (
    <>
      <a class="skip" href="#page">{t('skip')}</a>
      <nav class="rail" aria-label={t('pages')}>
        <Link to="/" class="brand" aria-label="Pika"><img src="/icon.svg" alt="" width="26" height="26" /><b>Pika</b></Link>
        <ul>
          {places.filter((each) => !standalone || each.path !== 'regions').map((each) => (
            <li key={each.path}>
              <Link to={`/${each.path}`} aria-current={each === place ? 'page' : undefined}><Icon name={each.icon} /><span>{t(each.title)}</span></Link>
            </li>
          ))}
        </ul>
        <Person />
      </nav>
      <div class="stage">
        <LineState />
        {!isLoading && <Fence key={`${first}/${rest.join('/')}`}>{pageOf(place && first, rest, tenant)}</Fence>}
      </div>
    </>
  );
}

function pageOf(first: string | undefined, rest: string[], tenant?: string): ComponentChildren {
  const [name, view] = rest;
  switch (first) {
    case '': return tenant ? <TenantPage name={tenant} /> : <OverviewPage />;
    case 'nodes': return name ? <NodePage key={name} id={Number(name)} /> : <NodesPage />;
    case 'tables': return !name ? <TablesPage /> : name === 'new' && !view ? <NewTablePage /> : <TablePage key={name} name={name} view={view ?? 'home'} />;
    case 'serverless': return name === 'new' ? <NewTablePage initialKind="serverless" /> : <ServerlessPage />;
    case 'storage': return <StoragePage />;
    case 'revisions': return <RevisionsPage />;
    case 'regions': return <RegionsPage />;
    case 'tenants': return !name ? <TenantsPage /> : view === 'new-table' ? <NewTablePage initialKind="serverless" tenant={name} /> : <TenantPage name={name} view={view} />;
    case 'usage': return <Page title={t('usage')}><UsagePanel tenant={tenant} /></Page>;
    case 'backups': return <BackupsPage />;
    case 'jobs': return name ? <JobPage key={name} id={Number(name)} /> : <JobsPage />;
    case 'timeline': return <TimelinePage />;
    case 'keys': return <KeysPage />;
    case 'access': return <AccessPage />;
    case 'settings': return <SettingsPage />;
    default: return <Page title={t('lost.title')}><Quiet>{t('lost.text')} <Link to="/">{t('overview')}</Link></Quiet></Page>;
  }
}

function Person() {
  const session_ = useStore(who);
  const isDark = useStore(dark);
  const leave = () => void session.end().catch(() => {}).finally(forget);
  return (
    <div class="person">
      <p><b>{session_?.account ?? session_?.token}</b><small>{session_ && t(`role.${session_.role}`)}</small></p>
      <Button kind="bare" icon={isDark ? 'sun' : 'moon'} title={isDark ? t('theme.light') : t('theme.dark')} aria-label={isDark ? t('theme.light') : t('theme.dark')}
        onClick={() => paint(isDark ? 'light' : 'dark')} />
      <Button kind="bare" lang={language.value === 'en' ? 'zh' : 'en'} aria-label={language.value === 'en' ? '中文' : 'English'}
        onClick={() => speak(language.value === 'en' ? 'zh' : 'en')}>{language.value === 'en' ? '中' : 'En'}</Button>
      <Button kind="bare" icon="leave" title={t('logout')} aria-label={t('logout')} onClick={leave} />
    </div>
  );
}

/** Says so when what is on the page may be old, and once when it is true again. */
function LineState() {
  const state = useStore(line);
  const heard = useStore(heardAtMs);
  const now = useNow(1000);
  const before = useRef<Line>(state);
  useEffect(() => {
    if (before.current === 'lost' && (state === 'live' || state === 'polling')) note(t('line.back'));
    if (state !== 'connecting') before.current = state;
  }, [state]);
  if (state === 'elsewhere') {
    return <div class="line-state" role="alert"><Icon name="info" />{t('line.elsewhere')}<Button onClick={() => location.reload()}>{t('line.goThere')}</Button></div>;
  }
  if (heard === 0) return <div class="opening" role="status"><Quiet>{t('line.loading')}</Quiet></div>;
  if (state !== 'lost') return null;
  return <div class="line-state" role="alert"><Icon name="warning" />{t('line.lost', { time: say.duration((now - heard) / 1000) })}</div>;
}
