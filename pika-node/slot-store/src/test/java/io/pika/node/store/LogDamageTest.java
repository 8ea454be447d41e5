package io.pika.node.store;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.node.log.CrashDisk;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogException;
import io.pika.node.log.LogOptions;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.transfer.SlotErasure;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store whose log has lost what was on the disk. */
class LogDamageTest {
  @TempDir Path directory;

  private StoreBench open(boolean acceptDamage) {
    return new StoreBench(directory, new StoreOptions(new LogOptions(FsyncMode.ALWAYS, 2000, acceptDamage),
        1 << 20, 3_000, 0, 1 << 20, 1 << 20, 64, Duration.ZERO, Duration.ZERO, 1 << 20));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void whatIsWrittenAfterwardsIsNotTakenForWhatWasDeletedBefore(boolean wholeTable) throws Exception {
    try (StoreBench bench = open(true)) {
      set(bench, 2, "before the damage");
      fill(bench);
      if (wholeTable) {
        bench.store().dropTable(1);
      } else {
        SlotErasure.erase(bench.store(), 1, 0, 0, (_, _) -> true);
      }
      bench.crash(withoutFile(bench, 1));
      set(bench, 1, "new");

      bench.crash(bench.disk.copy());

      assertThat(bench.keys(1, 0)).containsExactly("new");
      assertThat(bench.keys(2, 0)).containsExactly("before the damage");
    }
  }

  @Test
  void anEndThatIsGoneIsNoticedByWhatWasDeletedThere() throws Exception {
    try (StoreBench bench = open(false)) {
      fill(bench);
      set(bench, 2, "in the last file");
      bench.store().dropTable(1);
      CrashDisk whole = bench.disk.copy();
      CrashDisk left = withoutFile(bench, bench.disk.paths().size() - 1);

      assertThatThrownBy(() -> bench.crash(left)).hasMessageContaining("--accept-log-damage");

      bench.crash(whole);
      assertThat(bench.keys(2, 0)).as("it was brought back").containsExactly("in the last file");
    }
  }

  @Test
  void withoutTheFirstFileTheStoreGoesOnWithWhatRocksDbHas() throws Exception {
    try (StoreBench bench = open(true)) {
      set(bench, 1, "flushed");
      bench.store().flush();
      fill(bench);

      bench.crash(withoutFile(bench, 0));

      assertThat(bench.keys(1, 0)).containsExactly("flushed");
      assertThat(bench.store().recovered().moved()).isNotEmpty();
    }
  }

  /** Some files of the log. */
  private static void fill(StoreBench bench) throws LogException {
    for (int i = 0; i < 50; i++) {
      set(bench, 1, "old" + i);
    }
    assertThat(bench.disk.paths()).hasSizeGreaterThan(2);
  }

  private static CrashDisk withoutFile(StoreBench bench, int number) {
    CrashDisk left = bench.disk.copy();
    left.delete(left.paths().get(number));
    return left;
  }

  private static void set(StoreBench bench, int table, String key) throws LogException {
    bench.run(table, 0, keys -> keys.put(bytes(key), Entry.string(new byte[100], 0)));
    bench.store().log().sync();
  }
}
