package io.pika.node.json.paged;

import java.nio.ByteBuffer;

/**
 * An item of a {@link Directory}: a page of children, or one child that has a directory of its own.
 *
 * <pre>| row u32 | children u32, or 0 for a directory | in an object, a hash u16 of each child's quoted name |</pre>
 *
 * @param directoryRow the further row of the directory that starts with this part, or 0
 */
record Part(int row, int children, ByteBuffer nameHashes, int directoryRow) {
  private static final int FIXED_BYTES = 2 * Integer.BYTES;

  static Part read(ByteBuffer in, boolean isObject, int directoryRow) {
    int row = in.getInt();
    int children = in.getInt();
    int hashBytes = isObject ? Math.max(1, children) * Short.BYTES : 0;
    Part part = new Part(row, children, in.slice(in.position(), hashBytes), directoryRow);
    in.position(in.position() + hashBytes);
    return part;
  }

  static short hash(byte[] text, int from, int to) {
    int hash = 0;
    for (int i = from; i < to; i++) {
      hash = 31 * hash + text[i];
    }
    return (short) ((hash * 0x9e3779b1) >>> Short.SIZE);
  }

  void write(ByteBuffer out) {
    out.putInt(row).putInt(children).put(nameHashes.duplicate());
  }

  int bytes() {
    return FIXED_BYTES + nameHashes.limit();
  }

  boolean isDirectory() { return children == 0; }

  boolean mayContain(short hash) {
    for (int at = 0; at < nameHashes.limit(); at += Short.BYTES) {
      if (nameHashes.getShort(at) == hash) {
        return true;
      }
    }
    return false;
  }

  Part startingRow(int number) {
    return new Part(row, children, nameHashes, number);
  }
}
