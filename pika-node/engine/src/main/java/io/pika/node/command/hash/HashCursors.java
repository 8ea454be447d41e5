package io.pika.node.command.hash;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.hash.Hashes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/**
 * Cursors of HSCAN. Fields lie in byte order and a cursor is a number, so it is a hash of the field that comes next: the
 * same on every node and in every version. Which field it was is remembered for a while and otherwise found by walking
 * from the first one; if it is not there any more, the scan begins again, for a scan may give a field twice but must not
 * leave one out.
 *
 * <p>The hash is SHA-256, cut to 46 bits: 14 decimal digits survive a double, and Lua's {@code tostring}. Older nodes issue 62 bits that end
 * in the same 46.
 */
final class HashCursors {
  private static final int BITS = 62;
  private static final long MASK = (1L << 46) - 1;
  private static final long MAX_BYTES = 8 << 20;
  private static final int ENTRY_BYTES = 100;

  private final Cache<Place, byte[]> fields = Caffeine.newBuilder().maximumWeight(MAX_BYTES)
      .weigher((Place place, byte[] field) -> ENTRY_BYTES + place.key.size() + field.length).build();

  private record Place(int table, Bytes key, long cursor) {}

  /** The cursor of a page that begins with a field; 0 where there is no next page. */
  long before(byte @Nullable [] field, KeySpace keys, byte[] key) {
    if (field == null) {
      return 0;
    }
    long cursor = of(field);
    fields.put(new Place(keys.table(), Bytes.of(key), cursor), field);
    return cursor;
  }

  /** The field from which a scan goes on; null: the cursor is none. */
  byte @Nullable [] field(long cursor, KeySpace keys, byte[] key) {
    if (cursor == 0) {
      return Elements.FROM_START;
    }
    if (cursor >>> BITS != 0) {
      return null;
    }
    byte[] known = fields.getIfPresent(new Place(keys.table(), Bytes.of(key), cursor));
    if (known != null) {
      return known;
    }
    byte[] found = Hashes.first(keys, key, field -> of(field) == (cursor & MASK));
    return found == null ? Elements.FROM_START : found;
  }

  private static long of(byte[] field) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(field);
      return Math.max(1, ByteBuffer.wrap(digest).getLong() >>> Long.SIZE - BITS & MASK);
    } catch (NoSuchAlgorithmException everyJavaHasIt) {
      throw new IllegalStateException(everyJavaHasIt);
    }
  }
}
