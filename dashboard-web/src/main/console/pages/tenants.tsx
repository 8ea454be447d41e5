/** All tenants. There can be very many, so the manager filters and pages the list. */
import { useState } from 'preact/hooks';
import { access, tenants as api } from '../api/manager';
import type { Databases, LimitName, Tenant } from '../api/tenants';
import { DEFAULT_TENANT, limitText } from '../derive/tenants';
import { useAsked } from '../live/asked';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { Copyable } from '../ui/copyable';
import { DatabasesField } from '../ui/databases';
import { Dialog } from '../ui/dialog';
import { useOrder } from '../ui/orders';
import { Answer, Badge, Button, For, Page, Switch, Text, Trouble } from '../ui/parts';
import { go, Link, to } from '../ui/route';
import { Rows } from '../ui/rows';
import { NewSecret } from '../ui/secret';
import { say, t } from '../words/words';

const PAGE_SIZE = 50;
const REFRESH_MS = 5000;
/** From this feature level on, the manager gives a new tenant shared databases by default. */
const SHARED_DATABASES_LEVEL = 3;
const LISTED_LIMITS: LimitName[] = ['requestUnitsPerSecond', 'storedBytes', 'spendLimitCents'];

export function TenantsPage() {
  const [search, setSearch] = useState('');
  const [cursors, setCursors] = useState<string[]>([]);
  const [creating, setCreating] = useState(false);
  const prefix = search.trim().toLowerCase();
  const after = cursors.at(-1);
  const asked = useAsked(() => api.page({ prefix, after, limit: PAGE_SIZE }), [prefix, after], REFRESH_MS);
  const next = asked.value?.next;
  return (
    <Page title={t('tenants')} beside={
      <input class="search" type="search" placeholder={t('tables.search')} aria-label={t('tables.search')} value={search} spellcheck={false} maxLength={63}
        onInput={(event) => { setSearch(event.currentTarget.value); setCursors([]); }} />
    } actions={<For role="operator"><Button kind="main" icon="plus" onClick={() => setCreating(true)}>{t('tenant.new')}</Button></For>}>
      <Answer asked={asked} empty={({ tenants }) => tenants.length === 0 && (prefix ? t('tenants.noMatch', { prefix }) : t('tenants.none'))}>{({ tenants }) => (
        <Rows label={t('tenants')} items={tenants} keyOf={(tenant) => tenant.id} open={(tenant) => to.tenant(tenant.name)} columns={[
          { title: t('name'), cell: (tenant) => <><Link to={to.tenant(tenant.name)}>{tenant.name}</Link> <TenantBadge tenant={tenant} /></> },
          { title: t('tables'), width: '5rem', right: true, cell: (tenant) => say.whole(tenant.tables) },
          ...LISTED_LIMITS.map((name) => ({ title: t(`limit.${name}`), right: true, wide: true, cell: (tenant: Tenant) => limitText(name, tenant.limits[name]) || '–' })),
          { title: t('about.since'), right: true, cell: (tenant) => say.ago(tenant.createdAt) },
        ]} />
      )}</Answer>
      {(after || next) && (
        <span class="controls">
          <Button disabled={!after} onClick={() => setCursors(cursors.slice(0, -1))}>{t('page.previous')}</Button>
          <Button disabled={!next} onClick={() => next && setCursors([...cursors, next])}>{t('page.next')}</Button>
        </span>
      )}
      <p class="hint"><Link to={to.tenant(DEFAULT_TENANT)}>{t('tenants.default')}</Link></p>
      {creating && <NewTenant onClose={() => setCreating(false)} />}
    </Page>
  );
}

export function TenantBadge({ tenant }: { tenant: Tenant }) {
  return tenant.state === 'deleting' ? <Badge tone="warning">{t('tenant.deleting')}</Badge> : null;
}

/** Returns its password. */
async function createAccount(name: string): Promise<string> {
  const password = Array.from(crypto.getRandomValues(new Uint32Array(4)), (word) => word.toString(36).padStart(7, '0')).join('');
  await access.putAccount(name, 'admin', password, null);
  return password;
}

function NewTenant({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState('');
  const [password, setPassword] = useState('');
  const [source, setSource] = useState<'generated' | 'chosen'>('generated');
  const [generated, setGenerated] = useState<Tenant>();
  const [databases, setDatabases] = useState<Databases>();
  const level = useStore(picture).cluster?.featureLevel ?? SHARED_DATABASES_LEVEL;
  const open = () => go(to.tenant(name));
  const [account, setAccount] = useState('');
  const [accountPassword, setAccountPassword] = useState<string>();
  const [create, order] = useOrder(async () => {
    const tenant = await api.create({ name, databases, ...(source === 'generated' ? { generatePassword: true } : { password: password || undefined }) });
    if (!tenant.generatedPassword && !account) return open();
    // The tenant's password is shown even if its account is refused.
    setGenerated(tenant);
    return account ? setAccountPassword(await createAccount(`${name}/${account}`)) : undefined;
  });
  if (generated) {
    return (
      <Dialog title={t('tenant.new')} onClose={open}>
        <Trouble error={order.error} />
        {accountPassword && <><p class="prose">{t('tenantAccount.made', { account: `${name}/${account}` })}</p><Copyable text={accountPassword} /></>}
        {generated.generatedPassword
          ? <NewSecret text={t('password.once')} secret={generated.generatedPassword} loginToken={generated.generatedToken} onClose={open} />
          : <footer><Button kind="main" onClick={open}>{t('close')}</Button></footer>}
      </Dialog>
    );
  }
  return (
    <Dialog title={t('tenant.new')} onClose={onClose}>
      <form onSubmit={(event) => { event.preventDefault(); void create(); }}>
        <Text label={t('name')} value={name} onInput={setName} required autofocus maxLength={63} hint={t('tenant.nameRule')} />
        <Switch label={t('login.way')} value={source} onChange={setSource}
          choices={[{ value: 'generated', text: t('password.generate') }, { value: 'chosen', text: t('password.choose') }]} />
        {source === 'chosen' && <Text label={t('password')} value={password} onInput={setPassword} type="password" autocomplete="new-password" maxLength={512} hint={t('tenant.passwordHint')} />}
        <For role="admin"><Text label={t('tenantAccount.label')} value={account} onInput={setAccount} placeholder="admin" maxLength={63} hint={t('tenantAccount.hint')} /></For>
        <DatabasesField value={databases ?? (level >= SHARED_DATABASES_LEVEL ? 'shared' : 'separate')} onChange={setDatabases} />
        <Trouble error={order.error} />
        <footer><Button onClick={onClose}>{t('cancel')}</Button><Button kind="main" type="submit" busy={order.busy} disabled={!name}>{t('tenant.create')}</Button></footer>
      </form>
    </Dialog>
  );
}
