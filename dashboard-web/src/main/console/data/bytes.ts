/** Keys and values are bytes. Here they are strings with one character for each byte, as `atob` returns them. */
export type Bytes = string;

const NAMED: Record<string, string> = { '\n': 'n', '\r': 'r', '\t': 't', '\\': '\\' };
const UNNAMED: Record<string, string> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\u0007' };
/** Control characters, and those that reorder or hide text. */
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\\]/gu;

const hex = (byte: string): string => byte.charCodeAt(0).toString(16).padStart(2, '0');

export function fromText(text: string): Bytes {
  return Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');
}

export function toArray(bytes: Bytes): Uint8Array<ArrayBuffer> {
  return new Uint8Array(bytes.length).map((_, at) => bytes.charCodeAt(at));
}

/** The start of a value may end inside a UTF-8 sequence, which would make all of it look binary. */
export function trimmedUtf8(start: Bytes): Bytes {
  return start.replace(/[\u00c0-\u00ff][\u0080-\u00bf]{0,3}$/, '');
}

/** Matches exactly these bytes in a glob pattern. */
export function globOf(bytes: Bytes): Bytes {
  return bytes.replace(/[*?[\]\\]/g, '\\$&');
}

function decode(bytes: Bytes): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(toArray(bytes));
  } catch {
    return undefined;
  }
}

/** Undefined unless a text area would return it unchanged. */
export function toText(bytes: Bytes): string | undefined {
  const text = decode(bytes);
  return text === undefined || /[^\P{Cc}\n\t]/u.test(text) ? undefined : text;
}

/** One line with backslash escapes, as redis-cli reads them. Valid UTF-8 stays readable. */
export function escape(bytes: Bytes): string {
  const text = decode(bytes);
  if (text === undefined) return bytes.replace(/[^ -[\]-~]/g, (byte) => `\\${NAMED[byte] ?? `x${hex(byte)}`}`);
  return text.replace(INVISIBLE, (letter) => (letter in NAMED ? `\\${NAMED[letter]}` : Array.from(fromText(letter), (byte) => `\\x${hex(byte)}`).join('')));
}

export function unescape(text: string): Bytes {
  return fromText(text).replace(/\\(?:x([0-9a-fA-F]{2})|([^]))/g,
    (_, digits?: string, letter: string = '') => (digits ? String.fromCharCode(Number.parseInt(digits, 16)) : UNNAMED[letter] ?? letter));
}

export function toHex(bytes: Bytes): string {
  return Array.from(bytes, hex).join(' ');
}

/** Undefined unless the text has only pairs of hexadecimal digits and white space. */
export function fromHex(text: string): Bytes | undefined {
  const digits = text.replace(/\s/g, '');
  if (digits.length % 2 === 1 || /[^0-9a-f]/i.test(digits)) return undefined;
  return digits.replace(/../g, (pair) => String.fromCharCode(Number.parseInt(pair, 16)));
}

/** Indents a JSON object or array, and is undefined for other text. It copies each token, so that large numbers keep their digits. */
export function formatJson(text: string): string | undefined {
  try {
    if (!/^\s*[[{]/.test(text) || !JSON.parse(text)) return undefined;
  } catch {
    return undefined;
  }
  let depth = 0;
  const newLine = (): string => `\n${'  '.repeat(Math.min(depth, 40))}`;
  return (text.match(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g) ?? []).map((token) => {
    depth += token === '{' || token === '[' ? 1 : token === '}' || token === ']' ? -1 : 0;
    if (token === '{' || token === '[' || token === ',') return token + newLine();
    if (token === '}' || token === ']') return newLine() + token;
    return token === ':' ? ': ' : token;
  }).join('');
}

const PREVIEW_CHARS = 300;

export function preview(value: Bytes): string {
  const text = escape(value);
  return text.length > PREVIEW_CHARS ? `${text.slice(0, PREVIEW_CHARS)}…` : text;
}
