/** Who is logged in; the browser holds the session as a cookie that no script reads. */
import { session } from '../api/manager';
import { ApiError, onLoggedOut, useCsrf } from '../api/request';
import type { Session } from '../api/types';
import * as live from '../live/live';
import { Store } from '../live/store';

/** Undefined: not known yet. Null: nobody. */
export const who = new Store<Session | null | undefined>(undefined);

export function welcome(known: Session): void {
  useCsrf(known.csrf ?? '');
  who.set(known);
  live.start(known.tenant);
}

export function forget(): void {
  live.end();
  useCsrf('');
  who.set(null);
}

/** After a reload. Without an answer the page waits for one: the session is still good. */
export async function remember(): Promise<void> {
  try {
    welcome(await session.current());
  } catch (error) {
    if (error instanceof ApiError && error.status === 0) {
      live.line.set('lost');
      setTimeout(() => void remember(), 2000);
    } else {
      forget();
    }
  }
}

onLoggedOut(forget);
