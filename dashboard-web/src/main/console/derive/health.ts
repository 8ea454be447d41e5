/** The cluster's health in one sentence. */
import type { Picture } from '../live/picture';
import type { Key, Values } from '../words/words';
import { hasRole } from './serverless';

export type Tone = 'good' | 'warning' | 'error' | 'quiet';

export interface Verdict {
  tone: Tone;
  words: Key;
  values: Values;
}

/** The worst thing that is so. */
export function verdictOf({ cluster, nodes, tables, alerts = [] }: Picture): Verdict {
  if (!cluster) return { tone: 'quiet', words: 'health.looking', values: {} };
  // The manager replaces silent compute nodes, and raises an alert if it cannot.
  const permanent = nodes.filter((node) => !hasRole(node, 'compute'));
  const dead = permanent.filter((node) => node.state === 'dead').length;
  const slow = permanent.filter((node) => node.state === 'suspect').length;
  const errors = alerts.filter((alert) => alert.severity === 'error').length;
  const warnings = alerts.filter((alert) => alert.severity === 'warning').length;
  if (cluster.standalone && (nodes.length === 0 || dead > 0)) return { tone: 'error', words: 'standalone.down', values: {} };
  if (nodes.length === 0) return { tone: 'warning', words: 'health.noNodes', values: {} };
  if (dead > 0) return { tone: 'error', words: 'health.dead', values: { dead, nodes: nodes.length } };
  if (errors > 0) return { tone: 'error', words: 'health.errors', values: { count: errors } };
  if (warnings > 0) return { tone: 'warning', words: 'health.warnings', values: { count: warnings } };
  if (slow > 0) return { tone: 'warning', words: cluster.standalone ? 'standalone.slow' : 'health.slow', values: { slow } };
  return { tone: 'good', words: cluster.standalone ? 'standalone.good' : 'health.good', values: { nodes: nodes.length, tables: Math.max(cluster.tables, tables.length) } };
}
