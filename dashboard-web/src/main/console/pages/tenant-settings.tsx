/** A tenant's limits, budget, databases, password, allow list and keys. */
import { useState } from 'preact/hooks';
import { tenants as api } from '../api/manager';
import type { Limits, Tenant } from '../api/tenants';
import { ComputeClassCard } from '../ui/compute-class';
import { DatabasesCard } from '../ui/databases';
import { Confirm, Dialog } from '../ui/dialog';
import { KeyringCard } from '../ui/encryption';
import { LimitsCard, TABLE_LIMITS } from '../ui/limits';
import { note, useOrder } from '../ui/orders';
import { Button, Card, Field, For, Text, Trouble } from '../ui/parts';
import { go } from '../ui/route';
import { ClusterWide, InCluster, useOwnTenant } from '../ui/scope';
import { NewSecret } from '../ui/secret';
import { SelfServiceCard } from '../ui/self-service';
import { money } from '../ui/usage';
import { t } from '../words/words';

interface Props {
  tenant: Tenant;
  onChanged: () => void;
}

export function TenantSettings({ tenant, onChanged }: Props) {
  // The form sends only the edited limits, so it overwrites no change to the others and needs no etag.
  const save = (limits: Limits) => api.change(tenant.name, { limits }).finally(onChanged);
  const own = useOwnTenant();
  const maxCents = tenant.selfService?.spendLimitCents ?? 0;
  return (
    <div class="settings">
      <LimitsCard title={t('limits')} hint={t('limits.tenantHint')} names={[...TABLE_LIMITS, 'tables']} limits={tenant.limits} save={save} />
      <LimitsCard title={t('budget')} hint={`${t('budget.hint')} ${own && maxCents > 0 ? t('selfService.own', { amount: money(maxCents / 100) }) : ''}`.trim()}
        names={['monthlyRequestUnits', 'spendLimitCents']} ownNames={maxCents > 0 ? ['spendLimitCents'] : []} limits={tenant.limits} save={save} />
      {tenant.compute && <InCluster><ComputeClassCard value={tenant.compute} promotion={tenant.promotion} save={(compute) => api.change(tenant.name, { compute }).finally(onChanged)} /></InCluster>}
      {tenant.databases && <DatabasesCard tenant={tenant} mode={tenant.databases} onChanged={onChanged} />}
      <For role="operator">
        <Password tenant={tenant} onChanged={onChanged} />
        <AllowList key={tenant.allowList.join()} tenant={tenant} onChanged={onChanged} />
      </For>
      <ClusterWide>
        {tenant.selfService && <For role="operator"><SelfServiceCard tenant={tenant.name} bounds={tenant.selfService} onChanged={onChanged} /></For>}
        <KeyringCard tenant={tenant.name} />
        <For role="admin"><Delete tenant={tenant} /></For>
      </ClusterWide>
    </div>
  );
}

function Password({ tenant, onChanged }: Props) {
  const [password, setPassword] = useState('');
  const [removing, setRemoving] = useState(false);
  const [generating, setGenerating] = useState(false);
  const [save, order] = useOrder(() => api.setPassword(tenant.name, password), () => {
    setPassword('');
    note(t('password.changed'));
    onChanged();
  });
  return (
    <Card title={t('password')}>
      <form onSubmit={(event) => { event.preventDefault(); void save(); }}>
        <Text label={t('password.new')} value={password} onInput={setPassword} type="password" autocomplete="new-password" required maxLength={512} hint={t('tenant.passwordHint')} />
        <Trouble error={order.error} />
        <footer>
          {tenant.password && <Button onClick={() => setRemoving(true)}>{t('password.remove')}</Button>}
          <Button onClick={() => setGenerating(true)}>{t('password.generate')}</Button>
          <Button kind="main" type="submit" busy={order.busy} disabled={!password}>{t('password.set')}</Button>
        </footer>
      </form>
      {removing && <Confirm title={t('password.remove')} text={t('tenant.noPassword')} action={t('password.remove')} order={() => api.removePassword(tenant.name)}
        onClose={() => { setRemoving(false); onChanged(); }} />}
      {generating && <GeneratePassword name={tenant.name} onClose={() => { setGenerating(false); onChanged(); }} />}
    </Card>
  );
}

function GeneratePassword({ name, onClose }: { name: string; onClose: () => void }) {
  const [generated, setGenerated] = useState<Tenant>();
  const [generate, order] = useOrder(() => api.generatePassword(name), setGenerated);
  return (
    <Dialog title={t('password.generate')} onClose={onClose}>
      {generated?.generatedPassword ? <NewSecret text={t('password.once')} secret={generated.generatedPassword} loginToken={generated.generatedToken} onClose={onClose} /> : (
        <>
          <p class="prose">{t('tenant.passwordHint')}</p>
          <Trouble error={order.error} />
          <footer><Button onClick={onClose}>{t('cancel')}</Button><Button kind="danger" busy={order.busy} onClick={() => void generate()}>{t('password.replace')}</Button></footer>
        </>
      )}
    </Dialog>
  );
}

function AllowList({ tenant, onChanged }: Props) {
  const [text, setText] = useState(tenant.allowList.join('\n'));
  const allowList = text.split(/[\s,]+/).filter(Boolean);
  const [save, order] = useOrder(() => api.change(tenant.name, { allowList }, tenant.etag).finally(onChanged), () => note(t('allowList.saved')));
  return (
    <Card title={t('allowList')}>
      <form onSubmit={(event) => { event.preventDefault(); void save(); }}>
        <Field label={t('allowList.networks')} hint={t('allowList.hint')}>
          {(id, describedBy) => <textarea id={id} aria-describedby={describedBy} rows={3} spellcheck={false} value={text} onInput={(event) => setText(event.currentTarget.value)} />}
        </Field>
        <Trouble error={order.error} />
        <footer><Button kind="main" type="submit" busy={order.busy} disabled={allowList.join() === tenant.allowList.join()}>{t('save')}</Button></footer>
      </form>
    </Card>
  );
}

function Delete({ tenant: { name, tables } }: { tenant: Tenant }) {
  const [confirming, setConfirming] = useState(false);
  const text = t('tenant.deleteText', { count: tables });
  return (
    <Card title={t('tenant.delete')} class="danger">
      <p class="prose">{text}</p>
      <footer><Button kind="danger" onClick={() => setConfirming(true)}>{t('tenant.delete')}</Button></footer>
      {confirming && <Confirm title={t('tenant.delete')} text={text} name={name} action={t('delete')} order={() => api.remove(name).then(() => go('/tenants'))}
        onClose={() => setConfirming(false)} />}
    </Card>
  );
}
