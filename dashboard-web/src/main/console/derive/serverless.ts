/** Pure functions about node roles, idle times and upload lag. */
import type { NodeRole, UploadLag } from '../api/serverless';

export const DEFAULT_SUSPEND_AFTER = '5m';
export const MAX_SERVERLESS_SLOTS = 1024;

/** A node without reported roles is a data node. */
export function hasRole(node: { roles?: NodeRole[] }, role: NodeRole): boolean {
  return (node.roles ?? ['data']).includes(role);
}

/** Checks the form only; the manager checks the range. */
export function isSuspendAfter(text: string): boolean {
  return /^(never|0*[1-9]\d*\s*(ms|s|m|h|d))$/i.test(text);
}

/** Bytes add up; the age is that of the oldest record. */
export function totalLag(servers: UploadLag[]): UploadLag {
  return {
    uploadLagBytes: servers.reduce((sum, server) => sum + server.uploadLagBytes, 0),
    uploadLagMs: Math.max(0, ...servers.map((server) => server.uploadLagMs)),
  };
}
