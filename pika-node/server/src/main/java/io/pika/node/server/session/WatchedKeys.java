package io.pika.node.server.session;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.WatchStamp;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The keys that a session watches, with the stamps that their slots' leaders gave. Nobody else knows of them. */
public final class WatchedKeys {
  public static final int MAX_KEYS = 16_384;
  private static final int KEY_BYTES = 128;

  private final int table;
  private final Map<Bytes, byte[]> stamps = new LinkedHashMap<>();
  private boolean spansTables;
  private boolean touched;
  private long bytes;

  public WatchedKeys(int table) {
    this.table = table;
  }

  public List<byte[]> keys() {
    return stamps.keySet().stream().map(Bytes::array).toList();
  }

  public int table() {
    return table;
  }

  public int size() {
    return stamps.size();
  }

  /** Keys of another table are watched too, and no transaction can check both. */
  public void spanTables() {
    spansTables = true;
  }

  public boolean spansTables() {
    return spansTables;
  }

  /** The whole table was replaced. */
  public void touch() {
    touched = true;
  }

  public boolean isTouched() { return touched; }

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
