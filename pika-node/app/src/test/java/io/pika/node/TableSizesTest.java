package io.pika.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.TableSize;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.log.LogException;
import io.pika.node.store.Batch;
import io.pika.node.store.Store;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableSizesTest {
  private static final long ROUND = Duration.ofSeconds(6).toNanos();
  private static final int TABLE = 1;

  private final Topology topology = new Topology();
  private long now;
  private long stream;

  @BeforeEach
  void leadATable() {
    topology.apply(
        new TopologyChange(1, true, List.of(), List.of(new Table(TABLE, "t", 1, TableState.READY, false, "",
            List.of(new SlotRange(0, 0, 1, 1, List.of(1))))), List.of(), List.of()));
  }

  @Test
  void sizesAreToldToEachManagerAndCountedWhenSomethingWasWritten(@TempDir Path directory)
      throws LogException {
    try (Store store = Store.open(directory, StoreOptions.DEFAULT, InstantSource.system())) {
      TableSizes sizes = new TableSizes(store, topology, () -> stream, () -> now);
      TableSize empty = sizes.next(1).getFirst();
      assertThat(empty.getKeys()).isZero();
      now += Duration.ofHours(1).toNanos();
      assertThat(sizes.next(1)).as("nothing is new").isEmpty();
      assertThat(sizes.known()).containsKey(TABLE);
      stream++;
      now += ROUND;
      assertThat(sizes.next(1).getFirst()).as("told again, not counted").isSameAs(empty);
      put(store);
      now += ROUND;
      assertThat(sizes.next(1).getFirst().getKeys()).isEqualTo(1);
      assertThat(sizes.keys()).isEqualTo(1);
    }
  }

  /** Else one long command would cost the node its lease. */
  @Test
  void aSlotThatIsHeldIsNotWaitedFor(@TempDir Path directory) throws LogException {
    try (Store store = Store.open(directory, StoreOptions.DEFAULT, InstantSource.system())) {
      put(store);
      TableSizes sizes = new TableSizes(store, topology, () -> stream, () -> now);
      store.locks().lock(store.locks().stripe(TABLE, 0));
      try {
        assertThat(CompletableFuture.supplyAsync(() -> sizes.next(1).getFirst().getKeys()))
            .succeedsWithin(Duration.ofSeconds(20)).isEqualTo(1L);
      } finally {
        store.locks().unlock(store.locks().stripe(TABLE, 0));
      }
    }
  }

  private static void put(Store store) throws LogException {
    int[] stripes = {store.locks().stripe(TABLE, 0)};
    store.locks().lock(stripes);
    Batch batch = store.batch();
    batch.begin(TABLE, 0, 1).put(new byte[]{'k'}, Entry.string(new byte[]{'v'}, 0));
    batch.end();
    batch.commit();
    store.locks().unlock(stripes);
  }
}
