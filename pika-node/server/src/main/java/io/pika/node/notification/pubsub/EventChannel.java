package io.pika.node.notification.pubsub;

import io.pika.core.bytes.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A channel of keyspace notifications. After a login that names a table, index 0 means that table, so its subscribers also get the
 * table's events under that index.
 *
 * @param asZero the same channel with index 0
 */
record EventChannel(int database, Bytes asZero) {
  private static final Pattern PREFIX = Pattern.compile("__key(?:space|event)@(0|[1-9][0-9]{0,8})__:");
  private static final int MAX_PREFIX_BYTES = 24;

  /** Null for any other channel. */
  static @Nullable EventChannel of(Bytes channel) {
    byte[] name = channel.array();
    if (name.length == 0 || name[0] != '_') {
      return null;
    }
    Matcher prefix = PREFIX
        .matcher(new String(name, 0, Math.min(name.length, MAX_PREFIX_BYTES), StandardCharsets.ISO_8859_1));
    if (!prefix.lookingAt()) {
      return null;
    }
    int rest = name.length - prefix.end(1);
    byte[] asZero = ByteBuffer.allocate(prefix.start(1) + 1 + rest).put(name, 0, prefix.start(1))
        .put((byte) '0').put(name, prefix.end(1), rest).array();
    return new EventChannel(Integer.parseInt(prefix.group(1)), Bytes.of(asZero));
  }
}
