/** Chooses a point in time: by typing it, or with a slider below a chart of a table's writes. */
import type { Timeline } from '../api/restore';
import { positionIn, writeHistogram } from '../derive/restore';
import { nextSecondMs, readTime, zoneName } from '../derive/times';
import { say, t } from '../words/words';
import { Text } from './parts';

const BINS = 96;

/** How the console has read a typed time. */
export function chosenTime(typed: string): string {
  const time = readTime(typed);
  return time.kind === 'exact' ? say.clock(time.ms) : typed.trim() || t('restore.now');
}

export function TimeField({ value, onInput, placeholder }: { value: string; onInput: (value: string) => void; placeholder?: string }) {
  const { kind } = readTime(value);
  const zone = zoneName();
  return (
    <Text label={t('restore.at')} value={value} onInput={onInput} placeholder={placeholder} maxLength={64}
      hint={kind === 'exact' ? t('restore.atMeans', { time: chosenTime(value), zone }) : t('restore.atHint', { zone })}
      error={kind === 'invalid' ? t('restore.atInvalid', { zone }) : undefined} />
  );
}

export function WindowChart({ timeline, at, onChoose }: { timeline: Timeline; at: string; onChoose: (at: string) => void }) {
  const first = nextSecondMs(timeline.earliest) / 1000;
  const last = nextSecondMs(timeline.latest) / 1000;
  const time = readTime(at);
  const chosen = chosenTime(at);
  const bins = writeHistogram(timeline, BINS);
  const highest = Math.max(1, ...bins);
  // A small write can be the one to undo, so every bar has a minimum height.
  const bars = bins.map((bytes, x) => (bytes === 0 ? '' : `M${x + 0.1} 1v-${Math.max(0.06, bytes / highest)}h0.8V1z`)).join('');
  const marks = timeline.branches.map((branch) => (branch.at ? `M${positionIn(timeline, branch.at) * BINS} 0h0.15V1h-0.15z` : '')).join('');
  const choose = (seconds: number) => onChoose(seconds >= last ? '' : say.clock(seconds * 1000));
  return (
    <div class="restore-window">
      <svg viewBox={`0 0 ${BINS} 1`} preserveAspectRatio="none" aria-hidden="true"><path class="writes" d={bars} /><path class="marks" d={marks} /></svg>
      <input type="range" min={first} max={last} value={time.kind === 'exact' ? time.ms / 1000 : last} aria-label={t('restore.window')} aria-valuetext={chosen}
        onInput={(event) => choose(event.currentTarget.valueAsNumber)} />
      <p><small>{say.clock(Math.min(first * 1000, Date.parse(timeline.latest)))}</small><b>{chosen}</b><small>{say.clock(timeline.latest)}</small></p>
      {timeline.shortenedBy && <div class={['age', 'reshard'].includes(timeline.shortenedBy) ? 'hint' : 'notice warning'}>{t(`shortened.${timeline.shortenedBy}`)}</div>}
    </div>
  );
}
