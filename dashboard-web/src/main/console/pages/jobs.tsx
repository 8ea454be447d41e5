/** What the manager does in several steps, and one such job with its steps. */
import { useState } from 'preact/hooks';
import { jobs as api } from '../api/manager';
import type { Job, JobStatus } from '../api/types';
import { restoredTable } from '../derive/restore';
import { withLocalTimes } from '../derive/times';
import { useAsked } from '../live/asked';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { Controls, isUnderWay, JOB_TONES, partDone, Priority, Progress } from '../ui/job-line';
import { Answer, Badge, Bar, Button, Card, Page, Quiet, Switch } from '../ui/parts';
import { Link, to } from '../ui/route';
import { Rows } from '../ui/rows';
import { jobTitle, stepText } from '../words/jobs';
import { say, t } from '../words/words';

type Filter = 'all' | JobStatus;

export function JobsPage() {
  const { jobs } = useStore(picture);
  const [filter, setFilter] = useState<Filter>('all');
  const [older, setOlder] = useState<Job[]>([]);
  const [ended, setEnded] = useState(false);
  const all = [...jobs, ...older.filter((job) => job.id < (jobs.at(-1)?.id ?? Infinity))];
  const shown = all.filter((job) => filter === 'all' || job.status === filter);
  const more = async () => {
    const page = await api.page({ before: all.at(-1)?.id, limit: 200 });
    setOlder((before) => [...before, ...page.jobs]);
    setEnded(page.jobs.length === 0);
  };
  return (
    <Page title={t('jobs')} beside={
      <Switch label={t('state')} value={filter} onChange={setFilter} choices={(['all', 'running', 'done', 'failed'] as const).map((value) => ({ value, text: t(`jobs.${value}`) }))} />
    }>
      {shown.length === 0 ? <Quiet>{t('jobs.none')}</Quiet> : <JobRows jobs={shown} />}
      {all.length >= 100 && !ended && <Button onClick={() => void more()}>{t('older')}</Button>}
    </Page>
  );
}

function JobRows({ jobs }: { jobs: Job[] }) {
  return (
    <Rows label={t('jobs')} items={jobs} keyOf={(job) => job.id} open={(job) => to.job(job.id)} columns={[
      { title: t('job'), width: 'minmax(0, 2fr)', cell: (job) => <Link to={to.job(job.id)}>{jobTitle(job)}</Link> },
      { title: t('state'), width: '7rem', by: (job) => job.status, cell: (job) => <Badge tone={JOB_TONES[job.status]}>{t(`jobs.${job.status}`)}</Badge> },
      { title: t('progress'), wide: true, cell: (job) => (isUnderWay(job) ? <Bar part={partDone(job)} tone="good" label={say.percent(partDone(job))} /> : '') },
      { title: t('by'), wide: true, width: '8rem', cell: (job) => job.by || '–' },
      { title: t('started'), width: '8rem', by: (job) => job.createdAt, cell: (job) => <span title={say.clock(job.createdAt)}>{say.ago(job.createdAt)}</span> },
    ]} />
  );
}

export function JobPage({ id }: { id: number }) {
  const live = useStore(picture).jobs.find((job) => job.id === id);
  const asked = useAsked(() => api.one(id), [id], live ? 0 : 2000);
  const job = live ?? asked.value;
  if (!job) return <Page title={t('job.number', { id: String(id) })}><Answer asked={asked}>{() => null}</Answer></Page>;
  const restored = restoredTable(job);
  const table = restored ?? job.table;
  const subject = table ? <Link to={to.table(table)}>{table}</Link> : job.nodeId === undefined ? '–' : <Link to={to.node(job.nodeId)}>{t('node.name', { id: job.nodeId })}</Link>;
  return (
    <Page title={jobTitle(job)} beside={<Badge tone={JOB_TONES[job.status]}>{t(`jobs.${job.status}`)}</Badge>} actions={<Controls job={job} />}>
      {isUnderWay(job) && <Progress job={job} />}
      {job.error && <p class="notice error" role="alert">{withLocalTimes(job.error)}</p>}
      {job.waiting && <p class="notice">{withLocalTimes(job.waiting)}</p>}
      {job.result?.dropped && <p class="notice">{t('inPlace.dropped', { state: job.result.dropped })}</p>}
      {job.result?.unconfirmed && <p class="notice">{t('job.unconfirmed', { nodes: job.result.unconfirmed })}</p>}
      <dl class="facts">
        <div><dt>{t('job.about.what')}</dt><dd>{subject}</dd></div>
        {restored && job.table && job.status === 'done' && !job.result?.discarded && <div><dt>{t('inPlace.keptAs')}</dt><dd><Link to={to.table(job.table)}>{job.table}</Link></dd></div>}
        <div><dt>{t('by')}</dt><dd>{job.by || '–'}</dd></div>
        <div><dt>{t('started')}</dt><dd>{say.clock(job.createdAt)}</dd></div>
        <div><dt>{t('took')}</dt><dd>{job.finishedAt ? took(job.createdAt, job.finishedAt) : '–'}</dd></div>
      </dl>
      <Priority job={job} />
      <Card title={t('job.steps')}>
        <ol class="steps">
          {job.steps.map((step) => (
            <li key={step.name} class={step.status} aria-current={step.status === 'running' ? 'step' : undefined}>
              <b>{stepText(step)}</b>
              <small>{step.startedAt && step.finishedAt ? took(step.startedAt, step.finishedAt) : t(`step.${step.status}`)}</small>
            </li>
          ))}
        </ol>
      </Card>
    </Page>
  );
}

function took(from: string, to_: string): string {
  const ms = Date.parse(to_) - Date.parse(from);
  return ms < 1000 ? say.micros(ms * 1000) : say.duration(ms / 1000);
}
