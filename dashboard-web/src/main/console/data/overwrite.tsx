/** Applies edits, and asks before one overwrites what the page has not shown. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError } from '../api/request';
import { Confirm } from '../ui/dialog';
import { t } from '../words/words';
import { preview } from './bytes';
import type { Source } from './client';
import { ABSENT, apply, type Conflict, type Edit } from './edits';
import { typeName } from './keys';

/** Throws for a form to show if the user declines, so the form keeps what was typed. */
export type Save = (edit: Edit) => Promise<void>;

interface Question {
  conflict: Conflict;
  answer: (overwrites: boolean) => void;
}

function describe({ about, found }: Conflict): string {
  if (found === ABSENT || about === 'member' || (about === 'type' && found === 'none')) return t('data.conflictGone');
  if (about === 'value') return t('data.conflictValue', { found: preview(found) });
  return about === 'expiry' ? t('data.conflictExpiry') : t(about === 'type' ? 'data.conflictType' : 'data.conflictSize', { found: typeName(found) });
}

/** Returns what saves, and the prompt, which must be rendered outside any form. */
export function useSave(table: Source): [Save, JSX.Element | undefined] {
  const [question, setQuestion] = useState<Question>();
  const save: Save = async (edit) => {
    const conflict = await apply(table, edit);
    if (!conflict) return;
    const overwrites = await new Promise<boolean>((answer) => setQuestion({ conflict, answer }));
    if (!overwrites) throw new ApiError(409, 'commands_failed', t('data.notSaved'));
    await save(conflict.overwrite);
  };
  const close = ({ answer }: Question): void => {
    setQuestion(undefined);
    answer(false);
  };
  return [save, question && (
    <Confirm title={t('data.conflict')} text={describe(question.conflict)} action={t('data.overwrite')}
      order={async () => question.answer(true)} onClose={() => close(question)} />
  )];
}
