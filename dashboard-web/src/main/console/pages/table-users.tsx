/** Users of a table, with the rules that say what they may do. */
import { useState } from 'preact/hooks';
import { tables as api } from '../api/manager';
import type { Table, User } from '../api/types';
import { isSharedDatabase } from '../derive/tenants';
import { useAsked } from '../live/asked';
import { useOwner } from '../live/owner';
import { Confirm, Dialog } from '../ui/dialog';
import { useOrder } from '../ui/orders';
import { Answer, Badge, Button, Card, Field, For, Text, Trouble } from '../ui/parts';
import { Rows } from '../ui/rows';
import { t } from '../words/words';

const NEW: User = { name: '', enabled: true, anyPassword: false, passwords: 0, rules: ['~*', '&*', '+@all'] };

export function TableUsers({ table }: { table: Table }) {
  const owner = useOwner(table);
  const asked = useAsked(() => api.users(table.name), [table.name]);
  const [edited, setEdited] = useState<User | null>(null);
  const [deleted, setDeleted] = useState<User | null>(null);
  return (
    <Card title={t('users')} aside={<For role="operator"><Button icon="plus" onClick={() => setEdited(NEW)}>{t('user.new')}</Button></For>}>
      <p class="hint">{t('users.hint')}</p>
      {owner && isSharedDatabase(table, owner) && <p class="hint">{t('users.shared', { tenant: owner.name })}</p>}
      <Answer asked={asked} empty={(users) => users.length === 0 && t('users.none')}>
        {(users) => (
          <Rows<User> label={t('users')} items={users} keyOf={(user) => user.name} columns={[
            { title: t('name'), by: (user) => user.name, cell: (user) => <><b>{user.name}</b> {!user.enabled && <Badge>{t('user.off')}</Badge>}</> },
            { title: t('rules'), width: 'minmax(0, 3fr)', cell: (user) => <code>{user.rules.join(' ')}</code> },
            { title: t('password'), wide: true, width: '8rem', cell: (user) => (user.anyPassword ? t('user.anyPassword') : t('user.passwords', { count: user.passwords })) },
            { title: '', width: '9.5rem', cell: (user) => (
              <For role="operator"><span class="controls"><Button kind="bare" onClick={() => setEdited(user)}>{t('change')}</Button><Button kind="bare" onClick={() => setDeleted(user)}>{t('delete')}</Button></span></For>
            ) },
          ]} />
        )}
      </Answer>
      {edited && <EditUser table={table.name} user={edited} onClose={() => { setEdited(null); asked.again(); }} />}
      {deleted && <Confirm title={t('user.delete', { name: deleted.name })} text={t('user.deleteText')} action={t('delete')} order={() => api.deleteUser(table.name, deleted.name, deleted.etag)}
        onClose={() => { setDeleted(null); asked.again(); }} />}
    </Card>
  );
}

function EditUser({ table, user, onClose }: { table: string; user: User; onClose: () => void }) {
  const isNew = user.name === '';
  const [name, setName] = useState(user.name);
  const [rules, setRules] = useState(user.rules.join('\n'));
  const [password, setPassword] = useState('');
  const [enabled, setEnabled] = useState(user.enabled);
  const [save, state] = useOrder(() => api.putUser(table, name, {
    rules: wordsOf(rules), enabled, ...(password ? { password } : {}),
  }, isNew ? null : user.etag), onClose);
  return (
    <Dialog title={isNew ? t('user.new') : user.name} onClose={onClose}>
      <form onSubmit={(event) => { event.preventDefault(); void save(); }}>
        {isNew && <Text label={t('name')} value={name} onInput={setName} required maxLength={128} autofocus />}
        <Field label={t('rules')} hint={t('rules.hint')}>
          {(id, describedBy) => <textarea id={id} aria-describedby={describedBy} rows={6} spellcheck={false} value={rules} onInput={(event) => setRules(event.currentTarget.value)} />}
        </Field>
        <Text label={t('password')} value={password} onInput={setPassword} type="password" autocomplete="new-password" maxLength={512} hint={isNew ? t('user.passwordHint') : t('user.passwordStays')} />
        <label class="check"><input type="checkbox" checked={enabled} onChange={(event) => setEnabled(event.currentTarget.checked)} />{t('user.enabled')}</label>
        <Trouble error={state.error} onLook={onClose} />
        <footer><Button onClick={onClose}>{t('cancel')}</Button><Button kind="main" type="submit" busy={state.busy} disabled={!name}>{t('save')}</Button></footer>
      </form>
    </Dialog>
  );
}

/** Blanks end a rule, except within the parentheses of a selector. */
export function wordsOf(text: string): string[] {
  return text.match(/\([^)]*\)|[^\s()]+/g) ?? [];
}
