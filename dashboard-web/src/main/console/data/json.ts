/** Splits JSON text without parsing its values, so that large numbers keep their digits and members their order. */
import { fromText, preview, trimmedUtf8, type Bytes } from './bytes';

export interface JsonNode {
  /** A member's name with its quotes, or an array index. */
  name: Bytes;
  /** Its JSONPath. */
  path: Bytes;
  text: Bytes;
}

const SHOWN_BYTES = 1024;

export const rootOf = (text: Bytes): JsonNode => ({ name: '$', path: '$', text: text.trim() });

export const isContainer = (text: Bytes): boolean => /^\s*[[{]/.test(text);

/** The text must be valid JSON. Empty for a scalar. */
export function childrenOf({ path, text }: JsonNode): JsonNode[] {
  if (!isContainer(text)) return [];
  const children: JsonNode[] = [];
  let depth = 0;
  let start = 1;
  let member: Bytes | undefined;
  const take = (end: number): Bytes => {
    const taken = text.slice(start, end).trim();
    start = end + 1;
    return taken;
  };
  for (let at = 0; at < text.length; at++) {
    const letter = text[at];
    if (letter === '"') at = closingQuote(text, at);
    else if (letter === '[' || letter === '{') depth++;
    else if (letter === ']' || letter === '}') depth--;
    else if (letter === ':' && depth === 1) member = take(at);
    const value = depth === 0 || (letter === ',' && depth === 1) ? take(at) : '';
    if (value !== '') {
      const name = member ?? String(children.length);
      children.push({ name, path: `${path}[${selectorOf(name)}]`, text: value });
    }
  }
  return children;
}

/** JSONPath escapes only quotes and backslashes. */
function selectorOf(name: Bytes): Bytes {
  return name.replace(/(?:\\u[\da-fA-F]{4}|\\[^u])+/g, (escapes) => fromText(String(JSON.parse(`"${escapes}"`))).replace(/["\\]/g, '\\$&'));
}

function closingQuote(text: Bytes, opening: number): number {
  let at = opening + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
  return at;
}

/** JSON has escaped its backslashes already. */
export function previewJson(text: Bytes): string {
  return preview(text.length > SHOWN_BYTES ? trimmedUtf8(text.slice(0, SHOWN_BYTES)) : text).replaceAll('\\\\', '\\');
}
