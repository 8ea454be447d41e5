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

/** The token of a link such as `/#token=...`. Browsers send no fragment to a server, and this removes it from the address bar. */
function takeLinkToken(): string | undefined {
  const token = /^#token=([\w-]+)$/.exec(location.hash)?.[1];
  if (token) history.replaceState(history.state, '', location.pathname + location.search);
  return token;
}

/** A link never replaces a session, so that it cannot move somebody to another account unnoticed. */
async function resume(token?: string): Promise<Session> {
  try {
    return await session.current();
  } catch (error) {
    if (token && error instanceof ApiError && error.status === 401) return session.begin({ token });
    throw error;
  }
}

/** After a reload. Without an answer the page waits for one: the session is still good. */
export async function remember(token = takeLinkToken()): Promise<void> {
  try {
    welcome(await resume(token));
  } catch (error) {
    if (error instanceof ApiError && error.status === 0) {
      live.line.set('lost');
      setTimeout(() => void remember(token), 2000);
    } else {
      forget();
    }
  }
}

onLoggedOut(forget);
