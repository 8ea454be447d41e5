package io.pika.node.store.engine;

import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.format.Layout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A storage engine on a copy-on-write sorted map. Closing it loses every batch that was not flushed. */
public final class MapEngine implements StorageEngine {
  private final Volume volume;
  private volatile NavigableMap<byte[], byte[]> contents;

  /** Holds the flushed contents. */
  public static final class Volume implements EngineVolume {
    private volatile NavigableMap<byte[], byte[]> flushed = new TreeMap<>(Arrays::compareUnsigned);

    @Override
    public StorageEngine open(Path directory, StoreOptions options) {
      return new MapEngine(this);
    }
  }

  private MapEngine(Volume volume) {
    this.volume = volume;
    this.contents = volume.flushed;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    byte[] value = contents.get(key);
    return value == null ? null : value.clone();
  }

  @Override
  public List<byte @Nullable []> getSome(List<byte[]> keys, byte[] buffer, int enoughBytes) {
    List<byte @Nullable []> values = new ArrayList<>();
    for (int bytes = 0; values.size() < keys.size() && bytes < enoughBytes;) {
      byte[] value = contents.get(keys.get(values.size()));
      int length = value == null ? 0 : Math.min(value.length, buffer.length);
      values.add(value == null ? null : Arrays.copyOf(value, length));
      bytes += length;
    }
    return values;
  }

  @Override
  public EngineIterator iterate(byte[] prefix, byte[] from, byte[] to) {
    return snapshot(prefix).iterate(from, to);
  }

  @Override
  public EngineSnapshot snapshot(byte[] prefix) {
    return new Snapshot(contents, prefix);
  }

  @Override
  public long usualReadNanos() {
    return 5_000;
  }

  @Override
  public boolean mayStall() {
    return false;
  }

  @Override
  public EngineBatch newBatch(int expectedBytes) {
    return new Changes();
  }

  @Override
  public synchronized void flush() {
    volume.flushed = contents;
  }

  @Override
  public EngineMaintenance maintenance() {
    return new NoMaintenance();
  }

  @Override
  public void close() {
    contents = volume.flushed;
  }

  private static NavigableMap<byte[], byte[]> range(NavigableMap<byte[], byte[]> map, byte[] from,
      byte[] to) {
    return map.subMap(from, true, Arrays.compareUnsigned(from, to) < 0 ? to : from, false);
  }

  private final class Changes implements EngineBatch {
    private final List<Consumer<NavigableMap<byte[], byte[]>>> changes = new ArrayList<>();
    private long bytes;

    @Override
    public void put(byte[] key, byte[] value) {
      Map<byte[], byte[]> copy = Map.of(key.clone(), value.clone());
      changes.add(map -> map.putAll(copy));
      bytes += key.length + value.length;
    }

    @Override
    public void delete(byte[] key) {
      deleteRange(key, Arrays.copyOf(key, key.length + 1));
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
      EngineRange copy = new EngineRange(from.clone(), to.clone());
      changes.add(map -> range(map, copy.from(), copy.to()).clear());
      bytes += from.length + to.length;
    }

    @Override
    public boolean isEmpty() { return changes.isEmpty(); }

    @Override
    public long bytes() {
      return bytes;
    }

    @Override
    public void commit() {
      synchronized (MapEngine.this) {
        NavigableMap<byte[], byte[]> next = new TreeMap<>(contents);
        changes.forEach(change -> change.accept(next));
        contents = next;
      }
    }

    @Override
    public void close() {
      changes.clear();
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Snapshot(NavigableMap<byte[], byte[]> map, byte[] prefix) implements EngineSnapshot {
    @Override
    public EngineIterator iterate(byte[] from, byte[] to) {
      return new Cursor(range(map, Layout.key(prefix, from), Layout.key(prefix, to)), prefix);
    }

    @Override
    public void close() {}
  }

  private static final class Cursor implements EngineIterator {
    private final NavigableMap<byte[], byte[]> map;
    private final byte[] prefix;
    private Map.@Nullable Entry<byte[], byte[]> at;

    Cursor(NavigableMap<byte[], byte[]> map, byte[] prefix) {
      this.map = map;
      this.prefix = prefix;
    }

    private Map.Entry<byte[], byte[]> current() {
      return Objects.requireNonNull(at, "the iterator is not valid");
    }

    @Override
    public void seek(byte[] key) {
      at = map.ceilingEntry(Layout.key(prefix, key));
    }

    @Override
    public void seekBefore(byte[] key) {
      at = map.lowerEntry(Layout.key(prefix, key));
    }

    @Override
    public void next() {
      at = map.higherEntry(current().getKey());
    }

    @Override
    public void previous() {
      at = map.lowerEntry(current().getKey());
    }

    @Override
    public boolean valid() {
      return at != null;
    }

    @Override
    public byte[] key() {
      byte[] key = current().getKey();
      return Arrays.copyOfRange(key, prefix.length, key.length);
    }

    @Override
    public byte[] value() {
      return current().getValue().clone();
    }

    @Override
    public void close() {
      at = null;
    }
  }
}
