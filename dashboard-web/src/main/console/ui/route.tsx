/** Where the user is: the path of the address, so that every page can be linked, reloaded and gone back to. */
import type { AnchorHTMLAttributes, ComponentChildren } from 'preact';
import { Store, useStore } from '../live/store';

export const place = new Store<string>(location.pathname);

/** State within a page, such as the chosen key. It follows the `#`, so it reaches no server's log. */
export const fragment = new Store<string>(location.hash.slice(1));

addEventListener('popstate', () => {
  place.set(location.pathname);
  // The skip link stays within the page.
  if (location.hash !== '#page') fragment.set(location.hash.slice(1));
});

export function setFragment(text: string): void {
  if (text !== fragment.value) history.pushState(null, '', location.pathname + (text && `#${text}`));
  fragment.set(text);
}

let moved = false;

/** Whether this is not the first page since the browser came here. */
export function hasMoved(): boolean {
  return moved;
}

export function go(path: string): void {
  moved = true;
  if (path !== location.pathname + location.hash) history.pushState(null, '', path);
  place.set(path);
  fragment.set('');
  scrollTo(0, 0);
}

/** The parts of the path, decoded; a part that is no valid text is left as it is. */
export function usePlace(): string[] {
  return useStore(place).split('/').filter(Boolean).map((part) => {
    try {
      return decodeURIComponent(part);
    } catch {
      return part;
    }
  });
}

/** Names may have dots, which in the last part of a path would mean a file: so a table's page always names a view. */
export const to = {
  node: (id: number) => `/nodes/${id}`,
  table: (name: string, view = 'home') => `/tables/${encodeURIComponent(name)}/${view}`,
  tenant: (name: string, view = 'overview') => `/tenants/${encodeURIComponent(name)}/${view}`,
  job: (id: number) => `/jobs/${id}`,
};

type Props = { to: string; children?: ComponentChildren } & Omit<AnchorHTMLAttributes<HTMLAnchorElement>, 'href' | 'onClick' | 'role'>;

export function Link({ to: target, children, ...rest }: Props) {
  const follow = (event: MouseEvent) => {
    if (event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    go(target);
  };
  return <a {...rest} href={target} onClick={follow}>{children}</a>;
}
