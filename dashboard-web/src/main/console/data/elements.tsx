/** The elements of a hash, list, set, sorted set or stream. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Confirm } from '../ui/dialog';
import { FormDialog } from '../ui/form-dialog';
import { Answer, Button } from '../ui/parts';
import { t } from '../words/words';
import { preview, toText, type Bytes } from './bytes';
import type { Source } from './client';
import { addElement, removeElement, replaceElement } from './edits';
import { useElementFields } from './fields';
import { readElements, type CollectionType, type Element } from './keys';
import type { Save } from './overwrite';
import { usePages } from './pages';

const ID_TITLES = { hash: 'data.field', list: 'data.index', zset: 'data.score', stream: 'data.entryId' } as const;

interface Props {
  table: Source;
  name: Bytes;
  type: CollectionType;
  version: number;
  save: Save;
  onChanged: () => void;
}

export function Elements(props: Props): JSX.Element {
  const { table, name, type, version, save, onChanged } = props;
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
          order={() => save(removeElement(name, type, removing)).then(onChanged)} onClose={() => setRemoving(undefined)} />
      )}
    </>
  );
}

function ElementDialog({ name, type, element, save, onChanged, onClose }: Props & { element?: Element; onClose: () => void }): JSX.Element {
  const [fields, typed] = useElementFields(type, element);
  const submit = async (): Promise<void> => {
    await save(element ? replaceElement(name, type, element, typed()) : addElement(name, type, typed()));
    onChanged();
  };
  return <FormDialog title={element ? t('data.editElement') : t('data.addElement')} action={t('save')} submit={submit} onClose={onClose}>{fields}</FormDialog>;
}
