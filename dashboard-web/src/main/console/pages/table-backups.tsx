/** A table's backups and their schedule, and how to export it. */
import { useState } from 'preact/hooks';
import { backups as api } from '../api/manager';
import type { BackupStatus } from '../api/restore';
import type { Table } from '../api/types';
import { hasRole } from '../derive/serverless';
import { localName } from '../derive/tenants';
import { useAsked } from '../live/asked';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { BackupList } from '../ui/backup-list';
import { note, useOrder } from '../ui/orders';
import { Answer, Button, Card, For, Select, Text, Trouble } from '../ui/parts';
import { ClusterWide } from '../ui/scope';
import { ErrorNotice } from '../ui/serverless';
import { say, t } from '../words/words';

const REFRESH_MS = 5000;

export function TableBackups({ table }: { table: Table }) {
  const asked = useAsked(() => api.policy(table.name), [table.name], REFRESH_MS);
  return (
    <>
      <BackupList table={table.name} />
      <div class="columns even">
        <Card title={t('schedule')} class="stack">
          <Answer asked={asked}>{(policy) => (
            <>
              <ErrorNotice subject={t('backups')} error={policy.error ?? ''} />
              <dl class="facts plain">
                <div><dt>{t('schedule.next')}</dt><dd>{policy.nextBackupAt ? say.clock(policy.nextBackupAt) : '–'}</dd></div>
                {policy.archivedUntil && <div><dt>{t('schedule.archivedUntil')}</dt><dd>{say.clock(policy.archivedUntil)}</dd></div>}
              </dl>
              <For role="operator"><Schedule key={`${policy.every}/${policy.keep}/${policy.archive}`} table={table} policy={policy} onSaved={asked.again} /></For>
            </>
          )}</Answer>
        </Card>
        <Export table={table} />
      </div>
    </>
  );
}

function Schedule({ table, policy, onSaved }: { table: Table; policy: BackupStatus; onSaved: () => void }) {
  const [every, setEvery] = useState(policy.every ?? '');
  const [keep, setKeep] = useState(String(policy.keep));
  const [archive, setArchive] = useState(policy.archive);
  const [save, order] = useOrder(() => api.setPolicy(table.name, { every: every || undefined, keep: Number(keep), archive }), () => {
    note(t('schedule.saved'));
    onSaved();
  });
  return (
    <form onSubmit={(event) => { event.preventDefault(); void save(); }}>
      <div class="field-row">
        <Text label={t('schedule.every')} value={every} onInput={setEvery} maxLength={20} hint={t('schedule.everyHint')} />
        <Text label={t('schedule.keep')} value={keep} onInput={setKeep} type="number" min={1} required />
      </div>
      {!table.serverless && <ClusterWide><Select label={t('schedule.archive')} value={archive ? 'on' : 'off'} onChange={(chosen) => setArchive(chosen === 'on')}
        hint={t('schedule.archiveHint')} choices={[{ value: 'off', text: t('schedule.off') }, { value: 'on', text: t('schedule.on') }]} /></ClusterWide>}
      <Trouble error={order.error} />
      <footer><Button kind="main" type="submit" busy={order.busy}>{t('save')}</Button></footer>
    </form>
  );
}

function Export({ table: { database, name, password } }: { table: Table }) {
  const alive = useStore(picture).nodes.filter((node) => node.state === 'alive');
  const node = alive.find((each) => hasRole(each, 'gateway')) ?? alive.find((each) => hasRole(each, 'data'));
  const login = password || name.includes('/') ? `--user ${name} --askpass` : `-n ${database}`;
  return (
    <Card title={t('export')} class="stack">
      <p class="prose">{t('export.text')}</p>
      <code class="secret">./pika export {name} {localName(name)}.rdb</code>
      {node && <code class="secret">redis-cli -h {node.host} -p {node.clientPort} {login} --rdb {localName(name)}.rdb</code>}
    </Card>
  );
}
