/** A dialog with a form. It stays open and shows the error if the manager refuses. */
import type { ComponentChildren } from 'preact';
import { t } from '../words/words';
import { Dialog } from './dialog';
import { useOrder } from './orders';
import { Button, Trouble } from './parts';

interface Props {
  title: string;
  action: string;
  submit: () => Promise<unknown>;
  onClose: () => void;
  children: ComponentChildren;
}

export function FormDialog({ title, action, submit, onClose, children }: Props) {
  const [run, state] = useOrder(submit, onClose);
  return (
    <Dialog title={title} onClose={onClose}>
      <form onSubmit={(event) => { event.preventDefault(); void run(); }}>
        {children}
        <Trouble error={state.error} />
        <footer>
          <Button onClick={onClose}>{t('cancel')}</Button>
          <Button kind="main" type="submit" busy={state.busy}>{action}</Button>
        </footer>
      </form>
    </Dialog>
  );
}
