package io.pika.node.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.log.LogRecord;
import io.pika.node.log.position.Digest;
import io.pika.node.log.position.History;
import io.pika.node.log.position.Position;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.storage.format.Checkpoints;
import io.pika.node.wal.Wal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Commits records to a fake WAL as a compute node would, and keeps the contents that a load must return. */
final class ModelTable {
  static final int SLOTS = 4;

  final int id;
  long epoch = 1;
  /** The time of the next records; 0 derives it from their index, as in the format fixtures. */
  long clockMs;
  private final List<Write> log = new ArrayList<>();
  private final FakeWal wal;
  private final Map<Integer, TreeMap<Bytes, Bytes>> slots = new TreeMap<>();
  private final Map<Integer, SlotSummary> summaries = new TreeMap<>();

  private record Write(long timeMs, int slot, List<LogRecord.Effect> effects, SlotSummary after) {}

  /** A whole table as it was read: each slot's entries, then its summary. */
  static final class Loaded {
    final List<List<Object>> items = new ArrayList<>();

    void entry(int slot, Bytes key, Bytes value) {
      items.add(List.of(slot, key, value));
    }

    void end(int slot, SlotSummary summary) {
      items.add(List.of(slot, summary));
    }
  }

  ModelTable(int id, FakeWal wal) {
    this.id = id;
    this.wal = wal;
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static byte[] noise(long seed, int length) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  Table table(TableState state, Serverless.Phase phase, int storageNode, long generation) {
    return new Table(id, "t" + id, SLOTS, state, false, "", CrossSlot.REFUSE, Acks.NONE,
        List.of(new SlotRange(0, SLOTS - 1, epoch, 0, List.of(0))), 0,
        new Serverless(1, new Serverless.Storage(storageNode, generation, "t" + id + "/"), 0,
            Serverless.Activation.of(phase, 0)));
  }

  /** What a branch must contain: the records before the first one that is later than the cut. */
  ModelTable branch(int branchId, long cutMs) {
    ModelTable branch = new ModelTable(branchId, wal);
    branch.epoch = epoch;
    branch.clockMs = clockMs;
    for (Write write : log.stream().takeWhile(each -> each.timeMs() <= cutMs).toList()) {
      TreeMap<Bytes, Bytes> contents = branch.slots.computeIfAbsent(write.slot(), _ -> new TreeMap<>());
      write.effects().forEach(effect -> apply(effect, contents));
      branch.summaries.put(write.slot(), write.after());
      branch.log.add(write);
    }
    return branch;
  }

  FakeWal wal() {
    return wal;
  }

  Wal.Extent extent() {
    return wal.extent(id);
  }

  void put(String key, int valueBytes) {
    write(0, new LogRecord.Put(bytes(key), noise(extent().end(), valueBytes)));
  }

  void write(int slot, LogRecord.Effect... effects) {
    TreeMap<Bytes, Bytes> contents = slots.computeIfAbsent(slot, absent -> new TreeMap<>());
    List<byte[]> encoded = Stream.of(effects).map(effect -> apply(effect, contents)).toList();
    SlotSummary before = summaries.getOrDefault(slot,
        new SlotSummary(Position.NONE, Digest.NONE, History.NONE, 0));
    long index = before.newest().index() + 1;
    long timeMs = clockMs == 0 ? 1000 + index : clockMs;
    ByteBuffer record = ByteBuffer.allocate(42 + encoded.stream().mapToInt(effect -> effect.length).sum());
    record.putInt(record.capacity() - 4).putInt(id).putShort((short) slot).putLong(epoch).putLong(index)
        .putLong(timeMs).putLong(contents.size());
    encoded.forEach(record::put);
    long digest = Digest.after(before.digest(), LogRecord.decode(record.flip()).checksum());
    summaries.put(slot, new SlotSummary(new Position(epoch, index), digest,
        before.history().with(epoch, index), contents.size()));
    log.add(new Write(timeMs, slot, List.of(effects), requireNonNull(summaries.get(slot))));
    wal.commit(id, record.flip());
  }

  private static byte[] apply(LogRecord.Effect effect, SortedMap<Bytes, Bytes> contents) {
    return switch (effect) {
      case LogRecord.Put(byte[] key, byte[] value) -> {
        contents.put(Bytes.of(key), Bytes.of(value));
        yield encode(1, key, value);
      }
      case LogRecord.Delete(byte[] key) -> {
        contents.remove(Bytes.of(key));
        yield encode(2, key);
      }
      case LogRecord.DeleteRange(byte[] from, byte[] to) -> {
        contents.subMap(Bytes.of(from), Bytes.of(to)).clear();
        yield encode(3, from, to);
      }
      case LogRecord.DropTable() -> throw new IllegalArgumentException("not an effect on a slot");
    };
  }

  private static byte[] encode(int op, byte[]... fields) {
    ByteBuffer out = ByteBuffer.allocate(1 + Stream.of(fields).mapToInt(field -> 4 + field.length).sum())
        .put((byte) op);
    Stream.of(fields).forEach(field -> out.putInt(field.length).put(field));
    return out.array();
  }

  Map<Integer, NavigableMap<Bytes, Bytes>> copyOfSlots() {
    Map<Integer, NavigableMap<Bytes, Bytes>> copy = new TreeMap<>();
    slots.forEach((slot, contents) -> copy.put(slot, new TreeMap<>(contents)));
    return copy;
  }

  List<SlotCheckpoint> checkpoints() {
    return summaries.entrySet().stream().map(slot -> Checkpoints.encode(slot.getKey(), slot.getValue()))
        .toList();
  }

  Wal.Fenced fenced() {
    return new Wal.Fenced(extent(), checkpoints().stream()
        .map(slot -> new Wal.SlotEnd(slot.getSlot(), slot.getIndex(), slot.getDigest())).toList(), true);
  }

  void assertEquals(Loaded loaded) {
    Loaded expected = new Loaded();
    summaries.forEach((slot, summary) -> {
      requireNonNull(slots.get(slot)).forEach((key, value) -> expected.items.add(List.of(slot, key, value)));
      expected.end(slot, summary);
    });
    assertThat(Arrays.mismatch(loaded.items.toArray(), expected.items.toArray()))
        .as("first difference between %d loaded and %d expected items", loaded.items.size(),
            expected.items.size())
        .isEqualTo(-1);
  }
}
