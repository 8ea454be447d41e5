/** One key range of a range table. Viewers get no bounds, and figures are missing until the leader has measured them. */
export interface KeyRange {
  slot: number;
  leader: number;
  boundary: 'manual' | 'automatic';
  start?: string;
  /** Exclusive; empty for the last range. */
  end?: string;
  keys?: number;
  bytes?: number;
  operationsPerSecond?: number;
}
