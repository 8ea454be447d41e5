/** Parts shared by the pages for branches, backups and recovery. */
import { useEffect } from 'preact/hooks';
import type { Job } from '../api/types';
import { withLocalTimes } from '../derive/times';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { jobTitle } from '../words/jobs';
import { say, t } from '../words/words';
import { isUnderWay, JobLine } from './job-line';
import { Text } from './parts';
import { Link, to } from './route';

interface FieldProps {
  value: string;
  onInput: (value: string) => void;
}

export function RetentionField({ value, onInput }: FieldProps) {
  return <Text label={t('retention')} value={value} onInput={onInput} required maxLength={20} hint={t('retention.hint')} />;
}

export function NewNameField({ value, onInput }: FieldProps) {
  return <Text label={t('restore.name')} value={value} onInput={onInput} required maxLength={127} />;
}

export function NewPasswordField({ value, onInput }: FieldProps) {
  return <Text label={t('password')} value={value} onInput={onInput} type="password" autocomplete="new-password" maxLength={512} hint={t('restore.passwordHint')} />;
}

export function TtlField({ label, value, onInput }: FieldProps & { label: string }) {
  return <Text label={label} value={value} onInput={onInput} placeholder={t('never')} maxLength={20} hint={t('ttl.hint')} />;
}

/** The matching jobs that are running, and the outcome of the newest one. `onEnded` must be a stable function. */
export function RelatedJobs({ matches, onEnded }: { matches: (job: Job) => boolean; onEnded: () => void }) {
  const jobs = useStore(picture).jobs.filter(matches);
  const running = jobs.filter(isUnderWay);
  const ended = jobs.filter((job) => !isUnderWay(job)).map((job) => job.id).join();
  const newestId = Math.max(...jobs.map((job) => job.id));
  const outcome = jobs.find((job) => job.id === newestId && !isUnderWay(job));
  useEffect(() => {
    if (ended) onEnded();
  }, [ended, onEnded]);
  return (
    <>
      {running.map((job) => <div key={job.id}><JobLine job={job} />{job.waiting && <p class="hint">{withLocalTimes(job.waiting)}</p>}</div>)}
      {outcome && (
        <p class={outcome.status === 'failed' ? 'notice error' : 'notice'}>
          <Link to={to.job(outcome.id)}>{jobTitle(outcome)}</Link> · {t(`jobs.${outcome.status}`)} · {withLocalTimes(outcome.error) || say.clock(outcome.finishedAt ?? outcome.createdAt)}
        </p>
      )}
    </>
  );
}
