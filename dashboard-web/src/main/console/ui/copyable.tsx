/** Text with a button that copies it. */
import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import { t } from '../words/words';
import { note } from './orders';
import { Button } from './parts';

export function Copyable({ text, copied = t('copy.done') }: { text: string; copied?: string }): JSX.Element {
  const code = useRef<HTMLElement>(null);
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(text);
      note(copied);
    } catch {
      // Browsers have no clipboard API over plain HTTP, and may deny it.
      if (code.current) getSelection()?.selectAllChildren(code.current);
      note(t('connection.selected'));
    }
  };
  return <div class="connection"><code class="secret" ref={code}>{text}</code><Button icon="copy" onClick={() => void copy()}>{t('copy')}</Button></div>;
}
