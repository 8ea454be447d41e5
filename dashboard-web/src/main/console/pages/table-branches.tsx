/** A serverless table's restore window, branch tree, retention and TTL. */
import { useState } from 'preact/hooks';
import type { TestBranch } from '../api/data';
import { branches as api } from '../api/manager';
import type { Branch, Lineage } from '../api/restore';
import type { Table } from '../api/types';
import { readTime, requestTime } from '../derive/times';
import { useAsked } from '../live/asked';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { Credentials } from '../ui/credentials';
import { note, useOrder } from '../ui/orders';
import { Answer, Badge, Button, Card, For, Text, Trouble } from '../ui/parts';
import { TimeField, WindowChart } from '../ui/point-in-time';
import { NewNameField, NewPasswordField, RelatedJobs, RetentionField, TtlField } from '../ui/restore';
import { Link, to } from '../ui/route';
import { say, t } from '../words/words';

const REFRESH_MS = 10_000;

export function TableBranches({ table }: { table: Table }) {
  const retention = table.serverless?.retention ?? '';
  // The creation time changes when a restore or a swap gives the name to another table.
  const timeline = useAsked(() => api.timeline(table.name), [table.name, table.state, table.createdAt, retention], REFRESH_MS);
  const family = useAsked(() => api.family(table.name), [table.name, table.createdAt], REFRESH_MS);
  const [at, setAt] = useState('');
  const [name, setName] = useState('');
  const [password, setPassword] = useState('');
  const [ttl, setTtl] = useState('');
  const [started, setStarted] = useState<number[]>([]);
  const [create, order] = useOrder(() => api.create(table.name, { name, at: requestTime(at), password: password || undefined, ttl: ttl || undefined }), (job) => {
    setStarted([...started, job.id]);
    setName('');
    timeline.again();
  });
  return (
    <>
      <Card title={t('restore.window')} class="stack">
        <p class="prose">{t('branch.about')}</p>
        <Answer asked={timeline}>{(value) => <WindowChart timeline={value} at={at} onChoose={setAt} />}</Answer>
        <For role="operator">
          <form onSubmit={(event) => { event.preventDefault(); void create(); }}>
            <div class="field-row">
              <TimeField value={at} onInput={setAt} placeholder={t('restore.now')} />
              <NewNameField value={name} onInput={setName} />
              <NewPasswordField value={password} onInput={setPassword} />
              <TtlField label={t('ttl')} value={ttl} onInput={setTtl} />
            </div>
            <Trouble error={order.error} />
            <footer><Button kind="main" type="submit" busy={order.busy} disabled={name === '' || readTime(at).kind === 'invalid'}>{t('kind.branch-table')}</Button></footer>
          </form>
        </For>
        <RelatedJobs matches={(job) => started.includes(job.id)} onEnded={family.again} />
      </Card>
      <div class="columns even">
        <Card title={t('branch.tree')} class="branch-tree">
          <Answer asked={family}>{(tables) => <Tree tables={tables} current={table.name} />}</Answer>
        </Card>
        <For role="operator"><ForTest key={table.name} table={table} onCreated={family.again} /></For>
        <For role="operator"><Retention key={retention} table={table} saved={retention} /></For>
        {table.lineage?.kind === 'branch' && <For role="operator"><Expiry table={table} /></For>}
      </div>
    </>
  );
}

function ForTest({ table, onCreated }: { table: Table; onCreated: () => void }) {
  const [made, setMade] = useState<TestBranch>();
  const [create, order] = useOrder(() => api.createForTest(table.name), (branch) => {
    setMade(branch);
    onCreated();
  });
  return (
    <Card title={t('branch.test')} class="stack">
      <p class="prose">{made ? t('branch.testMade', { name: made.name, time: say.clock(made.expiresAt) }) : t('branch.testAbout')}</p>
      {made && <Credentials login={made} />}
      <Trouble error={order.error} />
      <footer><Button busy={order.busy} onClick={() => void create()}>{t('branch.testCreate')}</Button></footer>
    </Card>
  );
}

function Tree({ tables, parent, current }: { tables: Branch[]; parent?: number; current: string }) {
  const known = useStore(picture).tables;
  const children = tables.filter((table) => table.parentId === parent);
  if (children.length === 0) return null;
  return (
    <ul>
      {children.map(({ id, name, at, dropped }) => (
        <li key={id}>
          <p>
            {dropped ? <>{name}<Badge>{t('branch.dropped')}</Badge></> : name === current ? <b>{name}</b> : <Link to={to.table(name)}>{name}</Link>}
            {at && <small>{t('restore.asOf', { time: say.clock(at) })}</small>}
            {!dropped && <Marks lineage={known.find((table) => table.name === name)?.lineage} />}
          </p>
          <Tree tables={tables} parent={id} current={current} />
        </li>
      ))}
    </ul>
  );
}

function Marks({ lineage }: { lineage?: Lineage }) {
  return (
    <>
      {lineage?.expiresAt && <small>{t('ttl.expires', { time: say.clock(lineage.expiresAt) })}</small>}
      {lineage?.replaced && <Badge>{t('inPlace.state')}</Badge>}
    </>
  );
}

function Expiry({ table }: { table: Table }) {
  const [ttl, setTtl] = useState('');
  const expiresAt = table.lineage?.expiresAt;
  const [save, order] = useOrder((value: string) => api.setTtl(table.name, value, table.etag), () => {
    setTtl('');
    note(t('ttl.saved'));
  });
  return (
    <Card title={t('ttl.title')}>
      <form onSubmit={(event) => { event.preventDefault(); void save(ttl); }}>
        <p class="prose">{expiresAt ? t('ttl.dropsAt', { time: say.clock(expiresAt) }) : t('ttl.none')}</p>
        <Text label={t('ttl.new')} value={ttl} onInput={setTtl} maxLength={20} hint={t('ttl.newHint')} />
        <Trouble error={order.error} />
        <footer>
          {expiresAt && <Button busy={order.busy} onClick={() => void save('never')}>{t('ttl.remove')}</Button>}
          <Button kind="main" type="submit" busy={order.busy} disabled={ttl === ''}>{t('ttl.set')}</Button>
        </footer>
      </form>
    </Card>
  );
}

function Retention({ table, saved }: { table: Table; saved: string }) {
  const [value, setValue] = useState(saved);
  const [save, order] = useOrder(() => api.setRetention(table.name, value, table.etag), () => note(t('retention.saved')));
  return (
    <Card title={t('settings')}>
      <form onSubmit={(event) => { event.preventDefault(); void save(); }}>
        <RetentionField value={value} onInput={setValue} />
        <Trouble error={order.error} />
        <footer><Button kind="main" type="submit" busy={order.busy} disabled={value === saved}>{t('save')}</Button></footer>
      </form>
    </Card>
  );
}
