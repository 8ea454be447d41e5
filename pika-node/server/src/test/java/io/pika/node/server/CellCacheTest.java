package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.node.log.FsyncMode;
import io.pika.node.search.index.CellCache;
import io.pika.node.search.index.CellPage;
import io.pika.node.search.index.IndexRows;
import io.pika.node.search.index.SlotIndexer;
import io.pika.node.search.schema.Catalog;
import io.pika.node.search.schema.Field;
import io.pika.proxy.peer.PeerTimer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Map;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A small cache over the slots of a real store. The cells' contents are made up. */
class CellCacheTest {
  private static final long MAX_BYTES = 100_000;
  /** About 2 KB. */
  private static final int ROWS = 100;

  private final Queue<Runnable> sweeps = new ArrayDeque<>();
  private ServedNode node;
  private RespConnection client;
  private CellCache cache;

  private record Opened(Field field, CellCache.Cells cells) {
    /** Returns whether the cell was cached. */
    boolean scan(int cell, int rows, Runnable whileReading) {
      boolean[] cached = {true};
      cells.scan(field, cell, visitor -> {
        cached[0] = false;
        visitor.accept(new CellPage(field, Collections.nCopies(rows, Map.entry(Bytes.EMPTY, new byte[10])),
            CellPage.Form.QUANTIZED));
        whileReading.run();
      }, page -> assertThat(page.vectors().size()).isEqualTo(rows));
      return cached[0];
    }

    boolean scan(int cell) {
      return scan(cell, ROWS, () -> {});
    }
  }

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    node = new ServedNode(directory, FsyncMode.NO).finalized();
    node.put(ServedNode.table(1, "one", 1, ""), ServedNode.table(2, "two", 1, ""));
    client = node.connect();
    Transcript.check(client, """
        SELECT 2 --> OK
        FT.CREATE i SCHEMA v VECTOR HNSW 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2 --> OK
        SELECT 1 --> OK
        FT.CREATE i SCHEMA v VECTOR HNSW 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2 --> OK
        """);
    cache = new CellCache(MAX_BYTES, new PeerTimer() {
      @Override
      public long nowMs() {
        return 0;
      }

      @Override
      public void after(long delayMs, Runnable task) {
        sweeps.add(task);
      }
    }, node.executor().leadership(), table -> table);
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  @Test
  void theAccountThatHoldsTheMostMakesRoom() {
    Opened large = open(1);
    Opened small = open(2);
    IntStream.range(0, 200).forEach(large::scan);
    IntStream.range(0, 10).forEach(small::scan);
    for (int cell = 200; cell < 2000; cell++) {
      large.scan(cell);
      assertThat(cache.bytes()).isBetween(MAX_BYTES * 9 / 10, MAX_BYTES);
    }
    assertThat(IntStream.range(0, 10).filter(small::scan)).hasSize(10);
  }

  @Test
  void aFullCacheFollowsTheCellsInUse() {
    Opened index = open(1);
    IntStream.range(0, 200).forEach(index::scan);
    IntStream.range(0, 500).forEach(turn -> index.scan(1000 + turn % 10));
    assertThat(IntStream.range(1000, 1010).filter(index::scan)).hasSize(10);
  }

  @Test
  void aVeryLargeCellIsScannedAndNotKept() {
    open(1).scan(0, 10 * ROWS, () -> {});
    assertThat(cache.bytes()).isZero();
  }

  @Test
  void aCellThatIsWrittenWhileItIsReadIsNotKept() {
    Opened index = open(1);
    index.scan(1);
    index.scan(0, ROWS, () -> {
      try {
        Transcript.check(client, "HSET first v AA --> 1");
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
    assertThat(open(1).scan(0)).isFalse();
    assertThat(open(1).scan(0)).isTrue();
    assertThat(open(1).scan(1)).isTrue();
  }

  @Test
  void anIdleIndexIsFreedAndEndsTheSweeps() {
    Opened index = open(1);
    index.scan(0);
    for (int i = 0; i < 1000; i++) {
      sweeps.remove().run();
      assertThat(open(1).scan(0)).isTrue();
    }
    for (int i = 0; i < 1000 && !sweeps.isEmpty(); i++) {
      sweeps.remove().run();
    }
    index.scan(1);
    assertThat(sweeps).isEmpty();
    assertThat(cache.bytes()).isZero();
    assertThat(open(1).scan(0)).isFalse();
    assertThat(open(1).scan(0)).isTrue();
  }

  private Opened open(int table) {
    return node.executor().oneSlot().run(table, 0, 1, (_, slot) -> {
      Catalog.Index index = new SlotIndexer(cache).catalog(slot).indexes().getFirst();
      return new Opened(index.schema().fields().getFirst(),
          cache.open(new IndexRows(slot, index), index.id(), 1));
    });
  }
}
