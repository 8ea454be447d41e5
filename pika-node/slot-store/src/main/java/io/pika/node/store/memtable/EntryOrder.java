package io.pika.node.store.memtable;

import io.pika.node.store.memory.KeyWords;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of {@link MemtableEntries} in the order of their keys, in blocks so that one can be put in between. A position is
 * a block's number and a place in it; changes move positions, and so does looking. The rules for threads are those of the
 * entries, but that who looks at an order changes it, as long as it is not {@link #isSettled() settled}.
 *
 * <p>Who walks is mostly interested in a small part, and to sort hundreds of thousands of keys takes longer than a command may. So many
 * keys are first only dealt out to blocks, whose keys lie between those of others, and each block is sorted when somebody comes there.
 */
final class EntryOrder {
  private static final int BLOCK = 128;
  private static final int FIRST_BLOCK = 8;
  /** What a block has after sorting: others come in between. */
  private static final int FILL = 96;
  /** So many are sorted at once. A block that is not sorted yet has more room than a sorted one, and about so many entries. */
  private static final int SORTED_AT_ONCE = 512;
  /** Of so many candidates one becomes the first key of a block: the blocks then have about as many entries. */
  private static final int CANDIDATES = 4;
  /** Keys that a walk fetches at a time; a power of two. */
  private static final int TOUCHED = 8;
  private static final int BLOCK_SHIFT = 8;
  private static final int PLACE_MASK = (1 << BLOCK_SHIFT) - 1;
  private static final int BLOCK_OVERHEAD_BYTES = 64;
  /** Below that all keys of a block are looked at as quickly as what they differ in. */
  private static final int LEAST_WORDS = 16;
  private static final int WORDS_BYTES = BLOCK * Long.BYTES + 128;
  private static final Block NO_BLOCK = new Block(new int[0], 0);

  private final MemtableEntries entries;
  /** None is empty. Its first key is the least one in any case. */
  private Block[] blocks;
  private int blockCount;
  /** Of all blocks. */
  private final KeyWords firstKeys;
  private long bytes;
  /** Blocks that are not sorted. */
  private int unsorted;
  private volatile boolean isSettled;

  /** Neighbours, or those of them that are not sorted yet. */
  private static final class Block {
    int[] addresses;
    int size;
    /** What its keys differ in, from when somebody looks for a second one here. Several threads may look when nothing changes any more. */
    private volatile @Nullable KeyWords words;
    private boolean isAsked;

    Block(int[] addresses, int size) {
      this.addresses = addresses;
      this.size = size;
    }

    boolean isSorted() { return addresses.length <= BLOCK; }

    long bytes() {
      return (long) addresses.length * Integer.BYTES + BLOCK_OVERHEAD_BYTES
          + (words == null ? 0 : WORDS_BYTES);
    }

    /** Whether looking is faster from now on, and the block larger. */
    boolean learns(MemtableEntries entries) {
      if (words != null || size < LEAST_WORDS) {
        return false;
      }
      if (!isAsked) {
        isAsked = true;
        return false;
      }
      words = KeyWords.ofNeighbours(new KeysAt(entries, place -> addresses[place]), size, BLOCK);
      return true;
    }

    /** The place of the first key that is not less. */
    int ceiling(byte[] key, MemtableEntries entries) {
      KeyWords known = words;
      return known == null ? search(key, entries) : known.ceiling(key);
    }

    private int search(byte[] key, MemtableEntries entries) {
      int low = 0;
      int high = size;
      while (low < high) {
        int middle = low + high >>> 1;
        if (entries.compareKey(addresses[middle], key) < 0) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    void add(int place, int address) {
      System.arraycopy(addresses, place, addresses, place + 1, size - place);
      addresses[place] = address;
      size++;
      KeyWords known = words;
      if (known != null) {
        known.added(place);
      }
    }

    void remove(int place) {
      size--;
      System.arraycopy(addresses, place + 1, addresses, place, size - place);
      KeyWords known = words;
      if (known != null) {
        known.removed(place);
      }
    }

    /** What is behind that place, which is taken away. */
    Block cut(int at) {
      int[] moved = new int[BLOCK];
      System.arraycopy(addresses, at, moved, 0, size - at);
      Block behind = new Block(moved, size - at);
      size = at;
      words = null;
      return behind;
    }
  }

  /** @param address of the key at a place */
  private record KeysAt(MemtableEntries entries, IntUnaryOperator address) implements KeyWords.Keys {
    @Override
    public byte[] key(int place) {
      return entries.key(address.applyAsInt(place));
    }

    @Override
    public int compare(int place, byte[] other) {
      return entries.compareKey(address.applyAsInt(place), other);
    }
  }

  private EntryOrder(MemtableEntries entries, Block[] blocks, int blockCount) {
    this.entries = entries;
    this.blocks = blocks;
    this.blockCount = blockCount;
    for (int i = 0; i < blockCount; i++) {
      bytes += blocks[i].bytes();
      unsorted += blocks[i].isSorted() ? 0 : 1;
    }
    this.firstKeys = new KeyWords(new KeysAt(entries, block -> this.blocks[block].addresses[0]), blockCount);
    this.isSettled = unsorted == 0;
  }

  /** @param addresses in any order; they are sorted */
  static EntryOrder settled(MemtableEntries entries, int[] addresses) {
    KeySort.sort(entries, addresses);
    return ofSorted(entries, addresses);
  }

  /** A settled one. @param addresses in the order of their keys */
  static EntryOrder ofSorted(MemtableEntries entries, int[] addresses) {
    int count = (addresses.length + FILL - 1) / FILL;
    Block[] blocks = new Block[Math.max(1, count)];
    for (int i = 0; i < count; i++) {
      int size = Math.min(FILL, addresses.length - i * FILL);
      blocks[i] = new Block(Arrays.copyOf(Arrays.copyOfRange(addresses, i * FILL, i * FILL + size),
          count == 1 ? Math.max(FIRST_BLOCK, size) : BLOCK), size);
    }
    return new EntryOrder(entries, blocks, count);
  }

  /** @param addresses in any order */
  static EntryOrder of(MemtableEntries entries, int[] addresses) {
    return addresses.length <= SORTED_AT_ONCE ? settled(entries, addresses) : dealtOut(entries, addresses);
  }

  private static EntryOrder dealtOut(MemtableEntries entries, int[] addresses) {
    int[] firsts = firsts(entries, addresses);
    KeyWords keys = new KeyWords(new KeysAt(entries, place -> firsts[place]), firsts.length);
    Block[] blocks = new Block[firsts.length];
    Arrays.setAll(blocks, i -> new Block(new int[2 * BLOCK], 0));
    for (int at : addresses) {
      int place = Math.max(0, keys.floor(entries.key(at)));
      Block block = blocks[place];
      int size = block.size++;
      if (size == block.addresses.length) {
        block.addresses = Arrays.copyOf(block.addresses, 2 * size);
      }
      block.addresses[size] = at;
      if (place == 0 ? entries.compareKeys(at, block.addresses[0]) < 0 : at == firsts[place]) {
        block.addresses[size] = block.addresses[0];
        block.addresses[0] = at;
      }
    }
    return new EntryOrder(entries, blocks, firsts.length);
  }

  /** Some that leave about as many between them. */
  private static int[] firsts(MemtableEntries entries, int[] addresses) {
    int[] candidates = new int[addresses.length / SORTED_AT_ONCE * 2 * CANDIDATES];
    for (int i = 0; i < candidates.length; i++) {
      candidates[i] = addresses[(int) ((long) i * addresses.length / candidates.length)];
    }
    KeySort.sort(entries, candidates);
    int[] firsts = new int[candidates.length / CANDIDATES];
    for (int i = 0; i < firsts.length; i++) {
      firsts[i] = candidates[i * CANDIDATES];
    }
    return firsts;
  }

  /** Whether all is sorted: then only changes of the entries change it. */
  boolean isSettled() {
    return isSettled;
  }

  /** Sorts a block, in whose place there are some then; returns how many more. */
  private int settle(int block) {
    if (blocks[block].isSorted()) {
      return 0;
    }
    EntryOrder sorted = settled(entries, Arrays.copyOf(blocks[block].addresses, blocks[block].size));
    int more = sorted.blockCount - 1;
    bytes += sorted.blocks[0].bytes() - blocks[block].bytes();
    blocks[block] = sorted.blocks[0];
    for (int i = 1; i <= more; i++) {
      insertBlock(block + i, sorted.blocks[i]);
      firstKeys.added(block + i);
    }
    isSettled = --unsorted == 0;
    return more;
  }

  long bytes() {
    return bytes + (long) blocks.length * Long.BYTES + firstKeys.bytes();
  }

  /** Address of the first one of some. */
  int first() {
    return blocks[0].addresses[0];
  }

  int last() {
    settle(blockCount - 1);
    Block block = blocks[blockCount - 1];
    return block.addresses[block.size - 1];
  }

  /**
   * The address there; {@link MemtableEntries#NONE}: it is behind the last one, or was one before changes. Of a block that is not
   * sorted only the first key has its place.
   */
  int at(int position) {
    int block = position >>> BLOCK_SHIFT;
    int place = position & PLACE_MASK;
    boolean isPlace = block < blockCount && place < blocks[block].size
        && (place == 0 || blocks[block].isSorted());
    return isPlace ? blocks[block].addresses[place] : MemtableEntries.NONE;
  }

  /** Of one whose address is not {@link MemtableEntries#NONE}. */
  int next(int position) {
    int block = position >>> BLOCK_SHIFT;
    settle(block);
    int place = (position & PLACE_MASK) + 1;
    int next = place < blocks[block].size ? position + 1 : block + 1 << BLOCK_SHIFT;
    if (next % TOUCHED == 0) {
      touch(next);
    }
    return next;
  }

  /** Somebody walks on from here: the next keys lie anywhere in memory, and are waited for together. */
  void touch(int position) {
    int block = position >>> BLOCK_SHIFT;
    if (block < blockCount) {
      int place = position & PLACE_MASK;
      entries.touch(blocks[block].addresses, place, Math.min(blocks[block].size, (place | TOUCHED - 1) + 1));
    }
  }

  /** -1: there is none before. */
  int previous(int position) {
    if ((position & PLACE_MASK) > 0) {
      return position - 1;
    }
    int block = (position >>> BLOCK_SHIFT) - 1;
    if (block < 0) {
      return -1;
    }
    block += settle(block);
    return block << BLOCK_SHIFT | blocks[block].size - 1;
  }

  /** Of the first key that is not less. */
  int ceiling(byte[] key) {
    int position = placeOf(key);
    int block = position >>> BLOCK_SHIFT;
    return block < blockCount && (position & PLACE_MASK) == blocks[block].size
        ? block + 1 << BLOCK_SHIFT
        : position;
  }

  /** Where the key is or belongs, perhaps behind the last of a block. */
  private int placeOf(byte[] key) {
    int block = sortedBlockOf(key);
    return block << BLOCK_SHIFT | placeIn(block, key);
  }

  /** @param block a sorted one, or the first one when there is none */
  private int placeIn(int block, byte[] key) {
    if (block == blockCount) {
      return 0;
    }
    if (blocks[block].learns(entries)) {
      bytes += WORDS_BYTES;
    }
    return blocks[block].ceiling(key, entries);
  }

  private int sortedBlockOf(byte[] key) {
    int block = blockOf(key);
    return block < blockCount && settle(block) > 0 ? blockOf(key) : block;
  }

  /** The last block whose first key is not greater; the first one if there is none. */
  private int blockOf(byte[] key) {
    return Math.max(0, firstKeys.floor(key));
  }

  /** A key that is not there yet. */
  void add(byte[] key, int address) {
    int block = blockOf(key);
    if (block < blockCount && !blocks[block].isSorted()) {
      append(block, address);
      return;
    }
    int place = placeIn(block, key);
    if (block == blockCount) {
      insertBlock(block, new Block(new int[FIRST_BLOCK], 0));
    } else if (blocks[block].size == blocks[block].addresses.length) {
      if (blocks[block].size == BLOCK) {
        int moved = split(block, place);
        block = place > moved || place == BLOCK ? block + 1 : block;
        place = place > moved ? place - moved : place == BLOCK ? 0 : place;
      } else {
        grow(blocks[block]);
      }
    }
    blocks[block].add(place, address);
    if (blocks[block].size == 1) {
      firstKeys.added(block);
    } else if (place == 0) {
      firstKeys.changed(block);
    }
  }

  private void append(int place, int address) {
    Block block = blocks[place];
    int size = block.size;
    if (size == block.addresses.length) {
      grow(block);
    }
    block.addresses[size] = address;
    block.size++;
    if (entries.compareKeys(address, block.addresses[0]) < 0) {
      block.addresses[size] = block.addresses[0];
      block.addresses[0] = address;
      firstKeys.changed(place);
    }
    if (block.size > 4 * SORTED_AT_ONCE) {
      settle(place);
    }
  }

  private void grow(Block block) {
    int room = 2 * block.size;
    bytes -= block.bytes();
    block.addresses = Arrays.copyOf(block.addresses, block.isSorted() ? Math.min(BLOCK, room) : room);
    bytes += block.bytes();
  }

  /**
   * Makes room in a full block for one at the place; returns how many stay. Who comes at an end, as lists' elements do, finds
   * the blocks full that he leaves behind.
   */
  private int split(int block, int place) {
    int stay = place == BLOCK && block == blockCount - 1 ? BLOCK : place == 0 && block == 0 ? 0 : BLOCK / 2;
    if (stay == 0) {
      insertBlock(0, new Block(new int[BLOCK], 0));
      return BLOCK;
    }
    bytes -= blocks[block].bytes();
    Block behind = blocks[block].cut(stay);
    bytes += blocks[block].bytes();
    insertBlock(block + 1, behind);
    if (stay < BLOCK) {
      firstKeys.added(block + 1);
    }
    return stay;
  }

  private void insertBlock(int place, Block block) {
    if (blockCount == blocks.length) {
      blocks = Arrays.copyOf(blocks, 2 * blockCount);
    }
    System.arraycopy(blocks, place, blocks, place + 1, blockCount - place);
    blocks[place] = block;
    blockCount++;
    bytes += block.bytes();
  }

  /** Another address for a key that is there. */
  void replace(byte[] key, int before, int address) {
    Block block = blocks[blockOf(key)];
    block.addresses[placeOfAddress(block, before)] = address;
  }

  /** Sooner found than its key: addresses lie side by side. */
  private static int placeOfAddress(Block block, int address) {
    int place = 0;
    while (block.addresses[place] != address) {
      place++;
    }
    return place;
  }

  void replaceAll(IntUnaryOperator address) {
    for (int i = 0; i < blockCount; i++) {
      Block block = blocks[i];
      for (int j = 0; j < block.size; j++) {
        block.addresses[j] = address.applyAsInt(block.addresses[j]);
      }
    }
  }

  /** A key that is there. */
  void remove(byte[] key, int address) {
    int block = sortedBlockOf(key);
    int place = placeOfAddress(blocks[block], address);
    blocks[block].remove(place);
    if (blocks[block].size == 0) {
      removeBlock(block);
      firstKeys.removed(block);
    } else if (place == 0) {
      firstKeys.changed(block);
    }
  }

  private void removeBlock(int block) {
    bytes -= blocks[block].bytes();
    blockCount--;
    System.arraycopy(blocks, block + 1, blocks, block, blockCount - block);
    blocks[blockCount] = NO_BLOCK;
  }

  /** Whether a position has this key. */
  boolean isAt(int position, byte[] key) {
    int address = at(position);
    return address != MemtableEntries.NONE && entries.isAt(address, key);
  }
}
