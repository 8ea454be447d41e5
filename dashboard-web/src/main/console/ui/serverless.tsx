/** Parts that several pages use to show serverless tables and node roles. */
import type { NodeRole, Phase, ServerlessTable, UploadLag } from '../api/serverless';
import type { Tone } from '../derive/health';
import { isSuspendAfter } from '../derive/serverless';
import { withLocalTimes } from '../derive/times';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { say, t } from '../words/words';
import { Badge, Text } from './parts';
import { Link, to } from './route';

const PHASE_TONES: Record<Phase, Tone> = { active: 'good', suspended: 'quiet', waking: 'warning', suspending: 'warning' };

export function PhaseBadge({ serverless }: { serverless: ServerlessTable }) {
  if (serverless.error) return <Badge tone="error">{t('serverless.cannotWake')}</Badge>;
  return <Badge tone={PHASE_TONES[serverless.state]}>{t(`phase.${serverless.state}`)}</Badge>;
}

export function Roles({ roles }: { roles?: NodeRole[] }) {
  return <span class="roles">{roles?.map((role) => <Badge key={role}>{t(`nodeRole.${role}`)}</Badge>)}</span>;
}

export function NodeLink({ id, name }: { id: number; name?: string }) {
  const known = useStore(picture).nodes.find((node) => node.id === id);
  return <Link to={to.node(id)} title={t('node.name', { id })}>{name || known?.name || t('node.name', { id })}</Link>;
}

export function SuspendAfterField({ value, onInput }: { value: string; onInput: (value: string) => void }) {
  return (
    <Text label={t('suspendAfter')} value={value} onInput={onInput} required maxLength={20} hint={t('suspendAfter.hint')}
      error={isSuspendAfter(value) ? undefined : t('suspendAfter.rule')} />
  );
}

/** Errors get a line of their own, because table cells cut long text. */
export function ErrorNotice({ subject, error }: { subject: string; error: string }) {
  return error ? <p class="notice error" role="alert"><b>{subject}:</b> {withLocalTimes(error)}</p> : null;
}

export function lagText({ uploadLagBytes, uploadLagMs }: UploadLag): string {
  return uploadLagBytes === 0 ? t('upload.current') : `${say.bytes(uploadLagBytes)} · ${say.duration(uploadLagMs / 1000)}`;
}
