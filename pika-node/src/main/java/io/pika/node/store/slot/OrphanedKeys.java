package io.pika.node.store.slot;

import io.pika.node.history.Position;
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
 * <pre>| slots u32 | epoch u64 | index u64 | from |</pre>
 *
 * @param slots by so many, a power of two, it is told whose a key is
 * @param since the record that it came with, the last one that both slots have
 * @param from slot-relative: before this key there are no strays any more
 */
public record OrphanedKeys(int slots, Position since, byte[] from) {
  private static final int FIXED_BYTES = 4 + 2 * 8;

  /** Of a slot that was added last, and of its origin. */
  public static OrphanedKeys begun(int twin, Position since) {
    return new OrphanedKeys(2 * Integer.highestOneBit(twin), since, Layout.META_FROM);
  }

  /** Null: all keys of the slot are its own. Under its lock. */
  public static @Nullable OrphanedKeys of(SlotState slot, KeyReader engine) {
    byte[] found = SlotLookup.read(slot, HashedKey.of(Layout.STRAYS_KEY), engine);
    return found == null ? null : decode(found);
  }

  /** Whether a key is one of the slot's own. */
  public boolean isOwn(int slot, byte[] userKey) {
    return SlotHash.slot(userKey, slots) == slot;
  }

  public OrphanedKeys from(byte[] next) {
    return new OrphanedKeys(slots, since, next);
  }

  public byte[] encode() {
    return ByteBuffer.allocate(FIXED_BYTES + from.length).putInt(slots).putLong(since.epoch())
        .putLong(since.index()).put(from).array();
  }

  public static OrphanedKeys decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new OrphanedKeys(in.getInt(), new Position(in.getLong(), in.getLong()),
        Arrays.copyOfRange(bytes, FIXED_BYTES, bytes.length));
  }
}
