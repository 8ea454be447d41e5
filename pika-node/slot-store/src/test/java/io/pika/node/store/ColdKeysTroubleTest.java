package io.pika.node.store;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.pika.node.log.LogException;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With RocksDB on real files. */
class ColdKeysTroubleTest {
  private static final int MEGABYTE = 1 << 20;

  @TempDir Path directory;
  private StoreBench bench;

  @BeforeEach
  void open() {
    bench = StoreBench.onFiles(directory,
        new StoreOptions(StoreBench.TINY_LOG, 8 * MEGABYTE, 32 * MEGABYTE, 0,
            MEGABYTE, MEGABYTE, 64, Duration.ZERO, Duration.ZERO, MEGABYTE));
  }

  @AfterEach
  void close() {
    bench.close();
  }

  @Test
  void aKeyWhoseFileEndsTooSoonIsNotTakenForAbsent() throws Exception {
    ColdKeys cold = stored(1, 100_000);
    cold.read();
    change(".blob", _ -> new byte[100]);

    assertThatThrownBy(cold::read).isInstanceOf(StoreException.class);
  }

  @Test
  void aKeyWhoseBlockIsDamagedIsNotTakenForAbsent() throws Exception {
    ColdKeys cold = stored(100, 1_000);
    change(".sst", content -> {
      content[content.length / 2] ^= 1;
      return content;
    });

    assertThatThrownBy(cold::read).isInstanceOf(StoreException.class);
  }

  @Test
  void valuesThatAreTooLongToBeKeptStayOffTheHeap() throws Exception {
    ColdKeys cold = stored(8, MEGABYTE);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    cold.read().keep();

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(2 * MEGABYTE);
    assertThat(isKept(0)).isFalse();
  }

  @Test
  void whatComesAfterSomeMegabytesIsLeftToItsCommands() throws Exception {
    int valueBytes = 2_000;
    int keys = ColdKeys.MOST_BYTES / valueBytes + 10;

    stored(keys, valueBytes).read().keep();

    assertThat(isKept(0)).isTrue();
    assertThat(isKept(keys - 1)).isFalse();
  }

  /** Keys that only RocksDB has. */
  private ColdKeys stored(int count, int valueBytes) throws LogException {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < count; i++) {
      byte[] key = bytes("key" + i);
      byte[] value = new byte[valueBytes];
      random.nextBytes(value);
      bench.run(1, 7, keys -> keys.put(key, Entry.string(value, 0)));
      if ((i + 1L) * valueBytes / MEGABYTE > (long) i * valueBytes / MEGABYTE) {
        bench.store().flush();
      }
    }
    bench.reopen();
    bench.run(1, 7, _ -> {});
    ColdKeys cold = new ColdKeys(bench.store());
    for (int i = 0; i < count; i++) {
      cold.add(bench.store().slots().state(1, 7), key(i), true, List.of());
    }
    return cold;
  }

  private boolean isKept(int number) {
    return bench.store().slots().state(1, 7).reads().get(key(number), Integer.MAX_VALUE) != null;
  }

  private static HashedKey key(int number) {
    return HashedKey.of(Layout.meta(bytes("key" + number)));
  }

  private void change(String suffix, UnaryOperator<byte[]> how) throws IOException {
    try (Stream<Path> all = Files.list(directory.resolve("db"))) {
      List<Path> files = all.filter(file -> file.toString().endsWith(suffix)).toList();
      assertThat(files).isNotEmpty();
      for (Path file : files) {
        Files.write(file, how.apply(Files.readAllBytes(file)));
      }
    }
  }
}
