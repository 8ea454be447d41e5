/** Parses the forms for scaling and regions, and computes rollout progress. */
import type { Bounds, Dimension, Rollout } from '../api/elastic';

export const DIMENSIONS: Dimension[] = ['units', 'readers', 'writers'];

export interface Range {
  min: number;
  max: number;
}

/** Reads `2` or `0.5-8`, as the CLI does. Empty units mean no limit, which the API writes as 0. */
export function parseRange(dimension: Dimension, text: string): Range | undefined {
  if (dimension === 'units' && text.trim() === '') return { min: 0, max: 0 };
  const match = /^(\d+(?:\.\d+)?)(?:\s*[-–]\s*(\d+(?:\.\d+)?))?$/.exec(text.trim());
  if (!match) return undefined;
  const [min, max] = [Number(match[1]), Number(match[2] ?? match[1])];
  const step = dimension === 'units' ? 0.5 : 1;
  const valid = min % step === 0 && max % step === 0 && min <= max && (dimension !== 'writers' || min >= 1);
  return valid ? { min, max } : undefined;
}

export function rangeText(dimension: Dimension, bounds: Bounds): string {
  const [min, max] = [bounds.min[dimension], bounds.max[dimension]];
  if (dimension === 'units' && max === 0) return '';
  return min === max ? String(min) : `${min}-${max}`;
}

/** The bounds with the edited fields replaced; undefined if one of them is invalid. */
export function editedBounds(bounds: Bounds, typed: Partial<Record<Dimension, string>>): Bounds | undefined {
  const edited = { min: { ...bounds.min }, max: { ...bounds.max } };
  for (const dimension of DIMENSIONS) {
    const text = typed[dimension];
    if (text === undefined) continue;
    const range = parseRange(dimension, text);
    if (!range) return undefined;
    edited.min[dimension] = range.min;
    edited.max[dimension] = range.max;
  }
  return edited;
}

/** The share of active tables that run on the revision that the rules select. */
export function rolloutProgress({ tables, pending }: Pick<Rollout, 'tables' | 'pending'>): number {
  return tables === 0 ? 1 : (tables - pending) / tables;
}

export function addressList(text: string): string[] {
  return text.split(/[\s,]+/).filter(Boolean);
}
