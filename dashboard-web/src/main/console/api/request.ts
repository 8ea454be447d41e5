/** One request to the manager: JSON there and back, errors as {@link ApiError}. */

import type { Seen } from './types';

export class ApiError extends Error {
  constructor(
    /** 0: no answer came. */
    readonly status: number,
    readonly code: string,
    message: string,
    readonly hint: string = '',
  ) {
    super(message);
  }

  /** The manager is older than this page, or a part of it is not there yet. */
  get isMissingRoute(): boolean {
    return (this.status === 404 && this.code === 'not_found') || this.status === 405 || this.status === 501;
  }
}

export type Query = Record<string, string | number | boolean | undefined>;

interface Options {
  query?: Query;
  body?: unknown;
  seen?: Seen;
  signal?: AbortSignal;
}

const BASE = '/api/v1';
/** Reads are answered at once or not at all; an order may wait for a slow hash or a busy store. */
const READ_TIMEOUT_MS = 10_000;
const ORDER_TIMEOUT_MS = 30_000;

/** Proves that a change comes from this page; the cookie alone does not. */
let csrf = '';
let whenLoggedOut: () => void = () => {};

export function useCsrf(value: string): void {
  csrf = value;
}

export function onLoggedOut(listener: () => void): void {
  whenLoggedOut = listener;
}

export function path(...parts: (string | number)[]): string {
  return parts.map((part) => `/${encodeURIComponent(part)}`).join('');
}

export async function request<T>(method: string, route: string, options: Options = {}): Promise<T> {
  const headers: Record<string, string> = { Accept: 'application/json' };
  if (options.body !== undefined) headers['Content-Type'] = 'application/json';
  if (method !== 'GET') headers['X-Pika-Csrf'] = csrf;
  if (options.seen) headers['If-Match'] = options.seen;
  if (options.seen === null) headers['If-None-Match'] = '*';
  const deadline = AbortSignal.timeout(method === 'GET' ? READ_TIMEOUT_MS : ORDER_TIMEOUT_MS);
  let response: Response;
  try {
    response = await fetch(BASE + route + text(options.query), {
      method,
      headers,
      body: options.body === undefined ? undefined : JSON.stringify(options.body),
      signal: options.signal ? AbortSignal.any([options.signal, deadline]) : deadline,
      credentials: 'same-origin',
      redirect: 'manual',
    });
  } catch (cause) {
    throw options.signal?.aborted ? cause : new ApiError(0, 'no_answer', 'the manager is unreachable');
  }
  if (response.type === 'opaqueredirect') throw new ApiError(307, 'not_leading', 'another manager is the leader');
  const isCsv = response.headers.get('Content-Type')?.startsWith('text/csv');
  const body = await (isCsv ? response.blob() : /\/(query|commands)$/.test(route) ? response.text().then(parseExactly) : response.json()).catch(() => null);
  if (response.ok && body !== null) return body as T;
  if (response.ok) throw new ApiError(0, 'no_answer', 'the response was incomplete');
  if (response.status === 401 && route !== '/session') whenLoggedOut();
  throw new ApiError(response.status, body?.code ?? 'refused', body?.message ?? response.statusText, body?.hint);
}

/** Redis has integers of 64 bits. */
function parseExactly(json: string) {
  return JSON.parse(json, (_, value: unknown, token?: { source?: string }) =>
    (typeof value === 'number' && !Number.isSafeInteger(value) && token?.source ? BigInt(token.source) : value));
}

function text(query: Query = {}): string {
  const words = Object.entries(query).filter(([, value]) => value !== undefined && value !== '');
  return words.length === 0 ? '' : `?${new URLSearchParams(words.map(([name, value]) => [name, String(value)]))}`;
}
