/** The elements of a hash, list, set, sorted set or stream. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Confirm } from '../ui/dialog';
import { FormDialog } from '../ui/form-dialog';
import { useOrder } from '../ui/orders';
import { Answer, Button, Switch, Trouble } from '../ui/parts';
import { say, t } from '../words/words';
import type { Bytes } from './bytes';
import type { Source } from './client';
import { addElement, removeElement, replaceElement, setFieldTtl } from './edits';
import { checkedTtl, TtlField, useElementFields } from './fields';
import type { CollectionType, Element } from './keys';
import type { Save } from './overwrite';
import { usePages } from './pages';
import { readRows, type Query, type Row } from './rows';
import { previewClip, ValueCell } from './value-view';
import { MAX_EDIT_BYTES, readComparable } from './values';

const ID_TITLES = { hash: 'data.field', list: 'data.index', zset: 'data.score', stream: 'data.entryId' } as const;
/** An entry id between 2001 and 2286 is taken for a time. */
const TIME_ID = /^\d{13}(?=-)/;

interface Props {
  table: Source;
  name: Bytes;
  type: CollectionType;
  version: number;
  save: Save;
  onChanged: () => void;
}

type Action = 'edit' | 'remove' | 'ttl';

/** The row that a dialog is about. */
interface Target {
  action: Action;
  row: Row;
  element: Element;
}

export function Elements({ initialSearch = '', ...props }: Props & { initialSearch?: string }): JSX.Element {
  const { table, name, type } = props;
  const [typed, setTyped] = useState(initialSearch);
  const [query, setQuery] = useState<Query>({ key: name, type, search: initialSearch, descending: false });
  const [adding, setAdding] = useState(false);
  const onTyped = (text: string): void => {
    setTyped(text);
    if (text === '') setQuery({ ...query, search: '' });
  };
  return (
    <>
      <form class="element-search" role="search" onSubmit={(event) => { event.preventDefault(); setQuery({ ...query, search: typed }); }}>
        <input type="search" aria-label={t('data.findInKey')} placeholder={t('data.findInKey')} title={t('data.findHint')} value={typed} maxLength={256} spellcheck={false}
          onInput={(event) => onTyped(event.currentTarget.value)} />
        <Button type="submit">{t('data.find')}</Button>
        {(type === 'zset' || type === 'stream') && (
          <Switch label={t('data.order')} value={query.descending ? 'down' : 'up'} onChange={(order) => setQuery({ ...query, descending: order === 'down' })}
            choices={[{ value: 'up', text: t(`dataOrder.${type}.up`) }, { value: 'down', text: t(`dataOrder.${type}.down`) }]} />
        )}
        {!table.asOf && <Button icon="plus" onClick={() => setAdding(true)}>{t('data.addElement')}</Button>}
      </form>
      <Rows key={`${query.descending} ${query.search}`} {...props} query={query} />
      {adding && <ElementDialog {...props} onClose={() => setAdding(false)} />}
    </>
  );
}

function Rows({ query, ...props }: Props & { query: Query }): JSX.Element {
  const { table, name, type, version, save, onChanged } = props;
  const [asked, pager] = usePages((cursor) => readRows(table, query, cursor), version);
  const [target, setTarget] = useState<Target>();
  const [open, opening] = useOrder(async (action: Action, row: Row): Promise<Target> => (
    { action, row, element: { id: await readComparable(table, row.id), value: await readComparable(table, row.value) } }), setTarget);
  const close = (): void => setTarget(undefined);
  return (
    <>
      <Trouble error={opening.error} />
      <Answer asked={asked} empty={({ items, next }) => items.length === 0 && (next === undefined ? t('data.noElements') : t('data.noElementsYet'))}>{({ items }) => (
        <table class="elements stacked">
          <thead>
            <tr>{type !== 'set' && <th>{t(ID_TITLES[type])}</th>}<th>{t('data.value')}</th>{items[0]?.ttlMs !== undefined && <th>TTL</th>}<td /></tr>
          </thead>
          <tbody>
            {items.map((row) => <Line key={`${row.id.start} ${row.value.start} ${row.value.rest?.digest}`} {...props} row={row} onAction={(action) => void open(action, row)} />)}
          </tbody>
        </table>
      )}</Answer>
      {pager}
      {target?.action === 'edit' && <ElementDialog {...props} element={target.element} onClose={close} />}
      {target?.action === 'ttl' && <FieldTtlDialog {...props} target={target} onClose={close} />}
      {target?.action === 'remove' && (
        <Confirm title={t('data.removeElement')} text={<code>{previewClip(type === 'hash' || type === 'stream' ? target.row.id : target.row.value)}</code>} action={t('data.remove')}
          order={() => save(removeElement(name, type, target.element)).then(onChanged)} onClose={close} />
      )}
    </>
  );
}

function Line({ table, name, type, row, onAction }: Props & { row: Row; onAction: (action: Action) => void }): JSX.Element {
  const { id, value, ttlMs } = row;
  const title = type === 'set' || type === 'zset' ? name : `${name} ${id.start}`;
  const time = type === 'stream' && TIME_ID.exec(id.start);
  // A command has to spell out the element's name.
  const canChange = !table.asOf && (type === 'set' || type === 'zset' ? value : id).size <= MAX_EDIT_BYTES;
  const ttl = ttlMs !== undefined && (ttlMs < 0 ? t('data.noTtl') : say.duration(ttlMs / 1000));
  return (
    <tr>
      {type !== 'set' && <td class="element-id"><ValueCell table={table} name={name} clip={id} />{time && <small>{say.clock(Number(time[0]))}</small>}</td>}
      <td class="element-value">{type === 'stream' ? <EntryFields table={table} title={title} row={row} /> : <ValueCell table={table} name={title} clip={value} />}</td>
      {ttl && <td class="element-ttl">{canChange ? <Button kind="bare" title={t('data.setFieldTtl')} onClick={() => onAction('ttl')}>{ttl}</Button> : ttl}</td>}
      <td>
        {canChange && type !== 'stream' && value.size <= MAX_EDIT_BYTES && <Button kind="bare" onClick={() => onAction('edit')}>{t('data.edit')}</Button>}
        {canChange && <Button kind="bare" onClick={() => onAction('remove')}>{t('data.remove')}</Button>}
      </td>
    </tr>
  );
}

function EntryFields({ table, title, row }: { table: Source; title: Bytes; row: Row }): JSX.Element {
  // An entry may repeat a field.
  const numbered = row.fields.map(([field, value], number) => ({ field, value, number }));
  return (
    <dl class="entry-fields">
      {numbered.map(({ field, value, number }) => (
        <div key={number}><dt><code>{previewClip(field)}</code></dt><dd><ValueCell table={table} name={`${title} ${field.start}`} clip={value} /></dd></div>
      ))}
      {row.omittedFields > 0 && <small>{t('data.moreFields', { count: row.omittedFields })}</small>}
    </dl>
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

function FieldTtlDialog({ name, target, save, onChanged, onClose }: Props & { target: Target; onClose: () => void }): JSX.Element {
  const { ttlMs = -1 } = target.row;
  const [typed, setTyped] = useState(ttlMs < 0 ? '' : String(Math.ceil(ttlMs / 1000)));
  const submit = async (): Promise<void> => {
    await save(setFieldTtl(name, target.element, checkedTtl(typed)));
    onChanged();
  };
  return (
    <FormDialog title={t('data.setFieldTtl')} action={t('save')} submit={submit} onClose={onClose}>
      <code class="clipped">{previewClip(target.row.id)}</code>
      <TtlField value={typed} onInput={setTyped} />
    </FormDialog>
  );
}
