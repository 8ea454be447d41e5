package io.pika.node.store.slot;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.KeySpan;
import io.pika.core.model.SlotSplit;
import io.pika.node.log.position.Position;
import io.pika.node.store.engine.KeyReader;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.proxy.routing.SlotHash;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * That a slot has keys which are not its own. When a table gets one slot more, the new one, its twin, begins with the same contents as the slot
 * whose keys it takes half of, and each of the two deletes the other's keys by and by. Until then nobody sees them, and the slot's
 * count of keys is without them. It stands in the slot's data, so every replica, copy and recovery knows of it.
 *
 * <pre>
 * hash table:  | slots u32 | epoch u64 | index u64 | from |
 * range table: | format u8 = 1 | slots u24 | epoch u64 | index u64 | length u16 | boundary | from |
 * </pre>
 *
 * @param slots by so many, a power of two, it is told whose a key is; in a range table, the count with the child as its last slot
 * @param boundary see {@link SlotSplit}
 * @param since the record that it came with, the last one that both slots have
 * @param from slot-relative: before this key there are no strays any more
 */
public record OrphanedKeys(int slots, Bytes boundary, Position since, byte[] from) {
  private static final int RANGE_FORMAT = 1 << 24;
  private static final int FIXED_BYTES = 4 + 2 * 8;

  /** Of a slot that was added last, and of its origin. */
  public static OrphanedKeys begun(SlotSplit split, Position since) {
    return new OrphanedKeys(split.slots(), split.boundary(), since, Layout.META_FROM);
  }

  /** Null: all keys of the slot are its own. Under its lock. */
  public static @Nullable OrphanedKeys of(SlotState slot, KeyReader engine) {
    byte[] found = SlotLookup.read(slot, HashedKey.of(Layout.STRAYS_KEY), engine);
    return found == null ? null : decode(found);
  }

  /** Whether a key is one of the slot's own. */
  public boolean isOwn(int slot, byte[] userKey) {
    return boundary.size() == 0 ? SlotHash.slot(userKey, slots) == slot : bounds(slot).contains(userKey);
  }

  /** Contains all of the slot's own keys. */
  public KeySpan bounds(int slot) {
    return slot == slots - 1 ? new KeySpan(boundary, Bytes.EMPTY) : new KeySpan(Bytes.EMPTY, boundary);
  }

  public boolean areFrom(SlotSplit split) {
    return slots == split.slots() && boundary.equals(split.boundary());
  }

  public OrphanedKeys from(byte[] next) {
    return new OrphanedKeys(slots, boundary, since, next);
  }

  public byte[] encode() {
    if (boundary.size() > 0) {
      return ByteBuffer.allocate(FIXED_BYTES + Short.BYTES + boundary.size() + from.length)
          .putInt(RANGE_FORMAT + slots).putLong(since.epoch()).putLong(since.index())
          .putShort((short) boundary.size()).put(boundary.array()).put(from).array();
    }
    return ByteBuffer.allocate(FIXED_BYTES + from.length).putInt(slots).putLong(since.epoch())
        .putLong(since.index()).put(from).array();
  }

  public static OrphanedKeys decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int head = in.getInt();
    Position since = new Position(in.getLong(), in.getLong());
    byte[] boundary = new byte[head < RANGE_FORMAT ? 0 : in.getShort()];
    in.get(boundary);
    return new OrphanedKeys(head % RANGE_FORMAT, Bytes.of(boundary), since,
        Arrays.copyOfRange(bytes, in.position(), bytes.length));
  }
}
