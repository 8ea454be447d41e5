/** What can be brought back from the object store: backups, and the serverless tables of a lost cluster. */
import { useState } from 'preact/hooks';
import { recovery as api } from '../api/manager';
import type { StoredTable } from '../api/restore';
import type { Tone } from '../derive/health';
import { useAsked } from '../live/asked';
import { BackupList } from '../ui/backup-list';
import { Dialog } from '../ui/dialog';
import { useOrder } from '../ui/orders';
import { Answer, Badge, Button, Card, For, Page, Trouble } from '../ui/parts';
import { NewNameField, RelatedJobs } from '../ui/restore';
import { Link, to } from '../ui/route';
import { Rows } from '../ui/rows';
import { ClusterWide } from '../ui/scope';
import { ErrorNotice } from '../ui/serverless';
import { say, t } from '../words/words';

const TONES: Record<StoredTable['status'], Tone> = { recoverable: 'quiet', recovered: 'good', superseded: 'quiet', 'name-taken': 'warning', damaged: 'error' };

export function BackupsPage() {
  const [searches, setSearches] = useState(0);
  return (
    <Page title={t('backups')}>
      <BackupList />
      <ClusterWide><For role="admin">
        <Card title={t('recovery')} aside={<Button onClick={() => setSearches(searches + 1)}>{t('recovery.search')}</Button>} class="stack">
          <p class="prose">{t('recovery.text')}</p>
          {searches > 0 && <StoredTables key={searches} />}
        </Card>
      </For></ClusterWide>
    </Page>
  );
}

function StoredTables() {
  const asked = useAsked(api.find, []);
  const [chosen, setChosen] = useState<StoredTable>();
  const [recoverAll, order] = useOrder(() => api.start({}));
  const action = (stored: StoredTable) => (stored.table
    ? <Link to={to.table(stored.table)}>{stored.table}</Link>
    : stored.status !== 'damaged' && <Button onClick={() => setChosen(stored)}>{t('recovery.one')}</Button>);
  return (
    <Answer asked={asked} empty={({ tables, objectStore }) => tables.length === 0 && t('recovery.none', { objectStore })}>{({ tables }) => (
      <>
        <RelatedJobs matches={(job) => job.kind === 'recover-table'} onEnded={asked.again} />
        {tables.map(({ prefix, status, error = '' }) => status === 'damaged' && <ErrorNotice key={prefix} subject={prefix} error={error} />)}
        <Rows label={t('recovery')} items={tables} keyOf={(table) => table.prefix} columns={[
          { title: t('table'), cell: ({ name, prefix }) => <span title={prefix}>{name}</span> },
          { title: t('state'), cell: ({ status }) => <Badge tone={TONES[status]}>{t(`stored.${status}`)}</Badge> },
          { title: t('recovery.reaches'), cell: ({ reaches }) => (reaches ? <span class="when">{say.clock(reaches)}</span> : '–') },
          { title: t('keyCount'), right: true, wide: true, cell: ({ keys }) => say.short(keys) },
          { title: t('size'), right: true, wide: true, cell: ({ bytes }) => say.bytes(bytes) },
          { title: t('action'), right: true, cell: action },
        ]} />
        <Trouble error={order.error} />
        <footer>
          <Button kind="main" busy={order.busy} disabled={!tables.some(({ status }) => status === 'recoverable')} onClick={() => void recoverAll()}>{t('recovery.all')}</Button>
        </footer>
        {chosen && <RecoverDialog stored={chosen} onClose={() => setChosen(undefined)} />}
      </>
    )}</Answer>
  );
}

function RecoverDialog({ stored, onClose }: { stored: StoredTable; onClose: () => void }) {
  const [name, setName] = useState(stored.name);
  const [recover, order] = useOrder(() => api.start({ tables: [stored.prefix], as: name }), onClose);
  return (
    <Dialog title={t('kind.recover-table')} onClose={onClose}>
      <form onSubmit={(event) => { event.preventDefault(); void recover(); }}>
        <code class="secret">{stored.prefix}</code>
        <NewNameField value={name} onInput={setName} />
        <Trouble error={order.error} />
        <footer><Button onClick={onClose}>{t('cancel')}</Button><Button kind="main" type="submit" busy={order.busy}>{t('recovery.one')}</Button></footer>
      </form>
    </Dialog>
  );
}
