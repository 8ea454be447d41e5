/** The backups in the object store, of one table or of all. */
import { useState } from 'preact/hooks';
import { backups as api } from '../api/manager';
import type { Backup } from '../api/restore';
import { restoredTable } from '../derive/restore';
import { useAsked } from '../live/asked';
import { say, t } from '../words/words';
import { RestoreDialog } from './backup-restore';
import { Confirm } from './dialog';
import { useOrder } from './orders';
import { Answer, Button, Card, For, Trouble } from './parts';
import { RelatedJobs } from './restore';
import { Rows } from './rows';

/** Listing costs object store requests, so it is slow; a job that ends refreshes it at once. */
const REFRESH_MS = 30_000;

export function BackupList({ table }: { table?: string }) {
  const asked = useAsked(() => api.all(table), [table], REFRESH_MS);
  const [restoring, setRestoring] = useState<Backup>();
  const [deleting, setDeleting] = useState<Backup>();
  const [create, creation] = useOrder(api.create);
  const [verify, verification] = useOrder(api.verify);
  const actions = (backup: Backup) => (
    <For role="operator">
      <span class="controls">
        <Button onClick={() => setRestoring(backup)}>{t('backup.restore')}</Button>
        <Button busy={verification.busy} onClick={() => void verify(backup.id)}>{t('backup.verify')}</Button>
        <Button kind="bare" icon="close" title={t('delete')} aria-label={t('delete')} onClick={() => setDeleting(backup)} />
      </span>
    </For>
  );
  // A job's subject is a table or a backup. A deleted backup leaves the list, and its job with it.
  const isShown = (subject?: string) => !table || subject === table || (asked.value?.backups ?? []).some(({ id }) => id === subject);
  const button = table && <For role="operator"><Button kind="main" icon="plus" busy={creation.busy} onClick={() => void create(table)}>{t('backup.now')}</Button></For>;
  return (
    <Card title={table ? t('backups') : t('backup.all')} aside={button} class="stack">
      <Trouble error={creation.error ?? verification.error} />
      <RelatedJobs matches={(job) => job.kind.endsWith('-backup') && isShown(restoredTable(job) ?? job.table ?? job.tables)} onEnded={asked.again} />
      {asked.value?.problems.map((problem) => <p key={problem} class="notice error" role="alert">{problem}</p>)}
      <Answer asked={asked} empty={({ backups }) => backups.length === 0 && (table ? t('backup.none') : t('backup.noneAtAll'))}>{({ backups }) => (
        <Rows label={t('backups')} items={backups} keyOf={(backup) => backup.id} columns={[
          { title: t('table'), width: 'minmax(0, 1.3fr)', cell: (backup) => <span class="two-lines">{backup.table}<small class="when">{say.clock(backup.finishedAt)}</small></span> },
          { title: 'ID', width: 'minmax(0, 1.6fr)', wide: true, cell: (backup) => <code>{backup.id}</code> },
          { title: t('type'), width: '5.5rem', wide: true, cell: (backup) => t(`trigger.${backup.trigger}`) },
          { title: t('keyCount'), width: '4rem', right: true, wide: true, cell: (backup) => say.short(backup.keys) },
          { title: t('size'), width: '5rem', right: true, wide: true, cell: (backup) => say.bytes(backup.bytes) },
          { title: t('backup.copied'), width: '5rem', right: true, wide: true, cell: (backup) => say.bytes(backup.copiedBytes) },
          { title: t('action'), width: '12.5rem', right: true, cell: actions },
        ]} />
      )}</Answer>
      {restoring && <RestoreDialog backup={restoring} onClose={() => setRestoring(undefined)} />}
      {deleting && <Confirm title={t('kind.delete-backup')} text={t('backup.deleteText', { id: deleting.id, table: deleting.table })} action={t('delete')}
        order={() => api.remove(deleting.id)} onClose={() => setDeleting(undefined)} />}
    </Card>
  );
}
