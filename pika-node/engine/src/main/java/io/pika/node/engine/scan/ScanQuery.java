package io.pika.node.engine.scan;

import io.pika.node.store.api.KeyFilter;
import io.pika.proxy.protocol.Reply;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What SCAN asks for.
 *
 * @param cursor where to go on, 0 at first
 * @param count how many keys to look at, about
 * @param filter of those keys
 * @param types the type of a key that the filter has accepted; null without WITHTYPE
 */
public record ScanQuery(long cursor, long count, KeyFilter filter, @Nullable Function<byte[], String> types) {
  public ScanQuery(long cursor, long count, KeyFilter filter) {
    this(cursor, count, filter, null);
  }

  void addTo(List<Reply> found, byte[] key) {
    found.add(Reply.bulk(key));
    if (types != null) {
      found.add(Reply.bulk(types.apply(key)));
    }
  }
}
