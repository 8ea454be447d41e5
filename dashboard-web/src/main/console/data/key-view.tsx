/** One key: its facts, its value, and what can be done with it. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError } from '../api/request';
import { useAsked } from '../live/asked';
import { Confirm } from '../ui/dialog';
import { FormDialog } from '../ui/form-dialog';
import { note, useOrder } from '../ui/orders';
import { Answer, Button, Card, Quiet, Text, Trouble } from '../ui/parts';
import { say, t } from '../words/words';
import { escape, preview, unescape, type Bytes } from './bytes';
import { write, type Source } from './client';
import { deleteKey, saveText, setTtl } from './edits';
import { Elements } from './elements';
import { checkedTtl, draftOf, TtlField, ValueField, valueOf } from './fields';
import { KeyHistory } from './history';
import { isKnownType, isTextType, MAX_STRING_BYTES, readFacts, readText, type KeyFacts, type TextType } from './keys';
import { useSave, type Save } from './overwrite';

interface Props {
  table: Source;
  name: Bytes;
  /** The key has another name now, or none. */
  onGone: (renamed?: Bytes) => void;
  /** Shows the table at a time. Undefined if it keeps no history. */
  onTime?: (at: string) => void;
}

export function KeyView(props: Props): JSX.Element {
  const { table, name } = props;
  const [version, setVersion] = useState(0);
  const asked = useAsked(() => readFacts(table, name), [table, name]);
  const [save, prompt] = useSave(table);
  const refresh = (): void => {
    asked.again();
    setVersion((before) => before + 1);
  };
  const content = (facts: KeyFacts): JSX.Element => {
    if (facts.type === 'none') return <Quiet>{t('data.gone')}</Quiet>;
    return (
      <>
        <dl class="facts plain">
          <div><dt>{t('type')}</dt><dd>{facts.type}</dd></div>
          <div><dt>{isTextType(facts.type) ? t('size') : t('elements')}</dt><dd>{isTextType(facts.type) ? say.bytes(facts.length) : say.whole(facts.length)}</dd></div>
          <div><dt>{t('data.expires')}</dt><dd>{facts.ttlMs < 0 ? t('never') : say.duration(facts.ttlMs / 1000)}</dd></div>
        </dl>
        {!table.asOf && <Actions {...props} facts={facts} save={save} onChanged={refresh} />}
        {isTextType(facts.type) && <StringValue key={`${version} ${facts.type}`} table={table} name={name} type={facts.type} save={save} onChanged={refresh} />}
        {isKnownType(facts.type) && !isTextType(facts.type) && <Elements key={facts.type} table={table} name={name} type={facts.type} version={version} save={save} onChanged={refresh} />}
      </>
    );
  };
  return (
    <Card title={<code>{preview(name)}</code>} aside={<Button onClick={refresh}>{t('data.refresh')}</Button>} class="stack key-view">
      {asked.value && <Trouble error={asked.error} />}
      <Answer asked={asked}>{content}</Answer>
      {props.onTime && <KeyHistory table={table.name} name={name} version={version} onChoose={props.onTime} />}
      {prompt}
    </Card>
  );
}

function Actions({ table, name, facts, save, onChanged, onGone }: Props & { facts: KeyFacts; save: Save; onChanged: () => void }): JSX.Element {
  const { ttlMs } = facts;
  const [open, setOpen] = useState<'ttl' | 'rename' | 'delete'>();
  const [typed, setTyped] = useState('');
  const close = (): void => setOpen(undefined);
  const expire = async (): Promise<void> => {
    await save(setTtl(name, facts, checkedTtl(typed)));
    onChanged();
  };
  const rename = async (): Promise<void> => {
    const [renamed] = await write(table, [['RENAMENX', name, unescape(typed)]]);
    if (renamed === 0) throw new ApiError(409, 'commands_failed', t('data.nameTaken'));
    onGone(unescape(typed));
  };
  return (
    <span class="controls wrap">
      <Button onClick={() => { setTyped(ttlMs < 0 ? '' : String(Math.ceil(ttlMs / 1000))); setOpen('ttl'); }}>{t('data.setTtl')}</Button>
      <Button onClick={() => { setTyped(escape(name)); setOpen('rename'); }}>{t('data.rename')}</Button>
      <Button kind="danger" onClick={() => setOpen('delete')}>{t('data.deleteKey')}</Button>
      {open === 'ttl' && <FormDialog title={t('data.setTtl')} action={t('save')} submit={expire} onClose={close}><TtlField value={typed} onInput={setTyped} /></FormDialog>}
      {open === 'rename' && (
        <FormDialog title={t('data.rename')} action={t('save')} submit={rename} onClose={close}>
          <Text label={t('name')} value={typed} onInput={setTyped} hint={t('data.escapes')} required autofocus />
        </FormDialog>
      )}
      {open === 'delete' && (
        <Confirm title={t('data.deleteKey')} text={<code>{preview(name)}</code>} action={t('delete')} order={() => save(deleteKey(name, facts)).then(() => onGone())} onClose={close} />
      )}
    </span>
  );
}

interface StringProps {
  table: Source;
  name: Bytes;
  type: TextType;
  save: Save;
  onChanged: () => void;
}

function StringValue(props: StringProps): JSX.Element {
  const asked = useAsked(() => readText(props.table, props.name, props.type), []);
  return <Answer asked={asked}>{(value) => <StringForm {...props} value={value} />}</Answer>;
}

function StringForm({ table, name, type, value, save, onChanged }: StringProps & { value: Bytes }): JSX.Element {
  const isPartial = value.length > MAX_STRING_BYTES;
  // The part may end inside a UTF-8 sequence.
  const [draft, setDraft] = useState(() => draftOf(isPartial ? value.replace(/[\u00c0-\u00ff][\u0080-\u00bf]{0,3}$/, '') : value));
  const [submit, order] = useOrder(async () => save(saveText(name, type, value, valueOf(draft))), () => {
    note(t('data.saved'));
    onChanged();
  });
  return (
    <form onSubmit={(event) => { event.preventDefault(); void submit(); }}>
      {isPartial && <p class="notice">{t('data.partial', { size: say.bytes(MAX_STRING_BYTES) })}</p>}
      <ValueField draft={draft} onChange={setDraft} readOnly={isPartial || table.asOf !== undefined} />
      <Trouble error={order.error} />
      {!isPartial && !table.asOf && <footer><Button kind="main" type="submit" busy={order.busy}>{t('save')}</Button></footer>}
    </form>
  );
}
