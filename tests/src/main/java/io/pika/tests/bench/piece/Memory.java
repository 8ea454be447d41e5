package io.pika.tests.bench.piece;

import io.pika.node.log.LogException;
import io.pika.node.store.Batch;
import io.pika.node.store.Store;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.StoreOptions;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.infra.Blackhole;

/** Batches over a store whose data is in memory; those that write end in its log. */
@State(Scope.Thread)
@SuppressWarnings("NullAway.Init") // JMH calls open
public class Memory {
  private static final int TABLE = 1;
  private static final int SLOT = 0;

  private final Keys keys = new Keys();
  private Workplace workplace;
  private Store store;
  private int[] stripes;

  @Setup
  public void open() throws IOException, LogException {
    workplace = Workplace.in(Path.of(System.getProperty("pika.home", "")).toAbsolutePath());
    store = Store.open(workplace.directory("store"), StoreOptions.DEFAULT, InstantSource.system());
    stripes = new int[]{store.locks().stripe(TABLE, SLOT)};
    byte[][] all = keys.all();
    for (int from = 0; from < all.length; from += Keys.BATCH) {
      int first = from;
      write(number -> all[Math.min(first + number, all.length - 1)]);
    }
  }

  @TearDown
  public void close() throws IOException {
    store.close();
    workplace.close();
  }

  private interface Choice {
    byte[] key(int number);
  }

  private void write(Choice choice) throws LogException {
    store.locks().lock(stripes);
    try {
      Batch batch = store.batch();
      for (int i = 0; i < Keys.BATCH; i++) {
        batch.begin(TABLE, SLOT, 1).put(choice.key(i), Entry.string(keys.value(), 0));
        batch.end();
      }
      batch.commit();
    } finally {
      store.locks().unlock(stripes);
    }
  }

  @Benchmark
  @OperationsPerInvocation(Keys.BATCH)
  public void set() throws LogException {
    write(number -> keys.next());
  }

  @Benchmark
  @OperationsPerInvocation(Keys.BATCH)
  public void get(Blackhole hole) throws LogException {
    store.locks().lock(stripes);
    try {
      Batch batch = store.batch();
      KeySpace space = batch.slot(TABLE, SLOT);
      for (int i = 0; i < Keys.BATCH; i++) {
        hole.consume(space.find(keys.next()));
      }
      batch.commit();
    } finally {
      store.locks().unlock(stripes);
    }
  }
}
