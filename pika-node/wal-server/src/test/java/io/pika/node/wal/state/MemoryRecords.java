package io.pika.node.wal.state;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** Forgets at once what it is not told to retain, so that reading it is an error. */
final class MemoryRecords implements RecordStore {
  private final Map<Integer, NavigableMap<Long, Byte>> tables = new HashMap<>();

  @Override
  public void write(int table, long offset, ByteBuffer bytes) {
    retain(table, 0, offset);
    for (long at = offset; bytes.hasRemaining(); at++) {
      bytes(table).put(at, bytes.get());
    }
  }

  @Override
  public byte[] read(int table, long offset, int length) {
    byte[] read = new byte[length];
    for (int i = 0; i < length; i++) {
      read[i] = Objects.requireNonNull(bytes(table).get(offset + i));
    }
    return read;
  }

  @Override
  public void retain(int table, long from, long to) {
    bytes(table).headMap(from).clear();
    bytes(table).tailMap(to).clear();
  }

  NavigableMap<Long, Byte> bytes(int table) {
    return tables.computeIfAbsent(table, _ -> new TreeMap<>());
  }
}
