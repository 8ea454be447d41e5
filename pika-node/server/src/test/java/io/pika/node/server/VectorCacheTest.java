package io.pika.node.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogRecord;
import io.pika.node.store.Store;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.format.Layout;
import io.pika.proxy.protocol.RefusalException;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Approximate searches answer from the cached cells as they would from the slot's rows. */
class VectorCacheTest {
  private static final int TABLE = 1;
  private static final int COLLECTION = 1;
  private static final int DIMENSIONS = 7;
  private static final int DOCUMENTS = 2400;
  /** A query reads about two thirds of the cells. */
  private static final int EFFORT = 20;
  private static final int KINDS_OF_CHANGE = 11;

  private final MeterRegistry metrics = new SimpleMeterRegistry();
  private final Random random = new Random(1);
  private ServedNode node;
  private RespConnection client;
  private long epoch = 1;
  private int keys;

  /** The rows tell of a deleted vector that is still scanned, which the neighbors would not show. */
  private record Answer(String neighbors, double rowsRead) {}

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    node = new ServedNode(directory, FsyncMode.NO).finalized();
    node.server.accessMetrics().bindTo(metrics);
    lead(1);
    connect();
    createAndFill();
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  @Test
  void aWarmQueryLoadsNoRowsAndAWriteOnlyThoseOfItsCell() throws IOException {
    String query = vector();
    Answer cold = search(query);
    double loaded = loadedRows();
    assertThat(loaded).isGreaterThan(DOCUMENTS / 2.0);
    assertThat(search(query)).isEqualTo(cold);
    assertThat(loadedRows()).isEqualTo(loaded);

    client.call("HSET", "twin", "v", query);

    assertThat(search(query).neighbors).startsWith("(10 twin ");
    assertThat(loadedRows() - loaded).isBetween(1.0, 200.0);
  }

  @Test
  void aFilteredQueryReadsMoreCells() throws IOException {
    client.call("FLUSHDB");
    Transcript.check(client,
        "FT.CREATE i SCHEMA t TAG v VECTOR HNSW 6 TYPE INT8 DIM " + DIMENSIONS
            + " DISTANCE_METRIC L2 --> OK");
    fill(DOCUMENTS);
    String query = vector();
    Answer plain = search("*=>[KNN 10 @v $q]", query);
    assertThat(search("(-@t:{absent})=>[KNN 10 @v $q]", query).rowsRead)
        .isBetween(1.2 * plain.rowsRead, 2 * plain.rowsRead);
  }

  @Test
  void theCellsOfASlotThatHasLeftAreFreed() throws IOException {
    search(vector());
    assertThat(cachedBytes()).isPositive();
    lead(2);
    await().until(() -> cachedBytes() == 0);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void cachedAndUncachedQueriesAgreeAfterEveryChange(long seed) throws IOException {
    random.setSeed(seed);
    List<String> queries = Stream.generate(this::vector).limit(4).toList();
    searchAll(queries);
    for (int step = 0; step < 4 * KINDS_OF_CHANGE; step++) {
      int kind = step < KINDS_OF_CHANGE ? step : random.nextInt(KINDS_OF_CHANGE);
      change(kind, queries);
      assertThat(searchAll(queries)).as("step %d of kind %d", step, kind).isEqualTo(uncached(queries));
    }
  }

  @Test
  void queriesBesideWritesLeaveNoOutdatedCell() throws Exception {
    List<String> queries = Stream.generate(this::vector).limit(4).toList();
    RespConnection writer = node.connect();
    writer.call("SELECT", "1");
    for (int round = 0; round < 20; round++) {
      FutureTask<Boolean> writes = new FutureTask<>(() -> {
        for (int i = 0; i < 40; i++) {
          writer.call("HSET", anyKey(), "v", vector());
        }
        return true;
      });
      Thread.ofVirtual().start(writes);
      while (!writes.isDone()) {
        searchAll(queries);
      }
      assertThat(writes.get()).isTrue();
      assertThat(searchAll(queries)).isEqualTo(uncached(queries));
    }
  }

  private void change(int kind, List<String> queries) throws IOException {
    switch (kind) {
      case 0 -> client.call("HSET", "k" + keys++, "v", queries.getFirst());
      case 1 -> client.call("HSET", anyKey(), "v", vector());
      case 2 -> client.call("DEL", anyKey(), anyKey(), anyKey());
      case 3 -> client.call("RENAME", anyKey(), "k" + keys++);
      case 4 -> fill(300); // Splits some cells.
      case 5 -> rollBackDeletes();
      case 6 -> replicateADeleteAndItsReversal(queries);
      case 7 -> {
        client.call("FLUSHDB");
        createAndFill();
      }
      case 8 -> {
        client.call("FT.DROPINDEX", "i", "DD");
        createAndFill();
      }
      case 9 -> {
        lead(2);
        lead(1);
        node.flush();
        client.call("DEL", anyKey());
      }
      default -> {
        // As in a restore, the slot gets a new state.
        node.executor().store().dropTable(TABLE);
        createAndFill();
      }
    }
  }

  /** The savepoint brings the index up to date. */
  private void rollBackDeletes() {
    assertThatThrownBy(() -> inSlot(slot -> {
      Stream.generate(this::anyKey).limit(20).forEach(key -> slot.delete(key.getBytes(UTF_8)));
      slot.savepoint();
      throw new RefusalException("ERR rolled back");
    })).isInstanceOf(RefusalException.class);
  }

  /** A follower applies rows without the indexer. */
  private void replicateADeleteAndItsReversal(List<String> queries) throws IOException {
    List<LogRecord.Put> rows = inSlot(slot -> {
      List<LogRecord.Put> some = new ArrayList<>();
      try (ElementWalk walk = slot.elements(COLLECTION).walk(new byte[]{'q'}, new byte[]{'r'})) {
        while (walk.next()) {
          if (random.nextInt(50) == 0) {
            some.add(new LogRecord.Put(Layout.element(COLLECTION, walk.name()), walk.value()));
          }
        }
      }
      return some;
    });
    List<Answer> before = searchAll(queries);
    rows.forEach(row -> apply(new LogRecord.Delete(row.key())));
    assertThat(searchAll(queries)).isNotEqualTo(before).isEqualTo(uncached(queries));
    rows.forEach(this::apply);
  }

  private void apply(LogRecord.Effect effect) {
    Store store = node.executor().store();
    inSlot(slot -> {
      store.slots().apply(store.slots().state(TABLE, 0), effect);
      return slot;
    });
  }

  private void lead(int leader) {
    node.put(new Table(TABLE, "one", 1, TableState.READY, false, "",
        List.of(new SlotRange(0, 0, ++epoch, leader, List.of(leader)))));
  }

  private void connect() throws IOException {
    client = node.connect();
    client.call("SELECT", "1");
  }

  private void createAndFill() throws IOException {
    Transcript.check(client,
        "FT.CREATE i SCHEMA v VECTOR HNSW 6 TYPE INT8 DIM " + DIMENSIONS + " DISTANCE_METRIC L2 --> OK");
    keys = 0;
    fill(DOCUMENTS);
  }

  private void fill(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      client.send("HSET", "k" + keys++, "v", vector());
    }
    client.flush();
    for (int i = 0; i < count; i++) {
      assertThat(client.read()).isEqualTo(new RespValue.Int(1));
    }
  }

  private String anyKey() {
    return "k" + random.nextInt(keys);
  }

  private String vector() {
    return new String(random.ints(DIMENSIONS, 0, 128).toArray(), 0, DIMENSIONS);
  }

  private <T> T inSlot(Function<KeySpace, T> work) {
    return node.executor().oneSlot().run(TABLE, 0, epoch, (_, slot) -> work.apply(slot));
  }

  /** Leaves the cells of these queries cached. */
  private List<Answer> uncached(List<String> queries) throws IOException {
    assertThat((Boolean) inSlot(slot -> slot.elements(COLLECTION).takeDecoded() != null)).isTrue();
    double loaded = loadedRows();
    List<Answer> answers = searchAll(queries);
    assertThat(loadedRows() - loaded).isGreaterThan(DOCUMENTS / 2.0);
    return answers;
  }

  private List<Answer> searchAll(List<String> queries) throws IOException {
    List<Answer> answers = new ArrayList<>();
    for (String query : queries) {
      answers.add(search(query));
    }
    return answers;
  }

  private Answer search(String query) throws IOException {
    return search("*=>[KNN 10 @v $q EF_RUNTIME " + EFFORT + "]", query);
  }

  private Answer search(String text, String query) throws IOException {
    double before = counter("pika.search.rows.read");
    String neighbors = Transcript
        .show(client.call("FT.SEARCH", "i", text, "NOCONTENT", "PARAMS", "2", "q", query));
    assertThat(neighbors).startsWith("(10 ");
    return new Answer(neighbors, counter("pika.search.rows.read") - before);
  }

  private double loadedRows() {
    return counter("pika.search.vector.cache.misses");
  }

  private double counter(String name) {
    return metrics.get(name).functionCounter().count();
  }

  private double cachedBytes() {
    return metrics.get("pika.search.vector.cache.bytes").gauge().value();
  }
}
