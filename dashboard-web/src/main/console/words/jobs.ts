/** Jobs, steps and occurrences in words: from the dictionary, or as the manager says them where it is newer. */
import type { Alert, Job, JobStep, Occurrence } from '../api/types';
import { restoredTable } from '../derive/restore';
import { told } from './told';
import { t, tOr } from './words';

export function jobTitle(job: Job): string {
  const restored = restoredTable(job);
  if (restored && job.kind === 'reshard-table') return t('job.about', { kind: t('kind.reshard-table'), about: restored });
  if (restored) return t('job.about', { kind: job.kind === 'restore-backup' ? t('inPlace.backupJob') : t('inPlace'), about: restored });
  const about = job.table ?? job.tables ?? (job.nodeId === undefined ? undefined : t('node.name', { id: job.nodeId }));
  const kind = tOr(`kind.${job.kind}`, job.kind.replaceAll('-', ' '));
  return about ? t('job.about', { kind, about }) : kind;
}

export function stepText(step: JobStep): string {
  return told(`step.${step.name}`, step.text);
}

export function occurrenceText(occurrence: Occurrence): string {
  return told(`occurrence.${occurrence.kind}`, occurrence.text, {
    node: occurrence.node ?? '', table: occurrence.table ?? '', job: occurrence.job ?? '', text: occurrence.text,
  });
}

export function alertText(alert: Alert): { text: string; hint: string } {
  const values = { node: alert.node ?? '', table: alert.table ?? '' };
  return { text: told(`alert.${alert.code}`, alert.text, values), hint: told(`alert.${alert.code}.hint`, alert.hint, values) };
}
