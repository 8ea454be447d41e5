/** The small parts that all pages are made of. */
import type { ButtonHTMLAttributes, ComponentChildren } from 'preact';
import { useEffect, useId, useRef } from 'preact/hooks';
import type { ApiError } from '../api/request';
import type { Role, Severity } from '../api/types';
import type { Tone } from '../derive/health';
import { withLocalTimes } from '../derive/times';
import type { Asked } from '../live/asked';
import { useStore } from '../live/store';
import { told } from '../words/told';
import { t } from '../words/words';
import { Icon, type IconName } from './icons';
import { hasMoved } from './route';
import { who } from './who';

export function Page({ title, beside, actions, children }: {
  title: ComponentChildren; beside?: ComponentChildren; actions?: ComponentChildren; children: ComponentChildren;
}) {
  const element = useRef<HTMLElement>(null);
  // Who goes by keyboard or hears the page goes on from its beginning, not from the link that is gone.
  useEffect(() => {
    if (hasMoved()) (element.current!.querySelector<HTMLElement>('[autofocus]') ?? element.current!).focus({ preventScroll: true });
  }, []);
  return (
    <main id="page" ref={element} tabIndex={-1}>
      <header class="page-head">
        <h1>{title}</h1>
        {beside}
        <div class="actions">{actions}</div>
      </header>
      {children}
    </main>
  );
}

export function Card({ title, aside, children, class: name = '' }: {
  title?: ComponentChildren; aside?: ComponentChildren; children: ComponentChildren; class?: string;
}) {
  const id = useId();
  return (
    <section class={`card ${name}`} aria-labelledby={title ? id : undefined}>
      {title && <header><h2 id={id}>{title}</h2>{aside}</header>}
      {children}
    </section>
  );
}

type ButtonProps = Omit<ButtonHTMLAttributes<HTMLButtonElement>, 'icon'> & {
  kind?: 'main' | 'plain' | 'danger' | 'bare'; icon?: IconName; busy?: boolean; children?: ComponentChildren;
};

export function Button({ kind = 'plain', icon, busy, children, ...rest }: ButtonProps) {
  return (
    <button type="button" {...rest} class={`button ${kind}`} disabled={Boolean(rest.disabled) || busy} aria-busy={busy}>
      {icon && <Icon name={icon} size={16} />}
      {children && <span>{children}</span>}
    </button>
  );
}

export function Dot({ tone }: { tone: Tone }) {
  return <i class={`dot ${tone}`} aria-hidden="true" />;
}

export function Badge({ tone = 'quiet', children }: { tone?: Tone; children: ComponentChildren }) {
  return <span class={`badge ${tone}`}>{children}</span>;
}

export const toneOf = (severity: Severity): Tone => (severity === 'info' ? 'quiet' : severity);

/** How much of something is taken; the words stand beside it. */
export function Bar({ part, tone = 'quiet', label }: { part: number; tone?: Tone; label?: string }) {
  const width = `${(100 * Math.min(1, Math.max(0, part))).toFixed(1)}%`;
  return <div class={`bar ${tone}`} role={label ? 'img' : undefined} aria-label={label}><i style={{ width }} /></div>;
}

export function Field({ label, hint, error, children }: {
  label: string; hint?: ComponentChildren; error?: string; children: (id: string, describedBy: string) => ComponentChildren;
}) {
  const id = useId();
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {children(id, `${id}-hint`)}
      <p class={error ? 'hint error' : 'hint'} id={`${id}-hint`}>{error ?? hint}</p>
    </div>
  );
}

interface TextProps {
  label: string;
  hint?: ComponentChildren;
  error?: string;
  value: string;
  onInput: (value: string) => void;
  onBlur?: () => void;
  type?: 'text' | 'password' | 'number';
  name?: string;
  autocomplete?: 'off' | 'username' | 'current-password' | 'new-password';
  placeholder?: string;
  required?: boolean;
  autofocus?: boolean;
  maxLength?: number;
  min?: number;
  max?: number;
}

export function Text({ label, hint, error, onInput, type = 'text', autocomplete = 'off', ...rest }: TextProps) {
  return (
    <Field label={label} hint={hint} error={error}>
      {(id, describedBy) => (
        <input {...rest} type={type as 'text'} id={id} autocomplete={autocomplete} spellcheck={false} aria-describedby={describedBy}
          aria-invalid={error ? true : undefined} onInput={(event) => onInput(event.currentTarget.value)} />
      )}
    </Field>
  );
}

export interface Choice<T extends string> {
  value: T;
  text: string;
}

export function Select<T extends string>({ label, hint, value, choices, onChange }: {
  label: string; hint?: ComponentChildren; value: T; choices: Choice<T>[]; onChange: (value: T) => void;
}) {
  return (
    <Field label={label} hint={hint}>
      {(id, describedBy) => (
        <select id={id} aria-describedby={describedBy} value={value} onChange={(event) => onChange(event.currentTarget.value as T)}>
          {choices.map((choice) => <option key={choice.value} value={choice.value}>{choice.text}</option>)}
        </select>
      )}
    </Field>
  );
}

/** A few choices side by side. */
export function Switch<T extends string>({ label, value, choices, onChange }: {
  label: string; value: T; choices: Choice<T>[]; onChange: (value: T) => void;
}) {
  return (
    <div class="switch" role="group" aria-label={label}>
      {choices.map((choice) => (
        <button key={choice.value} type="button" aria-pressed={choice.value === value} onClick={() => onChange(choice.value)}>{choice.text}</button>
      ))}
    </div>
  );
}

/**
 * What goes wrong, with what to do.
 *
 * @param onLook shows what somebody else has made of it meanwhile; pages that do so by themselves need none
 */
export function Trouble({ error, onLook }: { error?: ApiError; onLook?: () => void }) {
  if (!error) return null;
  const message = withLocalTimes(error.message);
  const text = told(`error.${error.code}`, error.message);
  // The manager's hint says that a time without an offset is UTC, which is true only for its own API.
  const hint = error.code === 'outside_window' ? t('restore.outsideHint') : withLocalTimes(error.hint);
  return (
    <div class="trouble" role="alert">
      <Icon name="error" />
      <div><b>{text}</b>{text !== message && <p>{message}</p>}{hint && <p>{hint}</p>}
        {error.code === 'changed_meanwhile' && onLook && <Button onClick={onLook}>{t('changed.look')}</Button>}</div>
    </div>
  );
}

export function Quiet({ children, icon }: { children: ComponentChildren; icon?: IconName }) {
  return <p class="quiet-note">{icon && <Icon name={icon} />}{children}</p>;
}

/** Shows what was asked for, or calmly why it is not there. */
export function Answer<T>({ asked, empty, children }: {
  asked: Asked<T>; empty?: (value: T) => string | false; children: (value: T) => ComponentChildren;
}) {
  const { value, error } = asked;
  if (value !== undefined) {
    const nothing = empty?.(value);
    return <>{nothing ? <Quiet>{nothing}</Quiet> : children(value)}</>;
  }
  if (error?.isMissingRoute) return <Quiet icon="info">{t('missing.route')}</Quiet>;
  if (error?.status === 403) return <Quiet icon="info">{t('missing.role')}</Quiet>;
  return error ? <Trouble error={error} /> : <div class="waiting" role="status" aria-label={t('waiting')} />;
}

const LEVELS: Role[] = ['viewer', 'operator', 'admin'];

export function may(role: Role, needed: Role): boolean {
  return LEVELS.indexOf(role) >= LEVELS.indexOf(needed);
}

/** What only some may do is not shown to the others; the manager refuses it to them too. */
export function For({ role, children }: { role: Role; children: ComponentChildren }) {
  const session = useStore(who);
  return session && may(session.role, role) ? <>{children}</> : null;
}
