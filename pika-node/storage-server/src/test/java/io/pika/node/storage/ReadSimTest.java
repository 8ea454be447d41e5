package io.pika.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.log.LogRecord;
import io.pika.node.storage.TableReads.At;
import io.pika.node.storage.TableReads.Direction;
import io.pika.node.storage.TableReads.Limits;
import io.pika.node.storage.TableReads.Range;
import io.pika.node.storage.read.TableReader;
import io.pika.node.storage.read.TailBudget;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random reads at every pinned offset, on an owner and a follower, while the table is written, folded, merged and collected. */
class ReadSimTest {
  private static final int STEPS = 400;
  private static final int KEYS = 300;
  private static final int SLOTS = 2;

  private record Version(long offset, Map<Integer, NavigableMap<Bytes, Bytes>> slots,
      List<SlotCheckpoint> checkpoints) {}

  @TempDir Path directory;
  private final Random random = new Random();
  private final FakeObjectStore store = new FakeObjectStore();
  private final ModelTable model = new ModelTable(1, new FakeWal());
  /** From the pin on. */
  private final List<Version> versions = new ArrayList<>();

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("pika.storage.seeds", 4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyReadEqualsTheModelAtItsOffset(int seed) throws Exception {
    random.setSeed(seed);
    ManualServer owner = new ManualServer(directory, store, model, 1);
    TailBudget budget = new TailBudget(seed % 2 == 0 ? 50_000 : Long.MAX_VALUE);
    List<TableReader> readers = List.of(owner.newReader(budget),
        new ManualServer(directory, store, model, 1).newReader(budget));
    remember();
    for (int i = 0; i < STEPS; i++) {
      TableReader reader = pick(readers);
      switch (random.nextInt(12)) {
        case 0, 1, 2 -> write();
        case 3 -> owner.catchUp();
        case 4 -> {
          versions.subList(0, random.nextInt(versions.size())).clear();
          owner.table.pin(versions.getFirst().offset());
        }
        case 5 -> readers.forEach(TableReader::sweep);
        case 6 -> {
          Version version = pick(versions);
          assertThat(reader.checkpoints(version.offset())).isEqualTo(version.checkpoints());
        }
        case 7, 8 -> checkGets(reader, pick(versions));
        default -> checkScan(reader, pick(versions));
      }
    }
    assertThat(store.keysEndingIn(".pack")).isNotEmpty();
    readers.forEach(TableReader::close);
    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void scanAfterDeletingEverythingDoesNotReadTheImage() throws Exception {
    IntStream.range(0, KEYS).forEach(i -> model.put("key" + i, 1000));
    new ManualServer(directory, store, model, 1).settle();
    Range all = CollectedRows.allKeys(Direction.FORWARD);
    model.write(0, new LogRecord.DeleteRange(all.from(), all.to()));
    model.put("key7", 1);
    assertThat(store.objects.keySet().removeIf(key -> key.endsWith(".pack"))).isTrue();
    try (TableReader reader = new ManualServer(directory, store, model, 1)
        .newReader(new TailBudget(Long.MAX_VALUE))) {
      for (Direction direction : Direction.values()) {
        assertThat(CollectedRows.scan(reader, new At(0, model.extent().end()),
            CollectedRows.allKeys(direction), Limits.NONE))
            .extracting(CollectedRows.Found::valueLength).containsExactly(1);
      }
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Every second key is a prefix of the next. */
  private static byte[] key(int number) {
    return ModelTable.bytes("k" + (1000 + number / 2) + "\0".repeat(number % 2));
  }

  private void write() {
    for (int records = 1 + random.nextInt(6); records > 0; records--) {
      model.write(random.nextInt(SLOTS),
          Stream.generate(this::effect).limit(random.nextInt(20)).toArray(LogRecord.Effect[]::new));
      remember();
    }
  }

  private LogRecord.Effect effect() {
    int number = random.nextInt(random.nextInt(4) == 0 ? 4 : KEYS);
    return switch (random.nextInt(16)) {
      case 0 -> new LogRecord.DeleteRange(key(number),
          key(number + 1 + random.nextInt(random.nextInt(15) == 0 ? KEYS : 12)));
      case 1, 2 -> new LogRecord.Delete(key(number));
      default -> new LogRecord.Put(key(number),
          ModelTable.noise(random.nextLong(), random.nextInt(pick(List.of(2, 200, 3000)))));
    };
  }

  private void remember() {
    versions.add(new Version(model.extent().end(), model.copyOfSlots(), model.checkpoints()));
  }

  private Limits limits() {
    return new Limits(1 + random.nextInt(40), Integer.MAX_VALUE, pick(List.of(0, 100, Integer.MAX_VALUE)));
  }

  private void checkGets(TableReader reader, Version version) throws StorageException {
    At at = new At(random.nextInt(SLOTS), version.offset());
    Limits limits = limits();
    List<byte[]> keys = random.ints(limits.maxEntries(), 0, KEYS).mapToObj(ReadSimTest::key).toList();
    List<CollectedRows.Found> found = new ArrayList<>();
    while (found.size() < keys.size()) {
      CollectedRows batch = new CollectedRows(limits);
      reader.get(at, keys.stream().skip(found.size()).map(ByteBuffer::wrap).toList(), batch);
      assertThat(found.addAll(batch.rows)).isTrue();
    }
    assertThat(found).as("%s", at)
        .isEqualTo(expected(contents(version, at), keys.stream().map(Bytes::of).toList(), limits));
  }

  private void checkScan(TableReader reader, Version version) throws StorageException {
    At at = new At(random.nextInt(SLOTS), version.offset());
    Limits limits = limits();
    int from = Math.max(0, random.nextInt(-KEYS / 3, KEYS));
    Range range = new Range(key(from), key(from + random.nextInt(KEYS)), pick(List.of(Direction.values())));
    List<Bytes> keys = List
        .copyOf(contents(version, at).subMap(Bytes.of(range.from()), Bytes.of(range.to())).keySet());
    assertThat(CollectedRows.scan(reader, at, range, limits)).as("%s %s", at, range.direction())
        .isEqualTo(expected(contents(version, at),
            range.direction() == Direction.FORWARD ? keys : keys.reversed(), limits));
  }

  private static NavigableMap<Bytes, Bytes> contents(Version version, At at) {
    return version.slots().getOrDefault(at.slot(), new TreeMap<>());
  }

  private static List<CollectedRows.Found> expected(Map<Bytes, Bytes> contents, List<Bytes> keys,
      Limits limits) {
    return keys.stream().map(key -> Optional.ofNullable(contents.get(key)).map(Bytes::array)
        .map(value -> new CollectedRows.Found(key,
            Bytes.of(Arrays.copyOf(value, Math.min(value.length, limits.maxValueBytes()))), value.length))
        .orElse(CollectedRows.ABSENT)).toList();
  }
}
