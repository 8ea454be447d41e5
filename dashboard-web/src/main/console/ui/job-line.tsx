/** A job that is under way, in one line with what can be done about it; and all of it. */
import { jobs } from '../api/manager';
import type { Job } from '../api/types';
import type { Tone } from '../derive/health';
import { jobTitle } from '../words/jobs';
import { say, t } from '../words/words';
import { useOrder } from './orders';
import { Bar, Button, Card, For } from './parts';
import { Link, to } from './route';

export const JOB_TONES: Record<Job['status'], Tone> = { running: 'quiet', paused: 'warning', cancelling: 'warning', done: 'good', failed: 'error', cancelled: 'quiet' };

export function isUnderWay(job: Job): boolean {
  return job.status === 'running' || job.status === 'paused' || job.status === 'cancelling';
}

/** By reported work, bytes or slots where there are any, else by steps. */
export function partDone(job: Job): number {
  if (job.work && job.work.total > 0) return job.work.done / job.work.total;
  if (job.bytes && job.bytes.total > 0) return job.bytes.done / job.bytes.total;
  if (job.slots && job.slots.total > 0) return job.slots.done / job.slots.total;
  const [done = 0, all = 1] = job.progress.split('/').map(Number);
  return done / Math.max(1, all);
}

export function JobLine({ job }: { job: Job }) {
  return (
    <div class="job-line">
      <Link to={to.job(job.id)}>{jobTitle(job)}</Link>
      <Progress job={job} />
      <Controls job={job} />
    </div>
  );
}

export function Progress({ job }: { job: Job }) {
  const words = [say.percent(partDone(job))];
  if (job.status !== 'running') words.push(t(`jobs.${job.status}`));
  if (job.work && job.work.total > 0) words.push([job.work.done, job.work.total].map(job.work.unit === 'bytes' ? say.bytes : say.whole).join(' / '));
  if (job.slots) words.push(t('job.slots', { done: job.slots.done, total: job.slots.total }));
  if (job.bytes && job.status === 'running') words.push(t('job.speed', { bytes: say.bytes(job.bytes.perSecond) }));
  if (job.etaSeconds !== undefined && job.status === 'running') words.push(t('job.left', { time: say.duration(job.etaSeconds) }));
  if (job.heldBack?.length) words.push(t('job.held'));
  return <div class="progress"><Bar part={partDone(job)} tone="good" /><small>{words.join(' · ')}</small></div>;
}

/** Where and why admission control slows a job down, and the operator's choice between clients and speed. */
export function Priority({ job }: { job: Job }) {
  const other = job.priority === 'speed' ? 'clients' : 'speed';
  const [order, state] = useOrder((priority: Job['priority']) => jobs.prefer(job.id, priority));
  if (!job.priority) return null;
  return (
    <Card title={t('job.priority')}>
      <p>{t(`jobPriority.${job.priority}`)}</p>
      {job.heldBack?.map((held) => (
        <p class="notice" key={`${String(held.nodeId)} ${held.work}`}>
          {t(`jobHeld.${held.reason}`, { node: held.nodeId, time: say.duration(held.seconds), share: say.percent(held.cpuPercent / 100), bytes: say.bytes(held.bytesPerSecond) })}
        </p>
      ))}
      <For role="operator"><p><Button busy={state.busy} onClick={() => void order(other)}>{t(`jobPrefer.${other}`)}</Button></p></For>
    </Card>
  );
}

export function Controls({ job }: { job: Job }) {
  const [order, state] = useOrder((what: 'pause' | 'resume' | 'cancel') => jobs.control(job.id, what));
  const can = job.controls ?? [];
  if (can.length === 0) return null;
  return (
    <For role="operator">
      <span class="controls">
        {can.includes('pause') && <Button icon="pause" busy={state.busy} onClick={() => void order('pause')}>{t('job.pause')}</Button>}
        {can.includes('resume') && <Button icon="play" busy={state.busy} onClick={() => void order('resume')}>{t('job.resume')}</Button>}
        {can.includes('cancel') && <Button icon="close" busy={state.busy} onClick={() => void order('cancel')}>{t('job.cancel')}</Button>}
      </span>
    </For>
  );
}
