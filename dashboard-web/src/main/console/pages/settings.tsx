/** How this page looks, one's own password, and what this is. */
import { useState } from 'preact/hooks';
import { session as api } from '../api/manager';
import { line, picture } from '../live/live';
import { useStore } from '../live/store';
import { EncryptionCard } from '../ui/encryption';
import { note, useOrder } from '../ui/orders';
import { Button, Card, Page, Switch, Text, Trouble } from '../ui/parts';
import { Link } from '../ui/route';
import { ClusterWide } from '../ui/scope';
import { paint, theme } from '../ui/theme';
import { UpgradeCard } from '../ui/upgrade';
import { WebhooksCard } from '../ui/webhooks';
import { who } from '../ui/who';
import { language, say, speak, t } from '../words/words';

export function SettingsPage() {
  const session = useStore(who);
  return (
    <Page title={t('settings')}>
      <div class="columns">
        <Look />
        {session?.account && <Password />}
        <ClusterWide><About /><UpgradeCard /><EncryptionCard /></ClusterWide>
      </div>
      <ClusterWide><WebhooksCard /></ClusterWide>
    </Page>
  );
}

function Look() {
  return (
    <Card title={t('look')}>
      <div class="field">
        <span class="label">{t('language')}</span>
        <Switch label={t('language')} value={useStore(language)} onChange={speak} choices={[{ value: 'en', text: 'English' }, { value: 'zh', text: '中文' }]} />
      </div>
      <div class="field">
        <span class="label">{t('theme')}</span>
        <Switch label={t('theme')} value={useStore(theme)} onChange={paint}
          choices={[{ value: 'system', text: t('theme.system') }, { value: 'light', text: t('theme.light') }, { value: 'dark', text: t('theme.dark') }]} />
      </div>
      <p class="hint">{t('look.hint')}</p>
    </Card>
  );
}

function Password() {
  const [old, setOld] = useState('');
  const [fresh, setFresh] = useState('');
  const [change, state] = useOrder(() => api.changePassword(old, fresh), () => {
    setOld('');
    setFresh('');
    note(t('password.changed'));
  });
  return (
    <Card title={t('password.own')}>
      <form onSubmit={(event) => { event.preventDefault(); void change(); }}>
        <Text label={t('password.now')} value={old} onInput={setOld} type="password" autocomplete="current-password" required />
        <Text label={t('password.new')} value={fresh} onInput={setFresh} type="password" autocomplete="new-password" required hint={t('account.passwordHint')} />
        <Trouble error={state.error} />
        <footer><Button kind="main" type="submit" busy={state.busy} disabled={!old || !fresh}>{t('change')}</Button></footer>
      </form>
    </Card>
  );
}

function About() {
  const { cluster } = useStore(picture);
  const state = useStore(line);
  return (
    <Card title={t('about')}>
      <dl class="facts plain">
        <div><dt>{t('version')}</dt><dd>{cluster?.softwareVersion ?? '–'}</dd></div>
        <div><dt>{t('about.cluster')}</dt><dd><code>{cluster?.clusterId ?? '–'}</code></dd></div>
        <div><dt>{t('about.since')}</dt><dd>{cluster ? say.clock(cluster.createdAt) : '–'}</dd></div>
        <div><dt>{t('about.line')}</dt><dd>{t(`line.${state === 'polling' ? 'polling' : 'live'}`)}</dd></div>
      </dl>
      <p class="prose"><a href="/api/docs" target="_blank" rel="noreferrer">{t('about.api')}</a></p>
      {cluster?.standalone && <p class="prose"><Link to="/regions">{t('standalone.regions')}</Link></p>}
      <p class="hint">{t('about.cli')}</p>
    </Card>
  );
}
