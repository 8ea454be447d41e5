/** The elements of a hash, list, set, sorted set or stream. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Confirm } from '../ui/dialog';
import { FormDialog } from '../ui/form-dialog';
import { Answer, Button } from '../ui/parts';
import { t } from '../words/words';
import { escape, toText, type Bytes } from './bytes';
import { write, type Source } from './client';
import { useElementFields } from './fields';
import { addCommand, readElements, removeCommand, replaceCommand, type CollectionType, type Element } from './keys';
import { usePages } from './pages';

const PREVIEW_CHARS = 300;
const ID_TITLES = { hash: 'data.field', list: 'data.index', zset: 'data.score', stream: 'data.entryId' } as const;

interface Props {
  table: Source;
  name: Bytes;
  type: CollectionType;
  version: number;
  onChanged: () => void;
}

export function preview(value: Bytes): string {
  const text = escape(value);
  return text.length > PREVIEW_CHARS ? `${text.slice(0, PREVIEW_CHARS)}…` : text;
}

export function Elements(props: Props): JSX.Element {
  const { table, name, type, version, onChanged } = props;
  const [asked, pager] = usePages((cursor) => readElements(table, name, type, cursor), version);
  const [editing, setEditing] = useState<{ element?: Element }>();
  const [removing, setRemoving] = useState<Element>();
  return (
    <>
      <Answer asked={asked}>{({ items }) => (
        <table class="elements">
          <thead><tr>{type !== 'set' && <th>{t(ID_TITLES[type])}</th>}<th>{t('data.value')}</th><td /></tr></thead>
          <tbody>
            {items.map((element) => (
              <tr key={`${element.id} ${element.value}`}>
                {type !== 'set' && <td><code>{preview(element.id)}</code></td>}
                <td><code>{type === 'stream' ? toText(element.value) : preview(element.value)}</code></td>
                <td>
                  {!table.asOf && type !== 'stream' && <Button kind="bare" onClick={() => setEditing({ element })}>{t('data.edit')}</Button>}
                  {!table.asOf && <Button kind="bare" onClick={() => setRemoving(element)}>{t('data.remove')}</Button>}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}</Answer>
      <span class="controls wrap">{!table.asOf && <Button icon="plus" onClick={() => setEditing({})}>{t('data.addElement')}</Button>}{pager}</span>
      {editing && <ElementDialog {...props} element={editing.element} onClose={() => setEditing(undefined)} />}
      {removing && (
        <Confirm title={t('data.removeElement')} text={<code>{preview(type === 'hash' || type === 'stream' ? removing.id : removing.value)}</code>} action={t('data.remove')}
          order={() => write(table, [removeCommand(name, type, removing)]).then(onChanged)} onClose={() => setRemoving(undefined)} />
      )}
    </>
  );
}

function ElementDialog({ table, name, type, element, onChanged, onClose }: Props & { element?: Element; onClose: () => void }): JSX.Element {
  const [fields, typed] = useElementFields(type, element);
  const save = async (): Promise<void> => {
    await write(table, [element ? replaceCommand(name, type, element, typed()) : addCommand(name, type, typed())]);
    onChanged();
  };
  return <FormDialog title={element ? t('data.editElement') : t('data.addElement')} action={t('save')} submit={save} onClose={onClose}>{fields}</FormDialog>;
}
