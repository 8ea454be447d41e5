package io.pika.node.storage;

import static io.pika.node.storage.ModelTable.bytes;
import static io.pika.node.storage.file.ReadMode.BATCHED;
import static io.pika.node.storage.file.ReadMode.IMMEDIATE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.FeatureLevel;
import io.pika.node.log.LogRecord;
import io.pika.node.storage.CollectedRows.Found;
import io.pika.node.storage.TableReads.At;
import io.pika.node.storage.TableReads.Direction;
import io.pika.node.storage.TableReads.Limits;
import io.pika.node.storage.TableReads.Range;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.file.NonWaitingReads;
import io.pika.node.storage.file.OpenFiles;
import io.pika.node.storage.file.ReadMode;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.read.KeyRange;
import io.pika.node.storage.read.TableReader;
import io.pika.node.storage.read.TailBudget;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A read that must not wait gives the result of a blocking one or says that it is not ready, and makes no request. */
class ReadyReadsTest {
  private static final Found NOT_READY = new Found(Bytes.EMPTY, Bytes.EMPTY, -2);
  private static final Limits HEADS = new Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, ModelImage.HEAD_BYTES);
  private static final int ROWS = 300;
  private static final int MEMORY_BYTES = 8 << 20;

  @TempDir Path directory;
  private final FakeObjectStore store = new FakeObjectStore();
  private final ModelTable model = new ModelTable(1, new FakeWal());
  private final FixedKeys keys = new FixedKeys();
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  @Test
  void nothingIsReadyBeforeTheManifestIsKnown() throws Exception {
    TableReader reader = foldAndRestart();
    assertThat(ready(reader, BATCHED, key(0), "missing")).containsExactly(NOT_READY, NOT_READY);
    assertThat(scanReady(reader, CollectedRows.allKeys(Direction.FORWARD), new CollectedRows(HEADS)))
        .isFalse();
  }

  @Test
  void anUncachedChunkIsSkippedAndAnEventLoopOpensNoFile() throws Exception {
    NonWaitingReads.assumeSupported(directory);
    TableReader reader = foldAndRestart();
    load(reader, key(0));

    assertThat(ready(reader, IMMEDIATE, key(1), "missing")).containsExactly(NOT_READY, CollectedRows.ABSENT);
    for (ReadMode mode : List.of(BATCHED, IMMEDIATE)) {
      assertThat(ready(reader, mode, key(1), key(ROWS - 1), "missing", key(40))).containsExactly(row(key(1)),
          NOT_READY, CollectedRows.ABSENT, row(key(40)));
    }
  }

  @Test
  void noKeyIsReadyUntilTheTailIsIndexed() throws Exception {
    TableReader reader = foldAndRestart();
    load(reader, key(0));
    model.put(key(1), 500);
    model.write(0, new LogRecord.Delete(bytes(key(2))));

    assertThat(ready(reader, BATCHED, key(1), key(2), "missing")).containsExactly(NOT_READY, NOT_READY,
        NOT_READY);
    load(reader, key(0));
    assertThat(ready(reader, IMMEDIATE, key(1), key(2), "missing")).containsExactly(row(key(1)),
        CollectedRows.ABSENT, CollectedRows.ABSENT);
  }

  @Test
  void aValueThatTheTailDidNotKeepIsNotReady() throws Exception {
    model.put("short", 10);
    model.put("long", 500);
    TableReader reader = restart(MEMORY_BYTES, 0);
    load(reader, "long");
    assertThat(ready(reader, BATCHED, "long", "short")).containsExactly(NOT_READY, row("short"));
  }

  @Test
  void anEventLoopReadsAChunkOfAnEarlierVersionOnlyIfItIsDecoded() throws Exception {
    fold(FeatureLevel.LARGE_TABLES - 1);
    TableReader withRoomForChunks = restart(MEMORY_BYTES, 0);
    TableReader withRoomForTheIndex = restart(60_000, 0);
    load(withRoomForChunks, key(0));
    load(withRoomForTheIndex, key(0));
    // This read opens the cache file.
    load(withRoomForTheIndex, key(0));

    assertThat(ready(withRoomForChunks, IMMEDIATE, key(1))).containsExactly(row(key(1)));
    assertThat(ready(withRoomForTheIndex, IMMEDIATE, key(1), "missing")).containsExactly(NOT_READY,
        CollectedRows.ABSENT);
    assertThat(ready(withRoomForTheIndex, BATCHED, key(1)).getFirst()).isIn(NOT_READY, row(key(1)));
  }

  @Test
  void onlyTheHeadOfAValueAbove128KilobytesIsReady() throws Exception {
    NonWaitingReads.assumeSupported(directory);
    model.put("at the limit", 128 << 10);
    model.put("beyond the limit", (128 << 10) + 1);
    TableReader reader = foldAndRestart();
    load(reader, "at the limit");
    load(reader, "beyond the limit");

    assertThat(ready(reader, BATCHED, "beyond the limit", "at the limit")).containsExactly(NOT_READY,
        row("at the limit"));
    Found whole = row("beyond the limit");
    assertThat(ready(reader, BATCHED, HEADS, "beyond the limit"))
        .containsExactly(new Found(whole.key(),
            Bytes.of(Arrays.copyOf(whole.value().array(), ModelImage.HEAD_BYTES)), whole.valueLength()));
  }

  @Test
  void aBlockIsNotReadyUntilItsKeyIsKnown() throws Exception {
    NonWaitingReads.assumeSupported(directory);
    TableReader reader = foldAndRestart();
    load(reader, key(0));

    keys.known = false;
    assertThat(ready(reader, BATCHED, key(1))).containsExactly(NOT_READY);
    keys.known = true;
    assertThat(ready(reader, BATCHED, key(1))).containsExactly(row(key(1)));
  }

  @Test
  void aDamagedBlockIsLeftToABlockingRead() throws Exception {
    TableReader reader = foldAndRestart();
    String name = store.keysEndingIn(".pack").getFirst();
    byte[] pack = requireNonNull(store.objects.get(name));
    StoredBlock.in(pack, Block.KEYS).getFirst().damage(pack);
    load(reader, key(40));

    assertThat(ready(reader, BATCHED, key(1))).containsExactly(NOT_READY);
    assertThatThrownBy(() -> load(reader, key(1))).hasMessageContaining(name + " is damaged");
  }

  @Test
  void whatIsReadyEqualsABlockingRead() throws Exception {
    NonWaitingReads.assumeSupported(directory);
    TableReader reader = foldAndRestart();
    TableReader reference = restart(MEMORY_BYTES, ManualServer.CACHE_BYTES);
    Random random = new Random(1);
    int readyGets = 0;
    int completeScans = 0;
    for (int step = 0; step < ROWS; step++) {
      if (step % 20 == 10) {
        model.put(key(random.nextInt(ROWS)), random.nextInt(2000));
        model.write(0, new LogRecord.DeleteRange(bytes(key(step + 3)), bytes(key(step + 6))));
      } else if (step % 20 == 12) {
        load(reader, key(step));
      }
      String key = key(random.nextInt(ROWS));
      Found found = ready(reader, random.nextBoolean() ? BATCHED : IMMEDIATE, key).getFirst();
      assertThat(found).isIn(NOT_READY, row(key));
      readyGets += found.equals(NOT_READY) ? 0 : 1;

      int from = random.nextInt(ROWS);
      Range range = new Range(bytes(key(from)), bytes(key(from + 1 + random.nextInt(40))),
          random.nextBoolean() ? Direction.FORWARD : Direction.REVERSE);
      Limits limits = random.nextBoolean() ? HEADS : Limits.NONE;
      List<Found> expected = CollectedRows.scan(reference, end(), range, limits);
      CollectedRows page = new CollectedRows(limits);
      boolean complete = scanReady(reader, range, page);
      assertThat(page.rows).isEqualTo(complete ? expected : expected.subList(0, page.rows.size()));
      completeScans += complete ? 1 : 0;
    }
    assertThat(readyGets).isBetween(ROWS / 4, ROWS - 30);
    assertThat(completeScans).isBetween(ROWS / 4, ROWS - 30);
  }

  private static String key(int row) {
    return "key" + (1000 + row);
  }

  private Found row(String key) {
    Bytes value = requireNonNull(model.copyOfSlots().get(0)).get(Bytes.of(bytes(key)));
    return value == null
        ? CollectedRows.ABSENT
        : new Found(Bytes.of(bytes(key)), value, value.array().length);
  }

  private At end() {
    return new At(0, model.extent().end());
  }

  /** The rows fill five chunks. */
  private void fold(int featureLevel) throws StorageException {
    IntStream.range(0, ROWS).forEach(row -> model.put(key(row), 1000));
    new ManualServer(directory, model, 1,
        cache -> new BlockStore(store, new DiskCache(cache, 0)).withKeys(keys).atLevel(() -> featureLevel))
        .settle();
  }

  private TableReader foldAndRestart() throws StorageException {
    fold(FeatureLevel.LARGE_TABLES);
    return restart(MEMORY_BYTES, ManualServer.CACHE_BYTES);
  }

  private TableReader restart(long memoryBytes, long tailBytes) {
    TableReader reader = new ManualServer(directory, model, 1, cache -> {
      OpenFiles files = OpenFiles.in(cache);
      resources.push(files);
      DiskCache disk = new DiskCache(files, ManualServer.CACHE_BYTES, DiskCache.Placement.APART,
          () -> Long.MAX_VALUE);
      return new BlockStore(store, disk, memoryBytes, Runnable::run).withKeys(keys);
    }).newReader(new TailBudget(tailBytes));
    resources.push(reader);
    return reader;
  }

  /** A blocking read, which indexes the tail and downloads the key's chunk. */
  private void load(TableReader reader, String key) throws StorageException {
    CollectedRows found = new CollectedRows(Limits.NONE);
    assertThat(reader.get(end(), List.of(ByteBuffer.wrap(bytes(key))), found)).isTrue();
    assertThat(found.rows).containsExactly(row(key));
  }

  private List<Found> ready(TableReader reader, ReadMode mode, String... names) {
    return ready(reader, mode, Limits.NONE, names);
  }

  private List<Found> ready(TableReader reader, ReadMode mode, Limits limits, String... names) {
    At at = end();
    CollectedRows found = new CollectedRows(limits);
    List<Long> before = requests();
    reader.getReady(at, Stream.of(names).map(name -> ByteBuffer.wrap(bytes(name))).toList(), mode, found,
        () -> found.rows.add(NOT_READY));
    assertThat(requests()).isEqualTo(before);
    return found.rows;
  }

  private boolean scanReady(TableReader reader, Range range, CollectedRows rows) {
    At at = end();
    List<Long> before = requests();
    boolean complete = reader.scanReady(at,
        new KeyRange(ByteBuffer.wrap(range.from()), ByteBuffer.wrap(range.to()), range.direction()), rows);
    assertThat(requests()).isEqualTo(before);
    return complete;
  }

  /** To the object store, the WAL and the manager. */
  private List<Long> requests() {
    return List.of(store.requests.get(), model.wal().reads.get(), keys.blockingCalls.get());
  }
}
