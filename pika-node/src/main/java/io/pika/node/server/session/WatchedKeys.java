package io.pika.node.server.session;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Partitioner;
import io.pika.core.model.Table;
import io.pika.node.store.api.WatchStamp;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The keys that a session watches, with the stamps that their slot's leader gave. Nobody else knows of them. */
public final class WatchedKeys {
  public static final int MAX_KEYS = 16_384;
  private static final int KEY_BYTES = 128;

  private final int table;
  private int slot;
  /** By which its slot was found. */
  private int partitionVersion;
  private final Map<Bytes, byte[]> stamps = new LinkedHashMap<>();
  private boolean crossesSlots;
  private long bytes;

  public WatchedKeys(int table, int slot, int partitionVersion) {
    this.partitionVersion = partitionVersion;
    this.table = table;
    this.slot = slot;
  }

  /** If the table has got more slots, the keys may be in another one, or in more than one. */
  public void settle(Table now) {
    if (now.id() == table && now.partitionVersion() != partitionVersion) {
      partitionVersion = now.partitionVersion();
      slot = now.partitioner().common(keys());
      crossesSlots |= slot == Partitioner.SEVERAL;
    }
  }

  public List<byte[]> keys() {
    return stamps.keySet().stream().map(Bytes::array).toList();
  }

  public int table() {
    return table;
  }

  public int slot() {
    return slot;
  }

  public int size() {
    return stamps.size();
  }

  /** Keys of another slot are watched too: no transaction can look at both. */
  public void crossSlots() {
    crossesSlots = true;
  }

  public boolean crossesSlots() {
    return crossesSlots;
  }

  /** A key that is watched already keeps its first stamp. */
  public void add(byte[] key, byte[] stamp) {
    if (stamps.putIfAbsent(Bytes.of(key), stamp) == null) {
      bytes += key.length + KEY_BYTES;
    }
  }

  long bytes() {
    return bytes;
  }

  /** As {@link io.pika.node.engine.task.Transaction} reads them. */
  public byte[] encode() {
    int total = stamps.keySet().stream().mapToInt(key -> WatchStamp.BYTES + 4 + key.size()).sum();
    ByteBuffer out = ByteBuffer.allocate(total);
    stamps.forEach((key, stamp) -> out.put(stamp).putInt(key.size()).put(key.array()));
    return out.array();
  }
}
