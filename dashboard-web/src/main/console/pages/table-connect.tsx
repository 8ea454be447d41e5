/** How to connect an application: tokens, and code to copy. */
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { AccessToken, Endpoint } from '../api/data';
import { data, tables } from '../api/manager';
import type { Table } from '../api/types';
import { snippets } from '../data/snippets';
import { localName, tenantOf } from '../derive/tenants';
import { useAsked } from '../live/asked';
import { Copyable } from '../ui/copyable';
import { Credentials } from '../ui/credentials';
import { Confirm } from '../ui/dialog';
import { useOrder } from '../ui/orders';
import { Answer, Button, Card, For, Select, Switch, Text, Trouble } from '../ui/parts';
import { t } from '../words/words';
import { Connection } from './table-serverless';

export function TableConnect({ table }: { table: Table }): JSX.Element {
  const asked = useAsked(() => data.connection(table.name), [table.name]);
  const tenant = tenantOf(table);
  const [made, setMade] = useState<AccessToken>();
  return (
    <>
      {asked.value && <Connection url={asked.value.url} hint={table.password ? t('connection.hint') : tenant ? t('tenant.tableConnectionHint') : t('table.openHint')} />}
      <For role="operator">
        <Tokens table={table.name} made={made} onMade={setMade}>
          {asked.value?.tokenScope === 'databases' && <p class="notice warning">{t('connect.reachesDatabases', { tenant: tenant ?? '', table: localName(table.name) })}</p>}
          {asked.value?.tokenScope === 'table' && <p class="notice">{t('connect.reachesTable', { table: table.name })}</p>}
        </Tokens>
      </For>
      <Card title={t('connect.code')} class="stack">
        <Answer asked={asked}>{(endpoint) => <Snippets endpoint={made ?? endpoint} token={made?.token} />}</Answer>
      </Card>
    </>
  );
}

function Snippets({ endpoint, token }: { endpoint: Endpoint; token?: string }): JSX.Element {
  const [client, setClient] = useState('redis-cli');
  const all = snippets(endpoint, token);
  return (
    <>
      <Switch label={t('connect.client')} value={client} onChange={setClient} choices={Object.keys(all).map((value) => ({ value, text: value }))} />
      <Copyable text={all[client] ?? ''} />
      {token === undefined && <p class="hint">{t('connect.placeholders')}</p>}
      {endpoint.httpUrl === undefined && <p class="hint">{t('connect.noHttp')}</p>}
    </>
  );
}

function Tokens({ table, made, onMade, children }: { table: string; made?: AccessToken; onMade: (token?: AccessToken) => void; children: ComponentChildren }): JSX.Element {
  const users = useAsked(() => tables.users(table), [table]);
  const [name, setName] = useState('');
  const [access, setAccess] = useState<'write' | 'read'>('write');
  const [revoking, setRevoking] = useState<string>();
  const [create, order] = useOrder(() => data.createToken(table, name, access === 'read'), (token) => {
    onMade(token);
    setName('');
    users.again();
  });
  const revoke = async (user: string): Promise<void> => {
    await tables.deleteUser(table, user);
    if (made?.name === user) onMade(undefined);
    users.again();
  };
  return (
    <Card title={t('connect.tokens')} class="stack">
      <p class="prose">{t('connect.about')}</p>
      {children}
      <form class="key-search" onSubmit={(event) => { event.preventDefault(); void create(); }}>
        <Text label={t('name')} value={name} onInput={setName} placeholder="web" required maxLength={63} />
        <Select label={t('connect.access')} value={access} onChange={setAccess} choices={[{ value: 'write', text: t('connect.readWrite') }, { value: 'read', text: t('connect.readOnly') }]} />
        <Button kind="main" type="submit" busy={order.busy}>{t('connect.create')}</Button>
      </form>
      <Trouble error={order.error} />
      {made && <Credentials login={made} />}
      <Answer asked={users}>{(all) => (
        <ul class="token-list">{all.map((user) => <li key={user.name}><code>{user.name}</code><Button kind="bare" onClick={() => setRevoking(user.name)}>{t('connect.revoke')}</Button></li>)}</ul>
      )}</Answer>
      {revoking !== undefined && (
        <Confirm title={t('connect.revoke')} text={t('connect.revokeText', { name: revoking })} action={t('connect.revoke')} order={() => revoke(revoking)} onClose={() => setRevoking(undefined)} />
      )}
    </Card>
  );
}
