/** A tenant's session may not use the cluster-wide routes, so the parts that need them are not rendered for it. */
import type { ComponentChildren } from 'preact';
import { useStore } from '../live/store';
import { who } from './who';

/** Undefined for a cluster-wide session. */
export function useOwnTenant(): string | undefined {
  return useStore(who)?.tenant;
}

export function ClusterWide({ children }: { children: ComponentChildren }) {
  return useOwnTenant() === undefined ? <>{children}</> : null;
}
