/** Compute revisions, their rollout rules, and how far the tables have followed. */
import { useState } from 'preact/hooks';
import type { Revision, Rollout } from '../api/elastic';
import { revisions as api } from '../api/manager';
import { rolloutProgress } from '../derive/elastic';
import { useAsked } from '../live/asked';
import { Confirm } from '../ui/dialog';
import { FormDialog } from '../ui/form-dialog';
import { Answer, Bar, Button, Card, For, Page, Quiet, Text } from '../ui/parts';
import { Rows } from '../ui/rows';
import { ErrorNotice } from '../ui/serverless';
import { say, t } from '../words/words';

const REFRESH_MS = 2000;

export function RevisionsPage() {
  const asked = useAsked(api.status, [], REFRESH_MS);
  const [adding, setAdding] = useState(false);
  return (
    <Page title={t('revisions')} actions={<For role="admin"><Button kind="main" icon="plus" onClick={() => setAdding(true)}>{t('revision.add')}</Button></For>}>
      <Answer asked={asked}>{(rollout) => (
        <>
          <Progress rollout={rollout} />
          <div class="columns even">
            {rollout.revisions.map((revision) => <RevisionCard key={revision.name} revision={revision} rollout={rollout} onChange={asked.again} />)}
          </div>
          <Rules rules={rollout.rules} />
        </>
      )}</Answer>
      {adding && <AddRevision onClose={() => { setAdding(false); asked.again(); }} />}
    </Page>
  );
}

function Progress({ rollout }: { rollout: Rollout }) {
  const { tables, pending, error } = rollout;
  const text = tables === 0 ? t('rollout.idle') : t('rollout.progress', { done: tables - pending, tables });
  return (
    <Card title={t('rollout')} class="stack">
      <ErrorNotice subject={t('pool')} error={error} />
      <p role="status">{text}</p>
      {tables > 0 && <Bar part={rolloutProgress(rollout)} tone={pending === 0 ? 'good' : 'warning'} />}
    </Card>
  );
}

function RevisionCard({ revision, rollout, onChange }: { revision: Revision; rollout: Rollout; onChange: () => void }) {
  const { name } = revision;
  const [dialog, setDialog] = useState<'rollout' | 'rollback' | 'delete'>();
  const hasRules = rollout.rules.some((rule) => rule.revision === name);
  const close = () => {
    setDialog(undefined);
    onChange();
  };
  const actions = (
    <For role="admin">
      <span class="controls wrap">
        <Button onClick={() => setDialog('rollout')}>{t('rollout.start')}</Button>
        {hasRules && <Button onClick={() => setDialog('rollback')}>{t('rollback')}</Button>}
        {name !== 'base' && revision.wantedTables === 0 && <Button onClick={() => setDialog('delete')}>{t('delete')}</Button>}
      </span>
    </For>
  );
  return (
    <Card title={name} aside={actions} class="stack">
      <dl class="facts plain">
        <div><dt>{t('revision.tables')}</dt><dd>{say.whole(revision.tables)} / {say.whole(revision.wantedTables)}</dd></div>
        <div><dt>{t('revision.nodes')}</dt><dd>{say.whole(revision.activeNodes)} / {say.whole(revision.idleNodes)}</dd></div>
        {revision.image && <div><dt>{t('revision.image')}</dt><dd><code>{revision.image}</code></dd></div>}
      </dl>
      {dialog === 'rollout' && <RollOut name={name} onClose={close} />}
      {dialog === 'rollback' && <Confirm title={t('rollback.title', { name })} text={t('rollback.text')} action={t('rollback')} order={() => api.rollBack(name)} onClose={close} />}
      {dialog === 'delete' && <Confirm title={t('revision.delete', { name })} text={t('revision.deleteText')} action={t('delete')} order={() => api.remove(name)} onClose={close} />}
    </Card>
  );
}

function Rules({ rules }: { rules: Rollout['rules'] }) {
  return (
    <Card title={t('rules')} aside={<small>{t('rollout.order')}</small>}>
      {rules.length === 0 ? <Quiet>{t('rollout.noRules')}</Quiet> : (
        <Rows label={t('rules')} items={rules} keyOf={(rule) => JSON.stringify(rule)} columns={[
          { title: t('revision'), cell: (rule) => rule.revision },
          { title: t('tenants'), cell: (rule) => say.percent(rule.percent / 100) },
          { title: t('rollout.prefix'), cell: (rule) => rule.tenantPrefix || t('rollout.any') },
          { title: t('region'), cell: (rule) => rule.region || t('rollout.any') },
        ]} />
      )}
    </Card>
  );
}

function AddRevision({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState('');
  const [image, setImage] = useState('');
  return (
    <FormDialog title={t('revision.add')} action={t('save')} submit={() => api.add(name.trim(), image.trim())} onClose={onClose}>
      <Text label={t('name')} value={name} onInput={setName} required autofocus maxLength={63} placeholder="v2" />
      <Text label={t('revision.image')} value={image} onInput={setImage} maxLength={512} hint={t('revision.imageHint')} />
    </FormDialog>
  );
}

function RollOut({ name, onClose }: { name: string; onClose: () => void }) {
  const [percent, setPercent] = useState('');
  const [prefix, setPrefix] = useState('');
  const [region, setRegion] = useState('');
  const submit = () => api.rollOut(name, { percent: Number(percent), tenantPrefix: prefix.trim(), region: region.trim() });
  return (
    <FormDialog title={t('rollout.title', { name })} action={t('rollout.start')} submit={submit} onClose={onClose}>
      <Text label={t('rollout.percent')} type="number" min={0} max={100} value={percent} onInput={setPercent} required autofocus hint={t('rollout.percentHint')} />
      <Text label={t('rollout.prefix')} value={prefix} onInput={setPrefix} maxLength={63} placeholder={t('rollout.any')} />
      <Text label={t('region')} value={region} onInput={setRegion} maxLength={63} placeholder={t('rollout.any')} />
    </FormDialog>
  );
}
