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

export function useStandalone(): boolean {
  return useStore(who)?.standalone ?? false;
}

/** Tenants and the users of a standalone server come for their data, and have no nodes to look after. */
export function useDataFirst(): boolean {
  const session = useStore(who);
  return session?.tenant !== undefined || Boolean(session?.standalone);
}

/** For what a standalone server lacks: nodes to manage, classic tables and dedicated compute. */
export function InCluster({ children }: { children: ComponentChildren }) {
  return useStandalone() ? null : <>{children}</>;
}
