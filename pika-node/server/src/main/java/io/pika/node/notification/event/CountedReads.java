package io.pika.node.notification.event;

import io.pika.core.model.Partitioner;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.store.SlotStatistics;
import io.pika.node.store.Store;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyHead;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.WrappedKeySpace;
import io.pika.proxy.protocol.Reply;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Counts the keys that a read command finds and misses, for keyspace_hits and keyspace_misses. */
public final class CountedReads extends WrappedKeySpace {
  /** A command may look the same argument up several times. */
  private byte @Nullable [] last;
  private int hits;
  private int misses;

  private CountedReads(KeySpace keys) {
    super(keys);
  }

  /** Counts after the handler has returned, so that a command that restarts on a worker counts once. */
  public static UnaryOperator<KeyHandler> in(Store store) {
    SlotStatistics statistics = new SlotStatistics(store);
    return handler -> (args, keys) -> {
      if (keys.slot() == Partitioner.SEVERAL) {
        // The counters belong to slots, which a transaction's coordinator need not have.
        return handler.run(args, keys);
      }
      CountedReads counted = new CountedReads(keys);
      Reply reply = handler.run(args, counted);
      statistics.countLookups(keys, counted.hits, counted.misses);
      return reply;
    };
  }

  @Override
  public @Nullable Entry find(byte[] key) {
    return counted(key, keys.find(key));
  }

  @Override
  public @Nullable KeyHead findHead(byte[] key) {
    return counted(key, keys.findHead(key));
  }

  @Override
  public int peekStringLength(byte[] key) {
    int length = keys.peekStringLength(key);
    if (length >= 0) {
      counted(key, length);
    }
    return length;
  }

  @SuppressWarnings("ReferenceEquality") // An argument counts once; an equal key in another argument counts again.
  private <T> @Nullable T counted(byte[] key, @Nullable T found) {
    if (key != last) {
      last = key;
      hits += found == null ? 0 : 1;
      misses += found == null ? 1 : 0;
    }
    return found;
  }
}
