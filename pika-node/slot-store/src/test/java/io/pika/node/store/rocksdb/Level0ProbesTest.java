package io.pika.node.store.rocksdb;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.log.LogException;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.Entry;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.StorageEngine;
import io.pika.node.store.format.Layout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class Level0ProbesTest {
  private static final long BYTES = 256 << 20;
  private static final long FREE_BYTES = 100 * BYTES;

  private static int looksUntilEnough(int files, long freeBytes) {
    Level0Probes probes = new Level0Probes();
    return IntStream.range(1, 1000).filter(_ -> probes.areEnough(files, BYTES, freeBytes)).findFirst()
        .orElse(-1);
  }

  @Test
  void theMoreFilesThereAreTheSoonerReadsHavePaid() {
    assertThat(looksUntilEnough(0, FREE_BYTES)).isEqualTo(-1);
    assertThat(looksUntilEnough(1, FREE_BYTES)).isEqualTo(83);
    assertThat(looksUntilEnough(7, FREE_BYTES)).isEqualTo(13);
  }

  @Test
  void readsDoNotFillADiskThatIsNearlyFull() {
    assertThat(looksUntilEnough(7, 2 * BYTES)).isEqualTo(-1);
  }

  @Test
  void filesThatComeAndGoAreLeftToRocksDb() {
    Level0Probes probes = new Level0Probes();
    assertThat(IntStream.range(0, 1000))
        .noneMatch(look -> probes.areEnough(1 + look / 10 % 7, BYTES, FREE_BYTES));
  }

  @Test
  void filesThatAreOnlyReadAreCompactedAndLaterOnesWaitAgain(@TempDir Path directory) throws LogException {
    try (StoreBench bench = new StoreBench(directory)) {
      StorageEngine engine = bench.store().engine();
      bench.store().compactor().start(bench.store()::flush);
      flushFiles(bench, 3);
      Awaitility.await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(1)).until(() -> {
        try (EngineIterator all = engine.iterate(Layout.tableFrom(1), Layout.tableFrom(2))) {
          IntStream.range(0, 1000).forEach(_ -> all.seek(Layout.tableFrom(1)));
        }
        return maintenance(bench).filesToCompact() == 0;
      });
      flushFiles(bench, 3);
      assertThat(maintenance(bench).number("rocksdb.compaction-pending")).isZero();
      assertThat(bench.keys(1, 0)).containsExactly("key");
    }
  }

  @Test
  void aCompactionForReadsIsNotPacedUntilTheNextWrite(@TempDir Path directory) throws RocksDBException {
    try (Options options = new Options().setCreateIfMissing(true).setDisableAutoCompactions(true);
        RocksDB db = RocksDB.open(options, directory.toString());
        ReadOptions reads = new ReadOptions();
        FlushOptions flush = new FlushOptions()) {
      db.put(bytes("key"), bytes("value"));
      db.flush(flush);
      RocksMaintenance maintenance = new RocksMaintenance(db, directory, reads, new Level0Probes(), BYTES);
      double usual = maintenance.urgency();
      maintenance.compactForReads();
      maintenance.compactForReads();
      assertThat(maintenance.urgency()).isInfinite();
      maintenance.beforeWrite(1);
      assertThat(maintenance.urgency()).isEqualTo(usual);
    }
  }

  private static void flushFiles(StoreBench bench, int files) throws LogException {
    for (int i = 0; i < files; i++) {
      bench.run(1, 0, keys -> keys.put(bytes("key"), Entry.string(bytes("value"), 0)));
      bench.store().flush();
      bench.store().engine().flush();
    }
    assertThat(maintenance(bench).filesToCompact()).isEqualTo(files);
  }

  private static RocksMaintenance maintenance(StoreBench bench) {
    return (RocksMaintenance) bench.store().engine().maintenance();
  }
}
