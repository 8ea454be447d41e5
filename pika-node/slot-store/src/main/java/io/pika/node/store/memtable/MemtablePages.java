package io.pika.node.store.memtable;

import io.pika.node.store.memory.Slabs;
import java.util.Arrays;

/**
 * Where the records of {@link MemtableEntries} lie, one behind the other. A page is as long as all before it, up to {@link #MOST_BYTES}: most slots have little.
 *
 * <pre>an address: | page 19 | units within it 13 |</pre>
 */
final class MemtablePages {
  static final int UNIT_SHIFT = 2;
  private static final int PAGE_SHIFT = 13;
  private static final int PAGE_MASK = (1 << PAGE_SHIFT) - 1;
  private static final int MOST_PAGES = 1 << Integer.SIZE - PAGE_SHIFT;
  private static final int FIRST_BYTES = 256;
  private static final int MOST_BYTES = 1 << PAGE_SHIFT + UNIT_SHIFT;
  /** A block's object, and its places here. */
  private static final int PAGE_OVERHEAD_BYTES = 48;

  private final Slabs slabs;
  private Slabs.Block[] blocks = new Slabs.Block[1];
  /** Of the blocks, side by side: a look-up waits for no further object. */
  private byte[][] arrays = new byte[1][];
  private int[] froms = new int[1];
  private int count;
  private long blockBytes;
  private int current;
  /** Where the next record goes in the current page. The first unit of all stays free: see {@link MemtableEntries#NONE}. */
  private int tail = 1 << UNIT_SHIFT;

  MemtablePages(Slabs slabs) {
    this.slabs = slabs;
    add(FIRST_BYTES);
  }

  /** Memory in use. */
  long bytes() {
    return blockBytes + (long) count * PAGE_OVERHEAD_BYTES;
  }

  /** In which the record at an address lies, from its {@link #offset} on. */
  byte[] array(int at) {
    return arrays[at >>> PAGE_SHIFT];
  }

  int offset(int at) {
    return froms[at >>> PAGE_SHIFT] + inPage(at);
  }

  /** Returns the address of so many bytes, which are whole units. */
  int allocate(int bytes) {
    if (bytes > MOST_BYTES / 2) {
      return add(bytes) << PAGE_SHIFT;
    }
    if (tail + bytes > blocks[current].length) {
      int usual = (int) Math.min(Long.highestOneBit(blockBytes), MOST_BYTES);
      current = add(Math.max(usual, Integer.highestOneBit(2 * bytes - 1)));
      tail = 0;
    }
    int at = current << PAGE_SHIFT | tail >>> UNIT_SHIFT;
    tail += bytes;
    return at;
  }

  /** False: they are not the last ones, and stay where they are. */
  boolean free(int at, int bytes) {
    boolean isLast = at >>> PAGE_SHIFT == current && inPage(at) + bytes == tail;
    tail -= isLast ? bytes : 0;
    return isLast;
  }

  private int add(int length) {
    if (count == MOST_PAGES) {
      throw new IllegalStateException("a layer has " + MOST_PAGES + " pages");
    }
    if (count == blocks.length) {
      arrays = Arrays.copyOf(arrays, 2 * count);
      froms = Arrays.copyOf(froms, 2 * count);
      blocks = Arrays.copyOf(blocks, 2 * count);
    }
    Slabs.Block block = slabs.take(length);
    blocks[count] = block;
    arrays[count] = block.array;
    froms[count] = block.from;
    blockBytes += length;
    return count++;
  }

  /** Nobody may look here any more. */
  void close() {
    arrays = new byte[0][];
    while (count > 0) {
      slabs.give(blocks[--count]);
    }
    blocks = new Slabs.Block[0];
  }

  private static int inPage(int at) {
    return (at & PAGE_MASK) << UNIT_SHIFT;
  }
}
