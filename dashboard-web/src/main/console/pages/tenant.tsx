/** One tenant. This is also the start page of the tenant's own accounts. */
import { tables as tablesApi, tenants as api, usage } from '../api/manager';
import type { Tenant } from '../api/tenants';
import { DEFAULT_TENANT } from '../derive/tenants';
import { useAsked } from '../live/asked';
import { KeyringCard } from '../ui/encryption';
import { Answer, Bar, Button, Card, For, Page } from '../ui/parts';
import { go, Link, to } from '../ui/route';
import { useOwnTenant } from '../ui/scope';
import { money, UsagePanel } from '../ui/usage';
import { say, t } from '../words/words';
import { Connection } from './table-serverless';
import { TableRows } from './tables';
import { TenantSettings } from './tenant-settings';
import { TenantBadge } from './tenants';

const VIEWS = ['overview', 'usage', 'settings'] as const;
const REFRESH_MS = 5000;
const MAX_TABLES = 200;

export function TenantPage({ name, view = 'overview' }: { name: string; view?: string }) {
  const asked = useAsked(() => api.one(name), [name], REFRESH_MS);
  if (name === DEFAULT_TENANT) return <Page title={name}><UsagePanel tenant={name} /><KeyringCard tenant={name} /></Page>;
  const content = (tenant: Tenant) => {
    if (view === 'usage') return <UsagePanel tenant={name} />;
    if (view === 'settings') return <TenantSettings tenant={tenant} onChanged={asked.again} />;
    return (
      <>
        <Tables tenant={tenant} />
        {tenant.url && <Connection url={tenant.url} hint={tenant.password ? t('tenant.connectionHint') : t('tenant.noPassword')} />}
        <Month tenant={tenant} />
      </>
    );
  };
  return (
    <Page title={name} beside={asked.value && <TenantBadge tenant={asked.value} />}
      actions={<For role="operator"><Button kind="main" icon="plus" onClick={() => go(to.tenant(name, 'new-table'))}>{t('table.new')}</Button></For>}>
      <nav class="tabs" aria-label={t('tenant')}>
        {VIEWS.map((each) => <Link key={each} to={to.tenant(name, each)} aria-current={each === view ? 'page' : undefined}>{t(each)}</Link>)}
      </nav>
      <Answer asked={asked.error?.status === 404 ? { ...asked, value: undefined } : asked}>{content}</Answer>
    </Page>
  );
}

function Month({ tenant: { name, limits, tables } }: { tenant: Tenant }) {
  const asked = useAsked(() => usage.month(name), [name], REFRESH_MS);
  return (
    <Card title={t('usage.month')} aside={asked.value && <small>{asked.value.month} UTC</small>} class="stack">
      <Answer asked={asked}>{({ total, storedBytes, throttled, baselineRequestUnitsPerSecond, alerts }) => (
        <>
          {alerts.map(({ severity, text }) => <p key={text} class={`notice ${severity}`} role="alert">{text}</p>)}
          {throttled && <p class="hint error">{t('budget.throttled', { rate: baselineRequestUnitsPerSecond })}</p>}
          <div class="gauges">
            <Gauge title={t('measure.requestUnits')} used={total.requestUnits} limit={limits.monthlyRequestUnits} format={say.short} />
            <Gauge title={t('measure.cost')} used={total.cost} limit={(limits.spendLimitCents ?? 0) / 100} format={money} />
            <Gauge title={t('storage')} used={storedBytes} limit={limits.storedBytes} format={say.bytes} />
            <Gauge title={t('tables')} used={tables} limit={limits.tables} format={say.whole} />
          </div>
        </>
      )}</Answer>
    </Card>
  );
}

function Gauge({ title, used, limit, format }: { title: string; used: number; limit?: number; format: (value: number) => string }) {
  const part = limit ? used / limit : 0;
  return (
    <div>
      <small>{title}</small>
      <p><b>{format(used)}</b> <small>/ {limit ? format(limit) : t('limits.none')}</small></p>
      <Bar part={part} tone={part >= 1 ? 'error' : part >= 0.75 ? 'warning' : 'good'} />
    </div>
  );
}

function Tables({ tenant }: { tenant: Tenant }) {
  const prefix = useOwnTenant() ? '' : `${tenant.name}/`;
  const asked = useAsked(() => tablesApi.page({ prefix, limit: MAX_TABLES }), [prefix], REFRESH_MS);
  return (
    <Card title={t('tables')} aside={asked.value?.next && <Link to="/tables">{t('tables.all', { count: tenant.tables })}</Link>}>
      <Answer asked={asked} empty={({ tables }) => tables.length === 0 && t('tables.none')}>{({ tables }) => <TableRows tables={tables} />}</Answer>
    </Card>
  );
}
