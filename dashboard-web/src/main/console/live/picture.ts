/** The cluster as this page knows it, and how it changes with what the manager tells. Pure. */
import type { Alert, Cluster, Job, Node, Occurrence, SeriesName, Table } from '../api/types';

export interface Picture {
  cluster?: Cluster;
  /** By id. */
  nodes: Node[];
  /** By name; of a cluster with very many, the first ones. */
  tables: Table[];
  /** The newest first. */
  jobs: Job[];
  /** Undefined: the manager does not say. */
  alerts?: Alert[];
  /** What happened while this page looks, the newest first. */
  occurrences: Occurrence[];
  /** Of the whole cluster, one a second or so, the newest last. */
  samples: Sample[];
}

export interface Sample extends Partial<Record<SeriesName, number>> {
  atMs: number;
  operations: number;
  p50?: number;
  p99?: number;
  memory: number;
  disk: number;
  connections: number;
  keys: number;
}

/** What each kind of event carries: the same as the route of that thing. */
interface News {
  cluster: Cluster;
  node: Node;
  'node-gone': { id: number };
  table: Table;
  job: Job;
  alert: { alerts: Alert[] };
  occurrence: Occurrence;
}

export type Told = { [E in keyof News]: { event: E; data: News[E] } }[keyof News];

export const NOTHING_YET: Picture = { nodes: [], tables: [], jobs: [], occurrences: [], samples: [] };

const KEPT_JOBS = 200;
const KEPT_OCCURRENCES = 100;
const KEPT_SAMPLES = 900;

export function tell(picture: Picture, told: Told[]): Picture {
  const of = <E extends keyof News>(event: E) => told.filter((each) => each.event === event).map((each) => each.data as News[E]);
  const removed = new Set(of('node-gone').map((node) => node.id));
  const nodes = merge(picture.nodes, of('node'), (a, b) => a.id - b.id);
  return {
    ...picture,
    cluster: of('cluster').at(-1) ?? picture.cluster,
    nodes: removed.size === 0 ? nodes : nodes.filter((node) => !removed.has(node.id)),
    tables: merge(picture.tables, of('table'), (a, b) => compare(a.name, b.name)),
    jobs: merge(picture.jobs, of('job'), (a, b) => b.id - a.id).slice(0, KEPT_JOBS),
    alerts: of('alert').at(-1)?.alerts ?? picture.alerts,
    occurrences: merge(picture.occurrences, of('occurrence'), (a, b) => b.id - a.id).slice(0, KEPT_OCCURRENCES),
  };
}

/** What is `gone` has no more than its id. */
function merge<T extends { id: number }>(known: T[], news: (T & { gone?: boolean })[], order: (a: T, b: T) => number): T[] {
  if (news.length === 0) return known;
  const all = new Map(known.map((each) => [each.id, each]));
  for (const each of news) {
    if (each.gone) all.delete(each.id);
    else all.set(each.id, each);
  }
  return [...all.values()].sort(order);
}

export function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/**
 * Nodes with their operations a second. A manager that does not say these says how many there were since the node's start, so two
 * looks make a rate.
 */
export function withRates(before: Node[], beforeMs: number, nodes: Node[], nowMs: number): Node[] {
  const known = new Map(before.map((node) => [node.id, node]));
  return nodes.map((node) => {
    if (node.operationsPerSecond !== undefined || node.operations === undefined) return node;
    const last = known.get(node.id);
    if (last?.operations === undefined || last.startedAt !== node.startedAt || nowMs <= beforeMs) return node;
    const rate = Math.max(0, Math.round(((node.operations - last.operations) * 1000) / (nowMs - beforeMs)));
    return { ...node, operationsPerSecond: rate };
  });
}

export function sampled(picture: Picture, atMs: number): Picture {
  return { ...picture, samples: [...picture.samples.slice(-KEPT_SAMPLES + 1), sampleOf(picture.nodes, atMs)] };
}

/** Latencies are those of the typical and of the worst node; nodes that answered nothing lately have none (0). */
export function sampleOf(nodes: Node[], atMs: number): Sample {
  const alive = nodes.filter((node) => node.state !== 'dead');
  const sum = (of: (node: Node) => number | undefined) => alive.reduce((all, node) => all + (of(node) ?? 0), 0);
  const busy = alive.filter((node) => node.latencyP50Us);
  const served = busy.reduce((all, node) => all + Math.max(1, node.operationsPerSecond ?? 0), 0);
  return {
    atMs,
    operations: sum((node) => node.operationsPerSecond),
    p50: busy.length === 0 ? undefined
      : busy.reduce((all, node) => all + node.latencyP50Us! * Math.max(1, node.operationsPerSecond ?? 0), 0) / served,
    p99: busy.length === 0 ? undefined : Math.max(...busy.map((node) => node.latencyP99Us ?? 0)),
    memory: sum((node) => node.memoryUsedBytes),
    disk: sum((node) => node.diskUsedBytes),
    connections: sum((node) => node.connections),
    keys: sum((node) => node.keys),
  };
}
