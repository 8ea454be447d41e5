package io.pika.node.store.engine;

import static java.util.Objects.requireNonNull;

import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.format.Layout;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** A remote engine in memory. Its cache misses at random, also for what was just fetched. */
public final class FakeRemoteEngine implements StorageEngine, RemoteReader {
  public final AtomicInteger roundTrips = new AtomicInteger();
  public volatile int missPercent = 100;
  /** The keys that a batch gets without a download, by their last byte. Null if commands are not batched. */
  public volatile @Nullable IntPredicate ready;
  /** Runs in every blocking read, after the data was read. */
  public volatile Runnable network = () -> {};

  private final StorageEngine data = new MapEngine.Volume().open(Path.of(""), StoreOptions.DEFAULT);
  private final Random random = new Random(1);

  private <T> T received(T result) {
    roundTrips.incrementAndGet();
    network.run();
    return result;
  }

  private void maybeMiss() {
    if (random.nextInt(100) < missPercent) {
      throw new CacheMissException();
    }
  }

  @Override
  public byte @Nullable [] getCached(byte[] key) {
    maybeMiss();
    return data.get(key);
  }

  @Override
  public EngineIterator iterateCached(byte[] prefix, byte[] from, byte[] to) {
    EngineIterator rows = data.iterate(prefix, from, to);
    return (EngineIterator) Proxy.newProxyInstance(getClass().getClassLoader(),
        new Class<?>[]{EngineIterator.class},
        (_, method, arguments) -> {
          if (!method.getName().equals("close")) {
            maybeMiss();
          }
          return method.invoke(rows, arguments);
        });
  }

  @Override
  public List<byte @Nullable []> fetch(List<byte[]> keys, int enoughBytes, int maxValueBytes) {
    List<byte @Nullable []> values = new ArrayList<>();
    for (int bytes = 0; values.size() < keys.size() && bytes < enoughBytes;) {
      byte[] value = data.get(keys.get(values.size()));
      if (value != null && value.length > maxValueBytes) {
        if (values.isEmpty()) {
          throw new LongValueException(value.length);
        }
        break;
      }
      values.add(value);
      bytes += value == null ? 0 : value.length;
    }
    return received(values);
  }

  @Override
  public boolean needsRequest(byte[] key, int maxBytes) {
    return ready != null;
  }

  @Override
  public List<byte @Nullable []> fetchReady(List<byte[]> keys, int enoughBytes, int maxValueBytes) {
    IntPredicate isReady = requireNonNull(ready);
    List<byte @Nullable []> values = new ArrayList<>();
    keys.forEach(key -> values.add(isReady.test(key[key.length - 1]) ? data.get(key) : NOT_READY));
    return received(values);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return Arrays.equals(Layout.relative(key), Layout.HEADER_KEY)
        ? data.get(key)
        : fetch(List.of(key), 1, Integer.MAX_VALUE).getFirst();
  }

  @Override
  public List<byte @Nullable []> getSome(List<byte[]> keys, byte[] buffer, int enoughBytes) {
    return received(data.getSome(keys, buffer, enoughBytes));
  }

  @Override
  public EngineIterator iterate(byte[] prefix, byte[] from, byte[] to) {
    // Only the store's own bookkeeping is read without a prefix, and it is local.
    return prefix.length == 0 ? data.iterate(prefix, from, to) : received(data.iterate(prefix, from, to));
  }

  @Override
  public EngineSnapshot snapshot(byte[] prefix) {
    EngineSnapshot snapshot = data.snapshot(prefix);
    return new EngineSnapshot() {
      @Override
      public EngineIterator iterate(byte[] from, byte[] to) {
        return received(snapshot.iterate(from, to));
      }

      @Override
      public void close() {
        snapshot.close();
      }
    };
  }

  @Override
  public long usualReadNanos() {
    return 1_000_000;
  }

  @Override
  public boolean mayStall() {
    return true;
  }

  @Override
  public EngineBatch newBatch(int expectedBytes) {
    return data.newBatch(expectedBytes);
  }

  @Override
  public void flush() {
    data.flush();
  }

  @Override
  public EngineMaintenance maintenance() {
    return data.maintenance();
  }

  @Override
  public void close() {
    data.close();
  }
}
