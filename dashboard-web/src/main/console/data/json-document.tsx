/** A JSON key as a tree, in which one node at a time is edited or removed. */
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { useAsked } from '../live/asked';
import { Confirm } from '../ui/dialog';
import { FormDialog } from '../ui/form-dialog';
import { Answer, Button, Trouble } from '../ui/parts';
import { say, t } from '../words/words';
import { formatJson, toText, type Bytes } from './bytes';
import type { Source } from './client';
import { removeJsonNode, setJsonNode } from './edits';
import { draftOf, ValueField, valueOf } from './fields';
import { previewJson, type JsonNode } from './json';
import { JsonTree } from './json-tree';
import type { Save } from './overwrite';
import { ValueButton } from './value-view';
import { keyClip, MAX_EDIT_BYTES, readValue, wholeClip } from './values';

/** A larger document is read only after a click. */
const AT_ONCE_BYTES = 4 << 20;

interface Props {
  table: Source;
  name: Bytes;
  size: number;
  version: number;
  save: Save;
  onChanged: () => void;
}

export function JsonDocument(props: Props): JSX.Element {
  const [isWanted, setWanted] = useState(props.size <= AT_ONCE_BYTES);
  return isWanted ? <Document {...props} /> : <span><Button onClick={() => setWanted(true)}>{t('json.load', { size: say.bytes(props.size) })}</Button></span>;
}

function Document({ table, name, size, version, save, onChanged }: Props): JSX.Element {
  const asked = useAsked(() => readValue(table, keyClip(name, ['JSON.GET', name], size)), []);
  const { again } = asked;
  const [firstVersion] = useState(version);
  // The old tree stays until the new text is there, so that its nodes stay open.
  useEffect(() => {
    if (version !== firstVersion) again();
  }, [version, firstVersion, again]);
  const [editing, setEditing] = useState<JsonNode>();
  const [removing, setRemoving] = useState<JsonNode>();
  const actions = (node: JsonNode): JSX.Element => (
    <span class="controls">
      {node.text.startsWith('"') && <ValueButton table={table} name={node.path} clip={wholeClip(node.text)} />}
      {!table.asOf && node.path !== '$' && node.text.length + '[]'.length <= MAX_EDIT_BYTES && (
        <span class="on-hover">
          <Button kind="bare" onClick={() => setEditing(node)}>{t('data.edit')}</Button>
          <Button kind="bare" onClick={() => setRemoving(node)}>{t('data.remove')}</Button>
        </span>
      )}
    </span>
  );
  return (
    <>
      {asked.value !== undefined && <Trouble error={asked.error} />}
      <Answer asked={asked}>{(text) => <JsonTree text={text} actions={actions} />}</Answer>
      {editing && <NodeDialog node={editing} submit={(text) => save(setJsonNode(name, editing, text)).then(onChanged)} onClose={() => setEditing(undefined)} />}
      {removing && (
        <Confirm title={t('data.removeElement')} text={<code>{previewJson(removing.path)}</code>} action={t('data.remove')}
          order={() => save(removeJsonNode(name, removing)).then(onChanged)} onClose={() => setRemoving(undefined)} />
      )}
    </>
  );
}

function NodeDialog({ node, submit, onClose }: { node: JsonNode; submit: (text: Bytes) => Promise<void>; onClose: () => void }): JSX.Element {
  const [draft, setDraft] = useState(() => {
    const plain = draftOf(node.text);
    return { ...plain, typed: formatJson(toText(node.text) ?? '') ?? plain.typed };
  });
  return (
    <FormDialog title={previewJson(node.path)} action={t('save')} submit={async () => submit(valueOf(draft))} onClose={onClose}>
      <ValueField draft={draft} onChange={setDraft} />
    </FormDialog>
  );
}
