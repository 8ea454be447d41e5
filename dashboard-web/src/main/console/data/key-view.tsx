/** One key: its facts, its value, and what can be done with it. */
import type { JSX } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { ApiError } from '../api/request';
import { useAsked } from '../live/asked';
import { Copyable } from '../ui/copyable';
import { Confirm, Dialog } from '../ui/dialog';
import { FormDialog } from '../ui/form-dialog';
import { note, useOrder } from '../ui/orders';
import { Answer, Button, Card, Quiet, Switch, Text, Trouble } from '../ui/parts';
import { say, t } from '../words/words';
import { escape, preview, trimmedUtf8, unescape, type Bytes } from './bytes';
import { write, type Source } from './client';
import { deleteKey, saveText, setTtl } from './edits';
import { Elements } from './elements';
import { checkedTtl, draftOf, TtlField, ValueField, valueOf } from './fields';
import { KeyHistory } from './history';
import { JsonDocument } from './json-document';
import { JsonTree } from './json-tree';
import { isKnownType, isTextType, JSON_TYPE, readFacts, readText, typeName, type KeyFacts, type TextType } from './keys';
import { formatPosition } from './link';
import { useSave, type Save } from './overwrite';
import { StreamGroups } from './stream-groups';
import { DownloadButton, FormSwitch, isJsonContainer, type ValueForm } from './value-view';
import { keyClip, MAX_EDIT_BYTES } from './values';

interface Props {
  table: Source;
  name: Bytes;
  /** The key has another name now, or none. */
  onGone: (renamed?: Bytes) => void;
  /** Shows the table at a time. Undefined if it keeps no history. */
  onTime?: (at: string) => void;
}

interface ValueProps {
  table: Source;
  name: Bytes;
  version: number;
  save: Save;
  onChanged: () => void;
}

/** On a narrow screen it takes the place of the key list, to which `onBack` returns. */
export function KeyView({ onBack, ...props }: Props & { onBack: () => void }): JSX.Element {
  const { table, name } = props;
  const [version, setVersion] = useState(0);
  const asked = useAsked(() => readFacts(table, name), [table, name]);
  const [save, prompt] = useSave(table);
  const pane = useRef<HTMLDivElement>(null);
  useEffect(() => pane.current?.firstElementChild?.scrollIntoView({ block: 'nearest' }), []);
  const refresh = (): void => {
    asked.again();
    setVersion((before) => before + 1);
  };
  const content = (facts: KeyFacts): JSX.Element => {
    const { type, length, ttlMs } = facts;
    if (type === 'none') return <Quiet>{t('data.gone')}</Quiet>;
    return (
      <>
        <dl class="facts">
          <div><dt>{t('type')}</dt><dd>{typeName(type)}</dd></div>
          <div><dt>{isTextType(type) ? t('size') : t('elements')}</dt><dd>{isTextType(type) ? say.bytes(length) : say.whole(length)}</dd></div>
          <div><dt>{t('data.expires')}</dt><dd>{ttlMs < 0 ? t('never') : say.duration(ttlMs / 1000)}</dd></div>
        </dl>
        <div class="controls wrap">
          {isTextType(type) && (
            <DownloadButton table={table} name={name} clip={keyClip(name, [type === 'string' ? 'GET' : 'JSON.GET', name], length)} extension={type === JSON_TYPE ? 'json' : undefined} />
          )}
          <LinkButton table={table} name={name} />
          {!table.asOf && <Actions {...props} facts={facts} save={save} onChanged={refresh} />}
        </div>
        <Value key={type} table={table} name={name} facts={facts} version={version} save={save} onChanged={refresh} />
      </>
    );
  };
  return (
    <div class="key-pane" ref={pane}>
      <div class="back"><Button kind="bare" icon="left" onClick={onBack}>{t('data.back')}</Button></div>
      <Card title={<code>{preview(name)}</code>} aside={<Button onClick={refresh}>{t('data.refresh')}</Button>} class="stack key-view">
        {asked.value && <Trouble error={asked.error} />}
        <Answer asked={asked}>{content}</Answer>
        {props.onTime && <KeyHistory table={table.name} name={name} version={version} onChoose={props.onTime} />}
        {prompt}
      </Card>
    </div>
  );
}

function LinkButton({ table, name }: { table: Source; name: Bytes }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button icon="link" onClick={() => setOpen(true)}>{t('data.link')}</Button>
      {isOpen && (
        <Dialog title={t('data.link')} onClose={() => setOpen(false)}>
          <Copyable text={`${location.origin}${location.pathname}#${formatPosition({ key: name, asOf: table.asOf })}`} />
          <p class="hint">{t('data.linkHint')}</p>
        </Dialog>
      )}
    </>
  );
}

function Value({ facts: { type, length }, ...props }: ValueProps & { facts: KeyFacts }): JSX.Element | null {
  if (!isKnownType(type)) return null;
  if (type === 'string') return <TextValue key={props.version} {...props} type={type} />;
  if (type === JSON_TYPE) return <JsonValue {...props} size={length} />;
  return type === 'stream' ? <StreamValue {...props} /> : <Elements {...props} type={type} />;
}

function JsonValue(props: ValueProps & { size: number }): JSX.Element {
  const [form, setForm] = useState<ValueForm>('tree');
  const hasText = props.size <= MAX_EDIT_BYTES;
  return (
    <>
      {hasText && <FormSwitch value={form} onChange={setForm} />}
      {hasText && form === 'raw' ? <TextValue key={props.version} {...props} type={JSON_TYPE} /> : <JsonDocument {...props} />}
    </>
  );
}

function StreamValue(props: ValueProps): JSX.Element {
  const [{ part, entry }, show] = useState<{ part: 'entries' | 'groups'; entry?: string }>({ part: 'entries' });
  return (
    <>
      <span>
        <Switch label={t('view')} value={part} onChange={(chosen) => show({ part: chosen })} choices={[{ value: 'entries', text: t('group.entries') }, { value: 'groups', text: t('group.all') }]} />
      </span>
      {part === 'entries' ? <Elements {...props} type="stream" initialSearch={entry} /> : <StreamGroups {...props} onShowEntry={(id) => show({ part: 'entries', entry: id })} />}
    </>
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
    <>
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
    </>
  );
}

function TextValue(props: ValueProps & { type: TextType }): JSX.Element {
  const asked = useAsked(() => readText(props.table, props.name, props.type), []);
  return <Answer asked={asked}>{(value) => <TextForm {...props} value={value} />}</Answer>;
}

function TextForm({ table, name, type, value, save, onChanged }: ValueProps & { type: TextType; value: Bytes }): JSX.Element {
  const isPartial = value.length > MAX_EDIT_BYTES;
  const hasTree = useMemo(() => type === 'string' && !isPartial && isJsonContainer(value), [type, isPartial, value]);
  const [form, setForm] = useState<ValueForm>('raw');
  const [draft, setDraft] = useState(() => draftOf(isPartial ? trimmedUtf8(value) : value));
  const [submit, order] = useOrder(async () => save(saveText(name, type, value, valueOf(draft))), () => {
    note(t('data.saved'));
    onChanged();
  });
  const formSwitch = hasTree && <FormSwitch value={form} onChange={setForm} />;
  if (form === 'tree') return <>{formSwitch}<JsonTree text={value} /></>;
  return (
    <form onSubmit={(event) => { event.preventDefault(); void submit(); }}>
      {formSwitch}
      {isPartial && <p class="notice">{t('data.partial', { size: say.bytes(MAX_EDIT_BYTES) })}</p>}
      <ValueField draft={draft} onChange={setDraft} readOnly={isPartial || table.asOf !== undefined} />
      <Trouble error={order.error} />
      {!isPartial && !table.asOf && <footer><Button kind="main" type="submit" busy={order.busy}>{t('save')}</Button></footer>}
    </form>
  );
}
