/** Shows and downloads a value that is too long, or too structured, for a table cell. */
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { useAsked } from '../live/asked';
import { Dialog } from '../ui/dialog';
import { saveFile } from '../ui/download';
import { useOrder } from '../ui/orders';
import { Answer, Button, Switch, Trouble } from '../ui/parts';
import { say, t } from '../words/words';
import { escape, formatJson, preview, toArray, toText, trimmedUtf8, type Bytes } from './bytes';
import type { Source } from './client';
import { draftOf, ValueField } from './fields';
import { isContainer } from './json';
import { JsonTree } from './json-tree';
import { MAX_EDIT_BYTES, readValue, type Clip } from './values';

/** A longer value gets a button that opens it. */
const SHORT_BYTES = 120;
const MAX_FILE_NAME_CHARS = 100;

interface Props {
  table: Source;
  /** For the title and the file. */
  name: Bytes;
  clip: Clip;
}

export const previewClip = ({ start, rest }: Clip): string => preview(rest ? trimmedUtf8(start) : start);

export const isJsonContainer = (value: Bytes): boolean => isContainer(value) && formatJson(toText(value) ?? '') !== undefined;

export function DownloadButton({ table, name, clip, extension }: Props & { extension?: string }): JSX.Element {
  const [download, order] = useOrder(async () => {
    const value = await readValue(table, clip);
    const stem = escape(name).replace(/[^\p{L}\p{N}.-]+/gu, '_').slice(0, MAX_FILE_NAME_CHARS) || 'value';
    saveFile(`${stem}.${extension ?? (toText(value) === undefined ? 'bin' : 'txt')}`, new Blob([toArray(value)], { type: 'application/octet-stream' }));
  });
  return <><Button icon="download" busy={order.busy} onClick={() => void download()}>{t('data.download')}</Button><Trouble error={order.error} /></>;
}

export function ValueCell(props: Props): JSX.Element {
  return <><code class="clipped">{previewClip(props.clip)}</code><ValueButton {...props} /></>;
}

/** Absent for short plain text. */
export function ValueButton(props: Props): JSX.Element | null {
  const { start, size } = props.clip;
  const [isOpen, setOpen] = useState(false);
  if (size <= SHORT_BYTES && !isContainer(start) && toText(start) !== undefined) return null;
  return (
    <>
      <button type="button" class="open-value" onClick={() => setOpen(true)}>{t('data.open', { size: say.bytes(size) })}</button>
      {isOpen && <ValueDialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

function ValueDialog({ onClose, ...props }: Props & { onClose: () => void }): JSX.Element {
  const asked = useAsked(() => readValue(props.table, props.clip, MAX_EDIT_BYTES), []);
  return (
    <Dialog title={preview(props.name)} onClose={onClose} wide>
      <Answer asked={asked}>{(value) => <Content value={value} isPartial={props.clip.size > MAX_EDIT_BYTES} />}</Answer>
      <footer class="controls wrap"><DownloadButton {...props} /></footer>
    </Dialog>
  );
}

function Content({ value, isPartial }: { value: Bytes; isPartial: boolean }): JSX.Element {
  const hasTree = useMemo(() => !isPartial && isJsonContainer(value), [value, isPartial]);
  const [form, setForm] = useState<ValueForm>(hasTree ? 'tree' : 'raw');
  const [draft, setDraft] = useState(() => draftOf(isPartial ? trimmedUtf8(value.slice(0, MAX_EDIT_BYTES)) : value));
  return (
    <>
      {isPartial && <p class="notice">{t('data.partial', { size: say.bytes(MAX_EDIT_BYTES) })}</p>}
      {hasTree && <FormSwitch value={form} onChange={setForm} />}
      {form === 'tree' ? <JsonTree text={value} /> : <ValueField draft={draft} onChange={setDraft} readOnly />}
    </>
  );
}

export type ValueForm = 'tree' | 'raw';

export function FormSwitch({ value, onChange }: { value: ValueForm; onChange: (form: ValueForm) => void }): JSX.Element {
  return <span><Switch label="JSON" value={value} onChange={onChange} choices={[{ value: 'tree', text: t('json.tree') }, { value: 'raw', text: t('json.raw') }]} /></span>;
}
