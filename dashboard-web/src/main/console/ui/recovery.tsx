/** An admin's last resorts: continuing a WAL group from one member, and replacing a lost object store. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { serverless as api } from '../api/manager';
import type { WalRecovery } from '../api/serverless';
import { useAsked } from '../live/asked';
import { say, t } from '../words/words';
import { Confirm, Dialog } from './dialog';
import { note } from './orders';
import { Answer, Button, For } from './parts';

const REFRESH_MS = 2000;

export function RecoverWalGroup({ id }: { id: number }): JSX.Element {
  const [open, setOpen] = useState(false);
  return (
    <For role="admin">
      <footer><Button kind="danger" onClick={() => { setOpen(true); }}>{t('wal.recover', { id })}</Button></footer>
      {open && <RecoveryDialog id={id} onClose={() => { setOpen(false); }} />}
    </For>
  );
}

function RecoveryDialog({ id, onClose }: { id: number; onClose: () => void }): JSX.Element {
  const preview = useAsked(() => api.walRecovery(id), [id], REFRESH_MS);
  const title = t('wal.recover', { id });
  if (preview.value?.canRecover === true) {
    return <Confirm title={title} text={<Loss plan={preview.value} />} name={String(id)} action={title} order={() => api.recoverWal(id)} onClose={onClose} />;
  }
  return (
    <Dialog title={title} onClose={onClose}>
      <Answer asked={preview}>{({ reason, hint }) => <><p class="notice warning">{reason}</p><p class="prose">{hint}</p></>}</Answer>
    </Dialog>
  );
}

function Loss({ plan: { missingAfter, tables } }: { plan: WalRecovery }): JSX.Element {
  return (
    <>
      <p>{t('wal.recoverText')}</p>
      {tables.length > 0 && (
        <p class="notice warning">
          {typeof missingAfter === 'string' ? t('wal.lossAfter', { time: say.clock(missingAfter) }) : t('wal.loss')} {tables.join(', ')}
        </p>
      )}
    </>
  );
}

async function accept(): Promise<void> {
  const { changed } = await api.acceptObjectStore();
  note(t(changed ? 'storage.accepted' : 'storage.unchanged'));
}

export function AcceptObjectStore(): JSX.Element {
  const [open, setOpen] = useState(false);
  const title = t('storage.accept');
  return (
    <For role="admin">
      <footer><Button kind="danger" onClick={() => { setOpen(true); }}>{title}</Button></footer>
      {open && <Confirm title={title} text={t('storage.acceptText')} name="accept" action={title} order={accept} onClose={() => { setOpen(false); }} />}
    </For>
  );
}
