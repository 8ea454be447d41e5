/** A serverless table's restore window, branch tree and retention. */
import { useState } from 'preact/hooks';
import { branches as api } from '../api/manager';
import type { Branch, Timeline } from '../api/restore';
import type { Table } from '../api/types';
import { exactTime, positionIn, writeHistogram } from '../derive/restore';
import { useAsked } from '../live/asked';
import { note, useOrder } from '../ui/orders';
import { Answer, Badge, Button, Card, For, Text, Trouble } from '../ui/parts';
import { NewNameField, NewPasswordField, RelatedJobs, RetentionField } from '../ui/restore';
import { Link, to } from '../ui/route';
import { say, t } from '../words/words';

const REFRESH_MS = 10_000;
const BINS = 96;

export function TableBranches({ table }: { table: Table }) {
  const retention = table.serverless?.retention ?? '';
  const timeline = useAsked(() => api.timeline(table.name), [table.name, table.state, retention], REFRESH_MS);
  const family = useAsked(() => api.family(table.name), [table.name], REFRESH_MS);
  const [at, setAt] = useState('');
  const [name, setName] = useState('');
  const [password, setPassword] = useState('');
  const [started, setStarted] = useState<number[]>([]);
  const [create, order] = useOrder(() => api.create(table.name, { name, at: at || undefined, password: password || undefined }), (job) => {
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
              <Text label={t('restore.at')} value={at} onInput={setAt} placeholder={t('restore.now')} maxLength={64} hint={t('restore.atHint')} />
              <NewNameField value={name} onInput={setName} />
              <NewPasswordField value={password} onInput={setPassword} />
            </div>
            <Trouble error={order.error} />
            <footer><Button kind="main" type="submit" busy={order.busy} disabled={name === ''}>{t('kind.branch-table')}</Button></footer>
          </form>
        </For>
        <RelatedJobs matches={(job) => started.includes(job.id)} onEnded={family.again} />
      </Card>
      <div class="columns even">
        <Card title={t('branch.tree')} class="branch-tree">
          <Answer asked={family}>{(tables) => <Tree tables={tables} current={table.id} />}</Answer>
        </Card>
        <For role="operator"><Retention key={retention} table={table} saved={retention} /></For>
      </div>
    </>
  );
}

function WindowChart({ timeline, at, onChoose }: { timeline: Timeline; at: string; onChoose: (at: string) => void }) {
  const first = Math.ceil(Date.parse(timeline.earliest) / 1000);
  const last = Math.ceil(Date.parse(timeline.latest) / 1000);
  const chosenMs = exactTime(at);
  const chosen = chosenMs === undefined ? at || t('restore.now') : say.clock(chosenMs);
  const bins = writeHistogram(timeline, BINS);
  const highest = Math.max(1, ...bins);
  // A small write can be the one to undo, so every bar has a minimum height.
  const bars = bins.map((bytes, x) => (bytes === 0 ? '' : `M${x + 0.1} 1v-${Math.max(0.06, bytes / highest)}h0.8V1z`)).join('');
  const marks = timeline.branches.map((branch) => (branch.at ? `M${positionIn(timeline, branch.at) * BINS} 0h0.15V1h-0.15z` : '')).join('');
  const choose = (seconds: number) => onChoose(seconds >= last ? '' : new Date(seconds * 1000).toISOString().replace('.000', ''));
  return (
    <div class="restore-window">
      <svg viewBox={`0 0 ${BINS} 1`} preserveAspectRatio="none" aria-hidden="true"><path class="writes" d={bars} /><path class="marks" d={marks} /></svg>
      <input type="range" min={first} max={last} value={chosenMs === undefined ? last : chosenMs / 1000} aria-label={t('restore.window')} aria-valuetext={chosen}
        onInput={(event) => choose(event.currentTarget.valueAsNumber)} />
      <p><small>{say.clock(timeline.earliest)}</small><b>{chosen}</b><small>{say.clock(timeline.latest)}</small></p>
    </div>
  );
}

function Tree({ tables, parent, current }: { tables: Branch[]; parent?: number; current: number }) {
  const children = tables.filter((table) => table.parentId === parent);
  if (children.length === 0) return null;
  return (
    <ul>
      {children.map(({ id, name, at, dropped }) => (
        <li key={id}>
          <p>
            {dropped ? <>{name}<Badge>{t('branch.dropped')}</Badge></> : id === current ? <b>{name}</b> : <Link to={to.table(name)}>{name}</Link>}
            {at && <small>{t('restore.asOf', { time: say.clock(at) })}</small>}
          </p>
          <Tree tables={tables} parent={id} current={current} />
        </li>
      ))}
    </ul>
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
