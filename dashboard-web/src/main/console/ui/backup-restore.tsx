/** Restores a backup: as a new table, or in place of a serverless one. */
import { useState } from 'preact/hooks';
import { backups as api } from '../api/manager';
import type { Backup, Kept } from '../api/restore';
import { nextSecondMs, readTime, requestTime } from '../derive/times';
import { useSiblings } from '../live/siblings';
import { say, t } from '../words/words';
import { Dialog } from './dialog';
import { KeptFields } from './in-place';
import { useOrder } from './orders';
import { Button, Select, Switch, Trouble } from './parts';
import { TimeField } from './point-in-time';
import { NewNameField, NewPasswordField } from './restore';
import { go, to } from './route';
import { useOwnTenant } from './scope';

export function RestoreDialog({ backup, onClose }: { backup: Backup; onClose: () => void }) {
  const own = useOwnTenant();
  const [mode, setMode] = useState<'new' | 'inPlace'>('new');
  const [name, setName] = useState(`${backup.table}-restored`);
  const [kind, setKind] = useState(own || backup.serverless ? 'serverless' : 'classic');
  const [at, setAt] = useState('');
  const [password, setPassword] = useState('');
  const [chosen, setChosen] = useState(backup.table);
  const [kept, setKept] = useState<Kept>({});
  const targets = (useSiblings(backup.table).value ?? []).map((table) => table.name);
  const replace = targets.includes(chosen) ? chosen : '';
  const [restore, order] = useOrder(
    () => api.restore(backup.id, {
      at: requestTime(at), ...(mode === 'new' ? { name, serverless: kind === 'serverless', password: password || undefined } : { replace, ...kept }),
    }),
    (job) => go(to.job(job.id)),
  );
  const about = { table: backup.table, time: say.clock(backup.finishedAt) };
  const incomplete = readTime(at).kind === 'invalid' || (mode === 'inPlace' && !replace);
  return (
    <Dialog title={t('kind.restore-backup')} onClose={onClose}>
      <form onSubmit={(event) => { event.preventDefault(); void restore(); }}>
        <div class="field">
          <Switch label={t('backup.mode')} value={mode} onChange={setMode} choices={[{ value: 'new', text: t('backup.asNew') }, { value: 'inPlace', text: t('backup.inPlace') }]} />
        </div>
        {mode === 'new' ? (
          <>
            <p class="prose">{t('backup.restoreText', about)}</p>
            <NewNameField value={name} onInput={setName} />
            {!own && <Select label={t('type')} value={kind} onChange={setKind} choices={[{ value: 'classic', text: t('table.classic') }, { value: 'serverless', text: t('serverless') }]} />}
            <NewPasswordField value={password} onInput={setPassword} />
          </>
        ) : (
          <>
            <p class="prose">{t('backup.inPlaceText', about)}</p>
            <Select label={t('backup.replace')} value={replace} onChange={setChosen} hint={t('backup.replaceHint')}
              choices={[{ value: '', text: t('choose') }, ...targets.map((value) => ({ value, text: value }))]} />
            <KeptFields value={kept} onChange={setKept} />
          </>
        )}
        {backup.archivedUntil && (
          <>
            <p class="prose">{t('backup.atHint', { from: say.clock(nextSecondMs(backup.finishedAt)), to: say.clock(backup.archivedUntil) })}</p>
            <TimeField value={at} onInput={setAt} />
          </>
        )}
        <Trouble error={order.error} />
        <footer><Button onClick={onClose}>{t('cancel')}</Button><Button kind="main" type="submit" busy={order.busy} disabled={incomplete}>{t('backup.restore')}</Button></footer>
      </form>
    </Dialog>
  );
}
