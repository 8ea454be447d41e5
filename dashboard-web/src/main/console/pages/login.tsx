import { useState } from 'preact/hooks';
import { session } from '../api/manager';
import { useAsked } from '../live/asked';
import { useOrder } from '../ui/orders';
import { Button, Switch, Text, Trouble } from '../ui/parts';
import { welcome } from '../ui/who';
import { language, speak, t, tOr } from '../words/words';

type Way = 'account' | 'token';

export function LoginPage() {
  const [way, setWay] = useState<Way>('account');
  const [account, setAccount] = useState('');
  const [secret, setSecret] = useState('');
  const [login, state] = useOrder(() => session.begin(way === 'account' ? { account, password: secret } : { token: secret.trim() }), welcome);
  const providers = useAsked(session.providers, []).value;
  const failure = tOr(`signOn.${new URLSearchParams(location.search).get('sso')}`, '');
  return (
    <main class="login">
      <form onSubmit={(event) => { event.preventDefault(); void login(); }}>
        <img src="/icon.svg" alt="" width="44" height="44" />
        <h1>{t('login.title')}</h1>
        {failure && <p class="notice error" role="alert">{failure}</p>}
        {providers?.oidc && <a class="button plain" href="/api/v1/session/oidc">{t('signOn.go')}</a>}
        <Switch label={t('login.way')} value={way} onChange={(chosen) => { setWay(chosen); setSecret(''); }}
          choices={[{ value: 'account', text: t('login.account') }, { value: 'token', text: t('login.token') }]} />
        {way === 'account' && <Text label={t('login.account')} value={account} onInput={setAccount} name="account" autocomplete="username" required autofocus />}
        <Text key={way} label={way === 'account' ? t('login.password') : t('login.token')} value={secret} onInput={setSecret} type="password" name="secret" required
          autocomplete={way === 'account' ? 'current-password' : 'off'} hint={way === 'token' ? t('login.tokenHint') : t('login.accountHint')} />
        <Trouble error={state.error} />
        <Button kind="main" type="submit" busy={state.busy}>{t('login.go')}</Button>
        <Button kind="bare" onClick={() => speak(language.value === 'en' ? 'zh' : 'en')}>{language.value === 'en' ? '中文' : 'English'}</Button>
      </form>
    </main>
  );
}
