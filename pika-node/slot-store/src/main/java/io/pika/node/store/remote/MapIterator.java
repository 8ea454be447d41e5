package io.pika.node.store.remote;

import io.pika.node.store.engine.EngineIterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Iterates over a sorted map in memory. */
final class MapIterator implements EngineIterator {
  private final NavigableMap<byte[], byte[]> map;
  private Map.@Nullable Entry<byte[], byte[]> at;

  MapIterator(NavigableMap<byte[], byte[]> map) {
    this.map = map;
  }

  @Override
  public void seek(byte[] key) {
    at = map.ceilingEntry(key);
  }

  @Override
  public void seekBefore(byte[] key) {
    at = map.lowerEntry(key);
  }

  @Override
  public void next() {
    at = map.higherEntry(key());
  }

  @Override
  public void previous() {
    at = map.lowerEntry(key());
  }

  @Override
  public boolean valid() {
    return at != null;
  }

  @Override
  public byte[] key() {
    return Objects.requireNonNull(at).getKey().clone();
  }

  @Override
  public byte[] value() {
    return Objects.requireNonNull(at).getValue().clone();
  }

  @Override
  public void close() {
    at = null;
  }
}
