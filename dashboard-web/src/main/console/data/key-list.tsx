/** The keys that match a pattern, as pages of a list or as a tree of prefixes. */
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { useAsked } from '../live/asked';
import { Icon } from '../ui/icons';
import { useOrder } from '../ui/orders';
import { Answer, Badge, Button, Trouble } from '../ui/parts';
import { say, t } from '../words/words';
import { fromText, preview, type Bytes } from './bytes';
import type { Source } from './client';
import { byName, findKeys, FIRST_PAGE, typeName, type Filter, type Key, type Page } from './keys';
import { Stepwise, usePages } from './pages';
import { levelOf, type Folder } from './prefixes';

const TREE_STEP_KEYS = 2000;
const MAX_TREE_KEYS = 50_000;
/** A row that is indented further has no room left. */
const MAX_DEPTH = 12;

interface Props {
  table: Source;
  filter: Filter;
  version: number;
  chosen?: Bytes;
  onChoose: (name: Bytes) => void;
}

const nothingFound = ({ items, next }: Page<Key>): string | false => items.length === 0 && (next === undefined ? t('data.noKeys') : t('data.noKeysYet'));

function KeyItem({ item, prefix = '', chosen, onChoose }: Pick<Props, 'chosen' | 'onChoose'> & { item: Key; prefix?: Bytes }): JSX.Element {
  return (
    <li>
      <button type="button" aria-pressed={item.name === chosen} onClick={() => onChoose(item.name)}>
        <code>{preview(item.name.slice(prefix.length) || item.name)}</code><Badge>{typeName(item.type)}</Badge>
      </button>
    </li>
  );
}

export function KeyList({ table, filter, version, ...choice }: Props): JSX.Element {
  const [asked, pager] = usePages((cursor) => findKeys(table, filter, cursor), version);
  return (
    <>
      <Answer asked={asked} empty={nothingFound}>{({ items }) => (
        <ul class="key-list" aria-label={t('data.keys')}>
          {items.toSorted(byName).map((item) => <KeyItem key={item.name} item={item} {...choice} />)}
        </ul>
      )}</Answer>
      {pager}
    </>
  );
}

interface TreeProps extends Props {
  /** Searches the whole table for this prefix. */
  onNarrow: (prefix: Bytes) => void;
}

/** No command lists prefixes, so the tree has the keys that were scanned so far. */
export function KeyTree(props: TreeProps): JSX.Element {
  const asked = useAsked(() => findKeys(props.table, props.filter, FIRST_PAGE, TREE_STEP_KEYS), [props.version]);
  const [separator, setSeparator] = useState(':');
  return (
    <>
      <Answer asked={asked} empty={(page) => page.next === undefined && nothingFound(page)}>{(first) => <ScannedKeys {...props} first={first} separator={fromText(separator)} />}</Answer>
      <label class="separator">{t('tree.separator')}<input value={separator} maxLength={4} spellcheck={false} onInput={(event) => setSeparator(event.currentTarget.value)} /></label>
    </>
  );
}

function ScannedKeys({ first, separator, ...props }: TreeProps & { first: Page<Key>; separator: Bytes }): JSX.Element {
  const [{ items, next }, setScanned] = useState(first);
  const [scanMore, order] = useOrder((cursor: string) => findKeys(props.table, props.filter, cursor, TREE_STEP_KEYS), (page) => (
    setScanned({ items: [...new Map([...items, ...page.items].map((key) => [key.name, key])).values()], next: page.next })));
  const root = useMemo(() => ({ prefix: '', keys: items }), [items]);
  return (
    <>
      <ul class="key-list tree" aria-label={t('data.keys')}><Level {...props} folder={root} separator={separator} depth={0} isPartial={next !== undefined} /></ul>
      <Trouble error={order.error} />
      <p class="hint">{next === undefined ? t('tree.all', { count: items.length }) : t('tree.some', { count: items.length })}</p>
      {next !== undefined && items.length < MAX_TREE_KEYS && <span><Button busy={order.busy} onClick={() => void scanMore(next)}>{t('tree.more')}</Button></span>}
    </>
  );
}

interface LevelProps extends TreeProps {
  folder: Folder;
  separator: Bytes;
  depth: number;
  isPartial: boolean;
}

function Level(props: LevelProps): JSX.Element {
  const { folder, separator, depth, chosen, onChoose } = props;
  const { folders, leaves } = useMemo(() => levelOf(folder, depth < MAX_DEPTH ? separator : ''), [folder, separator, depth]);
  const isOnly = folders.length === 1 && leaves.length === 0;
  return (
    <>
      <Stepwise items={folders}>{(each) => <FolderItem key={each.prefix} {...props} folder={each} parent={folder.prefix} isOnly={isOnly} />}</Stepwise>
      <Stepwise items={leaves}>{(item) => <KeyItem key={item.name} item={item} prefix={folder.prefix} chosen={chosen} onChoose={onChoose} />}</Stepwise>
    </>
  );
}

function FolderItem({ parent, isOnly, ...props }: LevelProps & { parent: Bytes; isOnly: boolean }): JSX.Element {
  const { folder, chosen, depth, isPartial, onNarrow } = props;
  const [isOpen, setOpen] = useState(isOnly || Boolean(chosen?.startsWith(folder.prefix)));
  return (
    <li>
      <button type="button" class="fold" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        <Icon name="right" size={14} /><code>{preview(folder.prefix.slice(parent.length))}</code><small>{say.whole(folder.keys.length)}{isPartial && '+'}</small>
      </button>
      {isOpen && (
        <ul>
          {isPartial && !isOnly && <li><button type="button" class="more" onClick={() => onNarrow(folder.prefix)}>{t('tree.narrow')}</button></li>}
          <Level {...props} depth={depth + 1} />
        </ul>
      )}
    </li>
  );
}
