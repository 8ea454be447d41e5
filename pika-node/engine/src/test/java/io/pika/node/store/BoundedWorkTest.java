package io.pika.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.node.command.args.ScanOptions;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.ScanPage;
import io.pika.node.store.api.TooManyEffectsException;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.node.type.list.ListEnd;
import io.pika.node.type.list.Lists;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Work that holds a slot's lock is counted, so that it leaves the event loop or ends its page. */
class BoundedWorkTest {
  private static final byte[] KEY = {'k'};

  private StoreBench bench;

  @BeforeEach
  void open(@TempDir Path directory) {
    bench = new StoreBench(directory);
  }

  @AfterEach
  void close() {
    bench.close();
  }

  private void inBatch(Consumer<Batch> work) {
    int stripe = bench.store().locks().stripe(1, 0);
    Batch batch = bench.store().batch();
    bench.store().locks().lock(stripe);
    try {
      work.accept(batch);
    } finally {
      batch.undo();
      bench.store().locks().unlock(stripe);
    }
  }

  @Test
  void pagesOverLargeStoredValuesEndEarly() throws Exception {
    for (byte i = 0; i < 24; i++) {
      byte[] key = {i};
      bench.run(1, 0, keys -> keys.put(key, Entry.string(new byte[1 << 20], 0)));
    }
    bench.reopen();

    bench.run(1, 0, keys -> {
      ScanPage page = keys.scan(null, KeyFilter.ALL, 1000);
      assertThat(page.looked()).isBetween(8, 16);
      assertThat(page.last()).isEqualTo(page.keys().getLast());
      assertThat(keys.walk(new KeyRange(new byte[0], null, KeyRange.Order.UP), 1000, (_, _) -> true))
          .containsExactly(7);
    });
  }

  @Test
  void aSlowMatchLeavesTheEventLoopAndEndsThePage() throws Exception {
    for (int i = 0; i < 5; i++) {
      byte[] key = StoreBench.bytes("a".repeat(5000) + i);
      bench.run(1, 0, keys -> keys.put(key, Entry.string(KEY, 0)));
    }
    KeyFilter slow = ScanOptions.matching(StoreBench.bytes("*" + "a".repeat(1000) + "b"));

    inBatch(batch -> {
      KeySpace keys = batch.begin(1, 0, 1);
      assertThat(keys.scan(null, slow, 10).looked()).isEqualTo(1);
      batch.bound(10_000);
      assertThatThrownBy(() -> keys.scan(null, slow, 10)).isInstanceOf(TooMuchWorkException.class);
    });
  }

  @Test
  void anEventLoopDoesNotCopyAHugeValue() throws Exception {
    bench.run(1, 0, keys -> keys.put(KEY, Entry.string(new byte[11 << 20], 0)));

    inBatch(batch -> {
      KeySpace keys = batch.begin(1, 0, 1);
      batch.bound(10_000);
      assertThatThrownBy(() -> keys.find(KEY)).isInstanceOf(TooMuchWorkException.class);
      assertThat(batch.meter().spent()).isZero();
      batch.bound(Batch.UNBOUNDED);
      keys.put(KEY, Entry.string(KEY, 0));
      batch.bound(10_000);
      assertThat(keys.find(KEY.clone())).isNotNull();
    });
  }

  @Test
  void aScatteredLremIsRefusedBeforeItHasCollectedAllMatches() throws Exception {
    Lists lists = new Lists();
    bench.run(1, 0, keys -> lists.replace(keys, KEY,
        IntStream.range(0, 5000).mapToObj(i -> new byte[]{(byte) (i % 2)}).toList()));

    inBatch(batch -> {
      KeySpace keys = batch.begin(1, 0, 1);
      batch.limit(6400);
      assertThatThrownBy(() -> lists.remove(keys, KEY, ListEnd.LEFT, Long.MAX_VALUE, new byte[1]))
          .isInstanceOf(TooManyEffectsException.class);
      assertThat(batch.meter().spent()).isLessThan(1000);
    });
  }
}
