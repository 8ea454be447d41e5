/**
 * Keeps the picture of the cluster true: by the manager's events, and by asking again and again where it has no such route. Says
 * whether it does.
 */
import { ApiError } from '../api/request';
import { cluster, jobs, nodes, tables } from '../api/manager';
import { NOTHING_YET, sampled, tell, withRates, type Picture, type Told } from './picture';
import { Store } from './store';

/** `lost`: no answer, tried again by itself. `elsewhere`: another manager leads now. */
export type Line = 'connecting' | 'live' | 'polling' | 'lost' | 'elsewhere';

export const picture = new Store<Picture>(NOTHING_YET);
export const line = new Store<Line>('connecting');
/** When the manager last said anything. */
export const heardAtMs = new Store<number>(0);

const POLL_MS = 2_000;
/** With events, lists are still read at times: a thing that is gone has no event. */
const LISTS_MS = 20_000;
const RETRY_MS = 2_000;
/** Events come at least every 10 s, as pings; without them the line is dead though nobody said so. */
const SILENCE_MS = 25_000;
/** How often pages are drawn anew, whatever the number of events. */
const DRAW_MS = 500;
const EVENTS = ['cluster', 'node', 'node-gone', 'table', 'job', 'alert', 'occurrence'] as const;

let stop: () => void = () => {};
/** A tenant's session may not read the cluster or its nodes. */
let clusterWide = true;

export function start(tenant?: string): void {
  stop();
  clusterWide = tenant === undefined;
  // First, because the follower's first answers are dropped unless `stop` is still the one that it started under.
  stop = () => follower.end();
  const follower = new Follower();
}

export function end(): void {
  stop();
  stop = () => {};
  picture.set(NOTHING_YET);
  heardAtMs.set(0);
  line.set('connecting');
}

/** Looks at once, as after an order, when nobody wants to wait for the next turn. */
export function lookNow(): void {
  void readLists().catch(() => {});
}

class Follower {
  private source?: EventSource;
  private timer = 0;
  private ended = false;
  private asking = false;
  private waiting: Told[] = [];
  private readonly drawing = window.setInterval(() => this.draw(), DRAW_MS);

  constructor() {
    // What the browser knows of its network saves waiting for a timeout.
    addEventListener('offline', this.askNow);
    addEventListener('online', this.askNow);
    void this.turn();
  }

  end(): void {
    this.ended = true;
    removeEventListener('offline', this.askNow);
    removeEventListener('online', this.askNow);
    this.source?.close();
    clearTimeout(this.timer);
    clearInterval(this.drawing);
  }

  private readonly askNow = () => {
    line.set(line.value === 'live' ? 'polling' : line.value);
    clearTimeout(this.timer);
    void this.turn();
  };

  /** One look at everything; what comes of it says how to go on. */
  private async turn(): Promise<void> {
    if (this.asking) return;
    this.asking = true;
    let next = POLL_MS;
    try {
      await readLists();
      if (this.ended) return;
      if (!this.source) this.listen();
      if (line.value !== 'live') line.set('polling');
      if (line.value === 'live') next = LISTS_MS;
    } catch (error) {
      if (this.ended) return;
      this.source?.close();
      this.source = undefined;
      line.set(error instanceof ApiError && error.status === 307 ? 'elsewhere' : 'lost');
      next = RETRY_MS;
    } finally {
      this.asking = false;
    }
    this.timer = window.setTimeout(() => void this.turn(), next);
  }

  private listen(): void {
    const source = new EventSource('/api/v1/events');
    this.source = source;
    source.onopen = () => {
      heard();
      line.set('live');
    };
    // The manager ends a stream at times, and the browser opens the next one by itself. Asking shows whether it is more than that.
    source.onerror = () => {
      if (line.value === 'live') this.askNow();
    };
    source.addEventListener('ping', heard);
    for (const event of EVENTS) {
      source.addEventListener(event, (message) => {
        heard();
        this.waiting.push({ event, data: JSON.parse((message as MessageEvent<string>).data) } as Told);
      });
    }
  }

  private draw(): void {
    if (line.value === 'live' && Date.now() - heardAtMs.value > SILENCE_MS) {
      this.source?.close();
      this.source = undefined;
      this.askNow();
    }
    if (this.waiting.length === 0) return;
    const told = this.waiting;
    this.waiting = [];
    const next = tell(picture.value, told);
    picture.set(told.some((each) => each.event === 'node') ? sampled(next, Date.now()) : next);
  }
}

function heard(): void {
  heardAtMs.set(Date.now());
}

async function readLists(): Promise<void> {
  const startedBy = stop;
  const [summary, allNodes, firstTables, newestJobs, alerts] = await Promise.all([
    clusterWide ? cluster.summary() : undefined, clusterWide ? nodes.all() : [],
    tables.page({ limit: 1000 }), jobs.page({ limit: 100 }), cluster.alerts().catch(unsaid),
  ]);
  if (startedBy !== stop) return; // The answers belong to the previous session, which may be another tenant's.
  const before = picture.value;
  const nowMs = Date.now();
  const rated = withRates(before.nodes, heardAtMs.value, allNodes, nowMs);
  heardAtMs.set(nowMs);
  const next = { ...before, cluster: summary, nodes: rated, tables: firstTables.tables, jobs: newestJobs.jobs, alerts };
  picture.set(sampled(next, nowMs));
}

function unsaid(error: unknown): undefined {
  if (error instanceof ApiError && error.isMissingRoute) return undefined;
  throw error;
}
