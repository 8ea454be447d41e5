/** The part of the data browser's address that names a key and a time. */
import { escape, unescape, type Bytes } from './bytes';

export interface Position {
  key?: Bytes;
  /** ISO 8601. */
  asOf?: string;
}

export function formatPosition({ key, asOf }: Position): string {
  const parameters = new URLSearchParams();
  if (key !== undefined) parameters.set('key', escape(key));
  if (asOf !== undefined) parameters.set('at', asOf);
  return parameters.toString().replaceAll('%3A', ':');
}

export function parsePosition(fragment: string): Position {
  const parameters = new URLSearchParams(fragment);
  const key = parameters.get('key');
  const at = new Date(parameters.get('at') ?? NaN);
  return { key: key === null ? undefined : unescape(key), asOf: Number.isNaN(at.getTime()) ? undefined : at.toISOString() };
}
