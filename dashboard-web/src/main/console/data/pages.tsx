/** Steps through the pages of a cursor. Only one page is held. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useAsked, type Asked } from '../live/asked';
import { Button } from '../ui/parts';
import { t } from '../words/words';
import { FIRST_PAGE, type Page } from './keys';

/** A change of `version` reads the same page again. For another source, mount the component anew. */
export function usePages<T>(load: (cursor: string) => Promise<Page<T>>, version: number): [Asked<Page<T>>, JSX.Element | false] {
  const [cursors, setCursors] = useState<string[]>([]);
  const cursor = cursors.at(-1) ?? FIRST_PAGE;
  const asked = useAsked(() => load(cursor), [cursor, version]);
  const next = asked.value?.next;
  return [asked, (cursors.length > 0 || next !== undefined) && (
    <span class="controls">
      <Button disabled={cursors.length === 0} onClick={() => setCursors(cursors.slice(0, -1))}>{t('page.previous')}</Button>
      <Button disabled={next === undefined} onClick={() => next !== undefined && setCursors([...cursors, next])}>{t('page.next')}</Button>
    </span>
  )];
}

const STEP_ITEMS = 100;

/** The items of a `ul`, of which a click shows more. */
export function Stepwise<T>({ items, children }: { items: T[]; children: (item: T) => JSX.Element }): JSX.Element {
  const [count, setCount] = useState(STEP_ITEMS);
  return (
    <>
      {items.slice(0, count).map((item) => children(item))}
      {items.length > count && <li><button type="button" class="more" onClick={() => setCount(2 * count)}>{t('tree.showMore', { count: items.length - count })}</button></li>}
    </>
  );
}
