/** What all restores in place share: the fields for the replaced state, and the dialogs to undo a restore and to reset a branch. */
import { useState } from 'preact/hooks';
import { branches as api } from '../api/manager';
import type { Kept } from '../api/restore';
import type { Table } from '../api/types';
import { say, t } from '../words/words';
import { FormDialog } from './form-dialog';
import { Text } from './parts';

export function KeptFields({ value, onChange }: { value: Kept; onChange: (value: Kept) => void }) {
  return (
    <>
      <p class="prose">{t('inPlace.stays')}</p>
      <div class="field-row">
        <Text label={t('inPlace.keepAs')} value={value.keepAs ?? ''} onInput={(text) => onChange({ ...value, keepAs: text || undefined })} maxLength={127}
          hint={t('inPlace.keepAsHint')} />
        <Text label={t('inPlace.ttl')} value={value.ttl ?? ''} onInput={(text) => onChange({ ...value, ttl: text || undefined })} maxLength={20}
          hint={t('inPlace.ttlHint')} />
      </div>
    </>
  );
}

/** Restores `table` from one of its replaced states. */
export function UndoDialog({ table, state, onClose }: { table: string; state: Table; onClose: () => void }) {
  const [kept, setKept] = useState<Kept>({});
  return (
    <FormDialog title={t('inPlace.undo')} action={t('inPlace.undo')} submit={() => api.restore(table, { from: state.name, ...kept })} onClose={onClose}>
      <p class="prose">{t('inPlace.undoText', { table, state: state.name, time: say.clock(state.lineage?.at ?? state.createdAt) })}</p>
      <KeptFields value={kept} onChange={setKept} />
    </FormDialog>
  );
}

export function ResetDialog({ branch, onClose }: { branch: string; onClose: () => void }) {
  const [kept, setKept] = useState<Kept>({});
  const [discard, setDiscard] = useState(false);
  return (
    <FormDialog title={t('inPlace.reset')} action={t('inPlace.reset')} submit={() => api.reset(branch, discard ? { discard } : kept)} onClose={onClose}>
      <p class="prose">{t('inPlace.resetText', { table: branch })}</p>
      <label class="check"><input type="checkbox" checked={discard} onChange={(event) => setDiscard(event.currentTarget.checked)} />{t('inPlace.discard')}</label>
      {!discard && <KeptFields value={kept} onChange={setKept} />}
    </FormDialog>
  );
}
