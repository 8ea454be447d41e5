package io.pika.node.store.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogException;
import io.pika.node.log.LogOptions;
import io.pika.node.store.Batch;
import io.pika.node.store.Store;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.StoreOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Random;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Space returns on an idle store without a flush or a compaction being requested. Table 1 loses its data; table 2 shares its files. */
class SpaceReclaimerTest {
  private static final int TABLE_BYTES = 12 << 20;
  private static final StoreOptions OPTIONS = new StoreOptions(new LogOptions(FsyncMode.NO, 1 << 20, false),
      64 << 20, 1 << 20, 0, 1 << 20, 8 << 20, 64,
      Duration.ofMillis(50), Duration.ofSeconds(30), 256L << 20);

  enum Removal {
    DELETE, SHRINK, CLEAR, DROP
  }

  @ParameterizedTest
  @CsvSource({"DELETE,100000", "DELETE,16000", "SHRINK,100000", "CLEAR,100000", "DROP,100000", "DROP,16000"})
  void spaceReturns(Removal removal, int valueBytes, @TempDir Path directory) throws Exception {
    int keys = TABLE_BYTES / valueBytes;
    try (Store store = Store.open(directory, OPTIONS, InstantSource.system())) {
      write(store, 2, keys / 10, (slot, i) -> slot.put(key(i), entry(i, valueBytes)));
      write(store, 1, keys, (slot, i) -> slot.put(key(i), entry(i, valueBytes)));
      await().atMost(Duration.ofMinutes(1))
          .until(() -> store.engine().maintenance().fileBytes() > TABLE_BYTES);
      switch (removal) {
        case DELETE -> write(store, 1, keys, (slot, i) -> slot.delete(key(i)));
        case SHRINK -> write(store, 1, keys, (slot, i) -> slot.put(key(i), entry(i, 10)));
        case CLEAR -> write(store, 1, keys, (slot, _) -> slot.clear());
        case DROP -> store.dropTable(1);
      }
      await().atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(store.diskBytes()).isLessThan(TABLE_BYTES / 2));
      write(store, 2, keys / 10, (slot, i) -> assertThat(Objects.requireNonNull(slot.find(key(i))).value())
          .isEqualTo(entry(i, valueBytes).value()));
    }
  }

  private static byte[] key(int number) {
    return ("key" + number).getBytes(StandardCharsets.UTF_8);
  }

  private static Entry entry(int seed, int bytes) {
    byte[] value = new byte[bytes];
    new Random(seed).nextBytes(value);
    return new Entry(Entry.STRING, 0, value);
  }

  private static void write(Store store, int table, int keys, ObjIntConsumer<KeySpace> command)
      throws LogException {
    for (int i = 0; i < keys; i++) {
      int slot = i % 16;
      int stripe = store.locks().stripe(table, slot);
      store.locks().lock(stripe);
      try {
        Batch batch = store.batch();
        command.accept(batch.begin(table, slot, 1), i);
        batch.end();
        batch.commit();
      } finally {
        store.locks().unlock(stripe);
      }
    }
  }
}
