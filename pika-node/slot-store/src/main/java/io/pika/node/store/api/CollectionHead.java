package io.pika.node.store.api;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What the entry of a hash, list, set, sorted set or stream holds; its elements are in {@link KeySpace#elements}.
 *
 * <pre>| id u64 | has cleanup u1 | 0 u1 | size u62 | cleanup, if any | own |</pre>
 *
 * @param id the number under which the elements are stored, from {@link KeySpace#newCollection}; it stays when the
 *     key is renamed, and is never used for another collection of the slot
 * @param size count of elements as the client counts them
 * @param own what the type keeps besides, in its own format; shared, not copied
 * @param cleanup null for most collections
 */
public record CollectionHead(long id, long size, byte[] own, @Nullable Cleanup cleanup) {
  private static final int FIXED_BYTES = 16;
  private static final byte[] NO_CLEANUP = {};

  public CollectionHead(long id, long size, byte[] own) {
    this(id, size, own, null);
  }

  /** When a hash loses its last field, Unix time in milliseconds; 0: never. */
  public long emptyAtMs() {
    return cleanup instanceof Cleanup.ExpiringFields fields && fields.count() == size ? fields.latestMs() : 0;
  }

  byte[] encode() {
    byte[] extra = cleanup == null ? NO_CLEANUP : cleanup.encode();
    return ByteBuffer.allocate(FIXED_BYTES + extra.length + own.length).putLong(id)
        .putLong(cleanup == null ? size : size | Long.MIN_VALUE).put(extra).put(own).array();
  }

  public static CollectionHead decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    long id = in.getLong();
    long size = in.getLong();
    Cleanup cleanup = size < 0 ? Cleanup.read(in) : null;
    return new CollectionHead(id, size & Long.MAX_VALUE,
        Arrays.copyOfRange(bytes, in.position(), bytes.length), cleanup);
  }
}
