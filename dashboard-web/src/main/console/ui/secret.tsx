/** A token or password that the manager returns only once. */
import type { JSX } from 'preact';
import { t } from '../words/words';
import { Button } from './parts';

export function NewSecret({ text, secret, onClose }: { text: string; secret: string; onClose: () => void }): JSX.Element {
  // Browsers have no clipboard API over plain HTTP; a click then selects the text.
  const canCopy = 'clipboard' in navigator;
  return (
    <>
      <p class="prose">{text}</p>
      <code class="secret" tabIndex={0}>{secret}</code>
      <footer>
        {canCopy && <Button onClick={() => { void navigator.clipboard.writeText(secret); }}>{t('copy')}</Button>}
        <Button kind="main" onClick={onClose}>{t('close')}</Button>
      </footer>
    </>
  );
}
