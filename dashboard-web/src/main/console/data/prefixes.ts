/** Groups keys by the parts of their names. */
import type { Bytes } from './bytes';
import { byName, type Key } from './keys';

export interface Folder {
  /** Ends with the separator. */
  prefix: Bytes;
  keys: Key[];
}

/** One level below a prefix that all the keys have: its folders, and the keys that are in none. Both are sorted. */
export function levelOf({ prefix, keys }: Folder, separator: Bytes): { folders: Folder[]; leaves: Key[] } {
  const folders = new Map<Bytes, Folder>();
  const leaves: Key[] = [];
  for (const key of keys.toSorted(byName)) {
    const end = separator === '' ? -1 : key.name.indexOf(separator, prefix.length);
    if (end < 0) {
      leaves.push(key);
    } else {
      const name = key.name.slice(0, end + separator.length);
      const folder = folders.get(name) ?? { prefix: name, keys: [] };
      folder.keys.push(key);
      folders.set(name, folder);
    }
  }
  return { folders: [...folders.values()], leaves };
}
