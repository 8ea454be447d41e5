/** Form fields for bytes. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError } from '../api/request';
import { Button, Field, Switch, Text } from '../ui/parts';
import { t } from '../words/words';
import { escape, formatJson, fromHex, fromText, toHex, toText, unescape, type Bytes } from './bytes';
import type { Element, KeyType } from './keys';

type Form = 'text' | 'hex';

/** A value as it is being typed. */
export interface Draft {
  form: Form;
  typed: string;
}

export function draftOf(value: Bytes): Draft {
  const text = toText(value);
  return text === undefined ? { form: 'hex', typed: toHex(value) } : { form: 'text', typed: text };
}

const parse = ({ form, typed }: Draft): Bytes | undefined => (form === 'text' ? fromText(typed) : fromHex(typed));

/** Throws for a form to show. */
export function valueOf(draft: Draft): Bytes {
  const value = parse(draft);
  if (value === undefined) throw new ApiError(400, 'invalid_field', t('data.hexRule'));
  return value;
}

export function ValueField({ draft, onChange, readOnly = false }: { draft: Draft; onChange: (draft: Draft) => void; readOnly?: boolean }): JSX.Element {
  const value = parse(draft);
  const formatted = draft.form === 'text' ? formatJson(draft.typed) : undefined;
  const forms: Form[] = value !== undefined && toText(value) !== undefined ? ['text', 'hex'] : [draft.form];
  return (
    <>
      <Field label={t('data.value')} error={value === undefined ? t('data.hexRule') : undefined}>
        {(id, describedBy) => (
          <textarea id={id} aria-describedby={describedBy} rows={8} spellcheck={false} readOnly={readOnly} value={draft.typed}
            onInput={(event) => onChange({ ...draft, typed: event.currentTarget.value })} />
        )}
      </Field>
      <span class="controls">
        <Switch label={t('data.form')} value={draft.form} choices={forms.map((form) => ({ value: form, text: t(`dataForm.${form}`) }))}
          onChange={(form) => value !== undefined && onChange(form === 'hex' ? { form, typed: toHex(value) } : draftOf(value))} />
        {formatted !== undefined && formatted !== draft.typed && <Button onClick={() => onChange({ ...draft, typed: formatted })}>{t('data.formatJson')}</Button>}
      </span>
    </>
  );
}

const ID_LABELS: Partial<Record<KeyType, 'data.field' | 'data.score'>> = { hash: 'data.field', stream: 'data.field', zset: 'data.score' };

/** Returns the fields of an element, and what reads them. */
export function useElementFields(type: KeyType, initial?: Element): [JSX.Element, () => Element] {
  const [id, setId] = useState(escape(initial?.id ?? ''));
  const [draft, setDraft] = useState(() => draftOf(initial?.value ?? ''));
  const label = ID_LABELS[type];
  const fields = (
    <>
      {label && <Text label={t(label)} value={id} onInput={setId} required={type === 'zset'} hint={type === 'zset' ? undefined : t('data.escapes')} />}
      <ValueField draft={draft} onChange={setDraft} />
    </>
  );
  return [fields, () => ({ id: unescape(type === 'zset' ? id.trim() : id), value: valueOf(draft) })];
}

/** Throws for a form to show, because EXPIRE with 0 would delete the key. */
export function checkedTtl(typed: string): string {
  const seconds = typed.trim();
  if (!/^([1-9]\d{0,11})?$/.test(seconds)) throw new ApiError(400, 'invalid_field', t('data.ttlHint'));
  return seconds;
}

export function TtlField({ value, onInput }: { value: string; onInput: (value: string) => void }): JSX.Element {
  return <Text label={t('data.ttl')} value={value} onInput={onInput} hint={t('data.ttlHint')} maxLength={12} />;
}
