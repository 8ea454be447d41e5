package io.pika.node.store.flush;

import static io.pika.node.store.StoreBench.bytes;
import static org.awaitility.Awaitility.await;

import io.pika.node.admission.AdmissionPolicy;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogException;
import io.pika.node.log.LogOptions;
import io.pika.node.store.Batch;
import io.pika.node.store.Store;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.StoreOptions;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlushPauseTest {
  private static final int TABLE = 1;
  private static final int SLOTS = 16;
  private static final long MIB = 1 << 20;
  private static final Duration HOUR = Duration.ofHours(1);
  private static final StoreOptions OPTIONS = new StoreOptions(new LogOptions(FsyncMode.NO, MIB, false),
      16 * MIB, MIB, 0, MIB, MIB, 64, HOUR, Duration.ofSeconds(30), 256 * MIB);
  /** Any flush is followed by a pause that outlasts the test. */
  private static final double TINY_SHARE = 1e-9;

  private final Store store;
  private int keys;

  FlushPauseTest(@TempDir Path directory) {
    store = Store.open(directory, OPTIONS, Clock.systemUTC());
    store.admission().configure(new AdmissionPolicy(Duration.ofMillis(1), TINY_SHARE, 1));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void oldDataIsFlushedWithoutPausesOnANodeWithoutClients() throws LogException {
    writeOldData();

    await().until(() -> store.room().bytes() == 0);
  }

  @Test
  void oldDataWaitsForClientsButAFullBufferDoesNot() throws LogException {
    store.admission().servedClients(HOUR);
    writeOldData();
    await().during(Duration.ofMillis(500)).until(() -> store.flusher().flushes() == 1);

    while (!store.flusher().isFull() && store.flusher().flushes() == 1) {
      writeToEachSlot();
    }
    await().until(() -> store.flusher().flushes() > 1);
  }

  /** A third of the buffer, which takes three flushes. */
  private void writeOldData() throws LogException {
    while (store.room().bytes() < OPTIONS.tierBytes() / 3) {
      writeToEachSlot();
    }
    store.flusher().takeForOld(store.log().endPosition());
  }

  private void writeToEachSlot() throws LogException {
    for (int slot = 0; slot < SLOTS; slot++) {
      int[] stripes = {store.locks().stripe(TABLE, slot)};
      store.locks().lock(stripes);
      try {
        Batch batch = store.batch();
        batch.begin(TABLE, slot, 1).put(bytes("key" + keys++), Entry.string(new byte[10_000], 0));
        batch.end();
        batch.commit();
      } finally {
        store.locks().unlock(stripes);
      }
    }
  }
}
