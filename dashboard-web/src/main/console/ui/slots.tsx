/** The slots of a table as a picture to look at and to choose from, by mouse, finger and keyboard. */
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { colourOf } from '../derive/colours';
import {
  add, between, followersOf, gridOf, has, ledBy, NO_SLOTS, slotAt, stepFrom, textOf, without, type Selection, type SlotPicture,
} from '../derive/slots';
import { useStore } from '../live/store';
import { say, t } from '../words/words';
import { drawChoice, drawSlots } from './slot-canvas';
import { dark } from './theme';

interface Props {
  table: string;
  picture: SlotPicture;
  selection: Selection;
  /** Without it the picture is only to look at. */
  onSelect?: (selection: Selection) => void;
}

const FINGERS = matchMedia('(pointer: coarse)').matches;

export function Slots({ table, picture, selection, onSelect }: Props) {
  const frame = useRef<HTMLDivElement>(null);
  const base = useRef<HTMLCanvasElement>(null);
  const top = useRef<HTMLCanvasElement>(null);
  const anchor = useRef(-1);
  const dragging = useRef<{ from: number; kept: Selection } | null>(null);
  const [width, setWidth] = useState(0);
  const [cursor, setCursor] = useState(-1);
  const [focused, setFocused] = useState(false);
  const [node, setNode] = useState(0);
  const isDark = useStore(dark);
  const { count } = picture;
  const grid = useMemo(() => gridOf(count, width, FINGERS), [count, width]);

  useLayoutEffect(() => {
    const resized = new ResizeObserver(([entry]) => setWidth(Math.floor(entry!.contentRect.width)));
    resized.observe(frame.current!);
    return () => resized.disconnect();
  }, []);
  useEffect(() => {
    if (width > 0) drawSlots(base.current!, grid, picture, node, isDark);
  }, [grid, width, picture, node, isDark]);
  useEffect(() => {
    if (width > 0) drawChoice(top.current!, grid, count, selection, cursor, focused);
  }, [grid, width, count, selection, cursor, focused, isDark]);

  const slotOf = (event: PointerEvent) => {
    const corner = top.current!.getBoundingClientRect();
    return slotAt(grid, count, event.clientX - corner.left, event.clientY - corner.top);
  };
  const press = (event: PointerEvent) => {
    const slot = slotOf(event);
    if (!onSelect || slot < 0 || event.button !== 0) return;
    if (event.pointerType === 'touch') {
      onSelect(has(selection, slot) ? without(selection, [between(slot, slot)]) : add(selection, [between(slot, slot)]));
      return;
    }
    const kept = event.ctrlKey || event.metaKey ? selection : NO_SLOTS;
    if (event.shiftKey && anchor.current >= 0) {
      onSelect(add(kept, [between(anchor.current, slot)]));
      return;
    }
    top.current!.setPointerCapture(event.pointerId);
    anchor.current = slot;
    dragging.current = { from: slot, kept };
    onSelect(add(kept, [between(slot, slot)]));
  };
  const move = (event: PointerEvent) => {
    const slot = slotOf(event);
    setCursor(slot);
    if (dragging.current && slot >= 0) onSelect?.(add(dragging.current.kept, [between(dragging.current.from, slot)]));
  };
  const type = (event: KeyboardEvent) => {
    const at = Math.max(0, cursor);
    const next = stepFrom(at, event.key, grid, count);
    if (next !== at || event.key.startsWith('Arrow')) {
      event.preventDefault();
      if (event.shiftKey && onSelect) {
        if (anchor.current < 0) anchor.current = at;
        onSelect([between(anchor.current, next)]);
      } else {
        anchor.current = next;
      }
      setCursor(next);
    } else if (onSelect && (event.key === ' ' || event.key === 'Enter')) {
      event.preventDefault();
      anchor.current = at;
      const one = [between(at, at)];
      onSelect(has(selection, at) ? without(selection, one) : add(selection, one));
    } else if (onSelect && event.key === 'a' && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      onSelect([{ from: 0, to: count - 1 }]);
    } else if (onSelect && event.key === 'Escape') {
      onSelect(NO_SLOTS);
    }
  };

  return (
    <div class="slots">
      <Leaders picture={picture} node={node} onNode={setNode} onSelect={onSelect} />
      <div class="slot-frame" ref={frame}>
        <canvas ref={base} aria-hidden="true" />
        <canvas ref={top} class="choice" tabIndex={0} role="application" aria-roledescription={t('slots.picture')}
          aria-label={t('slots.pictureOf', { table, count })} aria-describedby="slot-keys"
          onPointerDown={press} onPointerMove={move} onPointerUp={() => { dragging.current = null; }}
          onPointerLeave={() => !focused && setCursor(-1)} onKeyDown={type}
          onFocus={() => { setFocused(true); if (cursor < 0 && !dragging.current) setCursor(0); }} onBlur={() => setFocused(false)} />
      </div>
      <p class="slot-says" role="status">{cursor < 0 ? t('slots.point') : sayingOf(picture, cursor)}</p>
      <p class="hint" id="slot-keys">{onSelect ? t('slots.keysChoose') : t('slots.keysLook')}</p>
      <Marks picture={picture} />
    </div>
  );
}

/** One slot in a sentence, for eyes and for readers of the screen. */
function sayingOf(picture: SlotPicture, slot: number): string {
  const index = picture.rangeOf[slot] ?? -1;
  const range = picture.ranges[index];
  const marks = picture.marks[index];
  if (!range || !marks) return t('slots.nowhere', { slot: String(slot) });
  const followers = followersOf(range);
  const words = [t('slots.slot', { slot: String(slot) }), marks.leaderless ? t('slots.leaderless') : t('slots.leader', { node: range.leader })];
  if (followers.length > 0) {
    words.push(t('slots.followers', { nodes: followers.map((node) => (
      range.inStep && !range.inStep.includes(node) ? t('slots.behind', { node }) : String(node))).join(', ') }));
  }
  if (marks.moving) words.push(t('slots.learners', { nodes: range.learners!.join(', ') }));
  if (picture.hot.has(slot)) words.push(t('slots.hot'));
  if (range.term !== undefined) words.push(t('raft.slotTerm', { term: range.term }));
  else if (range.epoch !== undefined) words.push(t('slots.epoch', { epoch: range.epoch }));
  return words.join(' · ');
}

const SHOWN_LEADERS = 16;

/** The nodes with their colours; one of them makes its slots stand out. */
function Leaders({ picture, node, onNode, onSelect }: {
  picture: SlotPicture; node: number; onNode: (node: number) => void; onSelect?: (selection: Selection) => void;
}) {
  const isDark = useStore(dark);
  const [all, setAll] = useState(false);
  const led = new Map<number, number>();
  for (const range of picture.ranges) {
    for (const member of range.replicas) led.set(member, led.get(member) ?? 0);
    led.set(range.leader, (led.get(range.leader) ?? 0) + range.to - range.from + 1);
  }
  const nodes = [...led].sort((a, b) => a[0] - b[0]);
  return (
    <div class="leaders" role="group" aria-label={t('slots.leaders')}>
      {nodes.slice(0, all ? undefined : SHOWN_LEADERS).map(([id, slots]) => (
        <button key={id} type="button" class="leader" aria-pressed={id === node} title={t('slots.showNode', { node: id })}
          onClick={() => onNode(id === node ? 0 : id)} onDblClick={() => onSelect?.(ledBy(picture.ranges, id))}>
          <i style={{ background: colourOf(id, { dark: isDark }) }} />{t('node.name', { id })}<small>{say.whole(slots)}</small>
        </button>
      ))}
      {nodes.length > SHOWN_LEADERS && (
        <button type="button" class="leader" onClick={() => setAll(!all)}>{all ? t('less') : t('slots.moreNodes', { count: nodes.length - SHOWN_LEADERS })}</button>
      )}
      {node !== 0 && onSelect && (
        <button type="button" class="leader choose" onClick={() => onSelect(ledBy(picture.ranges, node))}>{t('slots.chooseNode', { node })}</button>
      )}
    </div>
  );
}

/** What the marks mean, of those that are there to be seen. */
function Marks({ picture }: { picture: SlotPicture }) {
  const some = (of: 'moving' | 'lagging' | 'leaderless') => picture.marks.some((marks) => marks[of]);
  return (
    <ul class="marks" aria-label={t('slots.marks')}>
      {some('leaderless') && <li><i class="mark leaderless" />{t('slots.leaderless')}</li>}
      {some('moving') && <li><i class="mark moving" />{t('slots.moving')}</li>}
      {some('lagging') && <li><i class="mark lagging" />{t('slots.lagging')}</li>}
      {picture.hot.size > 0 && <li><i class="mark hot" />{t('slots.hot')}</li>}
    </ul>
  );
}

/** The same as a list, for who does not see the picture or wants to copy. */
export function SlotList({ picture }: { picture: SlotPicture }) {
  return (
    <details class="slot-list">
      <summary>{t('slots.asList')}</summary>
      <ul>
        {picture.ranges.map((range) => <li key={range.from}><b>{textOf([range])}</b> {sayingOf(picture, range.from).split(' · ').slice(1).join(' · ')}</li>)}
      </ul>
    </details>
  );
}
