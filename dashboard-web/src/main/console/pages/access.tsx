/** Who may come to the manager, and what was done with that. */
import { useState } from 'preact/hooks';
import { access } from '../api/manager';
import type { Account, AuditEntry, Role, Token } from '../api/types';
import { useAsked } from '../live/asked';
import { useStore } from '../live/store';
import { Confirm, Dialog } from '../ui/dialog';
import { useOrder } from '../ui/orders';
import { Answer, Badge, Button, Card, may, Page, Quiet, Select, Text, Trouble } from '../ui/parts';
import { Rows } from '../ui/rows';
import { ClusterWide, useOwnTenant } from '../ui/scope';
import { NewSecret } from '../ui/secret';
import { who } from '../ui/who';
import { say, t } from '../words/words';

const ROLES: Role[] = ['viewer', 'operator', 'admin'];

export function AccessPage() {
  const session = useStore(who);
  if (!session || !may(session.role, 'admin')) return <Page title={t('access')}><Quiet icon="info">{t('access.onlyAdmins')}</Quiet></Page>;
  return <Page title={t('access')}><div class="columns"><Accounts /><Tokens /></div><ClusterWide><Audit /></ClusterWide></Page>;
}

function RoleField({ role, onChange }: { role: Role; onChange: (role: Role) => void }) {
  const own = useOwnTenant();
  return <Select label={t('role')} value={role} onChange={onChange} hint={own && role !== 'viewer' ? t(`role.${role}.tenantHint`) : t(`role.${role}.hint`)} choices={ROLES.map((value) => ({ value, text: t(`role.${value}`) }))} />;
}

function Accounts() {
  const asked = useAsked(access.accounts, []);
  const [edited, setEdited] = useState<Account | null>(null);
  const [deleted, setDeleted] = useState<Account | null>(null);
  return (
    <Card title={t('accounts')} aside={<Button icon="plus" onClick={() => setEdited({ name: '', role: 'viewer' })}>{t('account.new')}</Button>}>
      <Answer asked={asked} empty={(accounts) => accounts.length === 0 && t('accounts.none')}>
        {(accounts) => (
          <Rows<Account> label={t('accounts')} items={accounts} keyOf={(account) => account.name} columns={[
            { title: t('name'), by: (account) => account.name, cell: (account) => <b>{account.name}</b> },
            { title: t('role'), width: '7rem', cell: (account) => <Badge>{t(`role.${account.role}`)}</Badge> },
            { title: '', width: '9.5rem', cell: (account) => (
              <span class="controls"><Button kind="bare" onClick={() => setEdited(account)}>{t('change')}</Button><Button kind="bare" onClick={() => setDeleted(account)}>{t('delete')}</Button></span>
            ) },
          ]} />
        )}
      </Answer>
      {edited && <EditAccount account={edited} onClose={() => { setEdited(null); asked.again(); }} />}
      {deleted && <Confirm title={t('account.delete', { name: deleted.name })} text={t('account.deleteText')} action={t('delete')} order={() => access.deleteAccount(deleted.name, deleted.etag)}
        onClose={() => { setDeleted(null); asked.again(); }} />}
    </Card>
  );
}

function EditAccount({ account, onClose }: { account: Account; onClose: () => void }) {
  const own = useOwnTenant();
  const isNew = account.name === '';
  const [name, setName] = useState(account.name);
  const [role, setRole] = useState(account.role);
  const [password, setPassword] = useState('');
  const [save, state] = useOrder(() => access.putAccount(name, role, password || undefined, isNew ? null : account.etag), onClose);
  return (
    <Dialog title={isNew ? t('account.new') : account.name} onClose={onClose}>
      <form onSubmit={(event) => { event.preventDefault(); void save(); }}>
        {isNew && <Text label={t('name')} value={name} onInput={setName} required autofocus hint={own ? t('access.loginAs', { name: `${own}/${name || '…'}` }) : t('access.scopeHint')} />}
        <RoleField role={role} onChange={setRole} />
        <Text label={t('password')} value={password} onInput={setPassword} type="password" autocomplete="new-password" required={isNew} hint={isNew ? t('account.passwordHint') : t('account.passwordStays')} />
        <Trouble error={state.error} onLook={onClose} />
        <footer><Button onClick={onClose}>{t('cancel')}</Button><Button kind="main" type="submit" busy={state.busy} disabled={!name}>{t('save')}</Button></footer>
      </form>
    </Dialog>
  );
}

function Tokens() {
  const asked = useAsked(access.tokens, []);
  const [making, setMaking] = useState(false);
  const [revoked, setRevoked] = useState<Token | null>(null);
  return (
    <Card title={t('tokens')} aside={<Button icon="plus" onClick={() => setMaking(true)}>{t('token.new')}</Button>}>
      <Answer asked={asked} empty={(tokens) => tokens.length === 0 && t('nothing')}>
        {(tokens) => (
          <Rows<Token> label={t('tokens')} items={tokens} keyOf={(token) => token.id} columns={[
            { title: t('name'), by: (token) => token.name, cell: (token) => <b>{token.name}</b> },
            { title: t('role'), width: '7rem', cell: (token) => <Badge>{t(`role.${token.role}`)}</Badge> },
            { title: t('expires'), wide: true, width: '8rem', cell: (token) => (token.expired ? <Badge tone="error">{t('token.expired')}</Badge> : token.expiresAt ? say.ago(token.expiresAt) : t('never')) },
            { title: '', width: '5.5rem', cell: (token) => <Button kind="bare" onClick={() => setRevoked(token)}>{t('token.revoke')}</Button> },
          ]} />
        )}
      </Answer>
      {making && <MakeToken onClose={() => { setMaking(false); asked.again(); }} />}
      {revoked && <Confirm title={t('token.revokeOf', { name: revoked.name })} text={t('token.revokeText')} action={t('token.revoke')} order={() => access.revokeToken(revoked.id)}
        onClose={() => { setRevoked(null); asked.again(); }} />}
    </Card>
  );
}

function MakeToken({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState('');
  const [role, setRole] = useState<Role>('viewer');
  const [days, setDays] = useState('90');
  const [made, setMade] = useState<string | null>(null);
  const [make, state] = useOrder(() => access.makeToken(name, role, days ? Number(days) : undefined), (token) => setMade(token.token ?? ''));
  return (
    <Dialog title={t('token.new')} onClose={onClose}>
      {made !== null ? (
        <NewSecret text={t('token.once')} secret={made} onClose={onClose} />
      ) : (
        <form onSubmit={(event) => { event.preventDefault(); void make(); }}>
          <Text label={t('name')} value={name} onInput={setName} required autofocus hint={<>{t('token.nameHint')} <ClusterWide>{t('access.scopeHint')}</ClusterWide></>} />
          <RoleField role={role} onChange={setRole} />
          <Text label={t('token.days')} value={days} onInput={setDays} type="number" min={1} max={3650} hint={t('token.daysHint')} />
          <Trouble error={state.error} />
          <footer><Button onClick={onClose}>{t('cancel')}</Button><Button kind="main" type="submit" busy={state.busy} disabled={!name}>{t('token.make')}</Button></footer>
        </form>
      )}
    </Dialog>
  );
}

function Audit() {
  const [account, setAccount] = useState('');
  const asked = useAsked(() => access.audit({ account: account || undefined }), [account]);
  const [older, setOlder] = useState<AuditEntry[]>([]);
  const [next, setNext] = useState<number | null | undefined>(undefined);
  const before = next === undefined ? asked.value?.next : next ?? undefined;
  const more = async () => {
    const page = await access.audit({ account: account || undefined, before });
    setOlder((known) => [...known, ...page.entries]);
    setNext(page.next ?? null);
  };
  const filter = (name: string) => {
    setAccount(name);
    setOlder([]);
    setNext(undefined);
  };
  return (
    <Card title={t('audit')} aside={<input class="search" type="search" value={account} placeholder={t('audit.by')} aria-label={t('audit.by')} onInput={(event) => filter(event.currentTarget.value)} />}>
      <Answer asked={asked} empty={(page) => page.entries.length === 0 && t('audit.none')}>
        {(page) => (
          <Rows<AuditEntry> label={t('audit')} items={[...page.entries, ...older]} keyOf={(entry) => entry.id} columns={[
            { title: t('when'), width: '9.5rem', cell: (entry) => <span class="when">{say.clock(entry.at)}</span> },
            { title: t('by'), width: '7rem', cell: (entry) => <span title={entry.from}>{entry.by}</span> },
            { title: t('action'), cell: (entry) => entry.action },
            { title: t('subject'), cell: (entry) => entry.subject },
            { title: t('audit.change'), wide: true, width: 'minmax(0, 2fr)', cell: (entry) => <code>{changeOf(entry)}</code> },
            { title: t('outcome'), wide: true, width: '8rem', cell: (entry) => entry.outcome },
          ]} />
        )}
      </Answer>
      {before !== undefined && <Button onClick={() => void more()}>{t('older')}</Button>}
    </Card>
  );
}

function changeOf({ before, after }: AuditEntry): string {
  const text = (value: unknown) => (value === null || value === undefined ? '' : typeof value === 'string' ? value : JSON.stringify(value));
  return [text(before), text(after)].filter(Boolean).join(' → ') || '–';
}
