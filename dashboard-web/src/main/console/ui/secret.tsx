/** A token or password that the manager returns only once. */
import type { JSX } from 'preact';
import { t } from '../words/words';
import { Button } from './parts';

interface Props {
  text: string;
  secret: string;
  /** The user name and the password in one string. */
  loginToken?: string;
  onClose: () => void;
}

export function NewSecret({ text, secret, loginToken, onClose }: Props): JSX.Element {
  // Browsers have no clipboard API over plain HTTP; a click then selects the text.
  const canCopy = 'clipboard' in navigator;
  return (
    <>
      <p class="prose">{text}</p>
      <code class="secret" tabIndex={0}>{secret}</code>
      {loginToken && <><p class="prose">{t('password.token')}</p><code class="login-token" tabIndex={0}>{loginToken}</code></>}
      <footer>
        {canCopy && <Button onClick={() => { void navigator.clipboard.writeText(secret); }}>{loginToken ? t('password.copy') : t('copy')}</Button>}
        {canCopy && loginToken && <Button onClick={() => { void navigator.clipboard.writeText(loginToken); }}>{t('password.copyToken')}</Button>}
        <Button kind="main" onClick={onClose}>{t('close')}</Button>
      </footer>
    </>
  );
}
