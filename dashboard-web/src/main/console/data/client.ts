/** Runs Redis commands on a table through the manager. Arguments and replies are {@link Bytes}. */
import type { Commands, Result, Value } from '../api/data';
import { data } from '../api/manager';
import { ApiError } from '../api/request';
import type { Bytes } from './bytes';

export type Command = Bytes[];

/** A table in the present, or read-only at an ISO 8601 time. */
export interface Source {
  name: string;
  asOf?: string;
}

const encode = (commands: Command[]): Commands => ({ commands: commands.map((words) => words.map((word) => btoa(word))), base64: true });

function decodeValue(value: Value): Value {
  if (Array.isArray(value)) return value.map(decodeValue);
  return typeof value === 'string' ? atob(value) : value;
}

/** The status OK is not encoded. */
function decode(result: Result): Result {
  return 'error' in result || result.result === 'OK' ? result : { result: decodeValue(result.result) };
}

function values(results: Result[]): Value[] {
  return results.map(decode).map((each) => {
    if ('error' in each) throw new ApiError(400, 'commands_failed', each.error);
    return each.result;
  });
}

/** Throws the first error. */
export async function read({ name, asOf }: Source, ...commands: Command[]): Promise<Value[]> {
  return values((await data.query(name, { ...encode(commands), asOf })).results);
}

/** Several commands run as a transaction. Throws the first error. */
export async function write({ name, asOf }: Source, commands: Command[]): Promise<Value[]> {
  return values((await data.run(name, { ...encode(commands), asOf, transaction: commands.length > 1 })).results);
}

/** For the command line, where an error is a reply like any other. */
export async function send(table: string, commands: Command[], transaction: boolean): Promise<Result[]> {
  return (await data.run(table, { ...encode(commands), transaction })).results.map(decode);
}

export const list = (value: Value | undefined): Value[] => (Array.isArray(value) ? value : []);
export const bytes = (value: Value | undefined): Bytes => String(value ?? '');

export function pairs(value: Value | undefined): [Bytes, Bytes][] {
  const items = list(value);
  return items.flatMap((item, index): [Bytes, Bytes][] => (index % 2 === 0 ? [[bytes(item), bytes(items[index + 1])]] : []));
}
