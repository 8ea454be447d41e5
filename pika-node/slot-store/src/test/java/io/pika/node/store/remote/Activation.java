package io.pika.node.store.remote;

import io.pika.core.settings.NodeMemory;
import io.pika.node.log.LogCursor;
import io.pika.node.log.LogException;
import io.pika.node.log.TableFrames;
import io.pika.node.storage.StorageException;
import io.pika.node.store.Batch;
import io.pika.node.store.Store;
import io.pika.node.store.WorkingSet;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.transfer.AttachedTable;
import io.pika.node.wal.Wal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** A compute node's store with one attached table. The test thread ships its log. */
final class Activation implements AutoCloseable {
  static final int TABLE = 7;
  static final int SLOTS = 2;

  final Store store;
  final RemoteEngine engine;
  final AttachedTable table;
  private final FakeStorage storage;
  private final LogCursor cursor;

  Activation(Path parent, FakeStorage storage, long cacheBytes) throws IOException, StorageException {
    this.storage = storage;
    store = Store.openRemote(Files.createTempDirectory(parent, "compute"),
        StoreOptions.forCompute(NodeMemory.planned(512 << 20), cacheBytes),
        InstantSource.fixed(Instant.ofEpochSecond(1)));
    engine = (RemoteEngine) store.engine();
    cursor = new LogCursor(store.log(), 0);
    table = new AttachedTable(store, storage, new Wal.Writer(TABLE, 0, SLOTS - 1, 1, 1),
        storage.fence(TABLE));
  }

  /** Runs a command, again after each miss, without shipping its record. */
  <T> T execute(int slot, Function<KeySpace, T> command) {
    return executeInBatch(slot, (_, keys) -> command.apply(keys));
  }

  <T> T executeInBatch(int slot, BiFunction<Batch, KeySpace, T> command) {
    int stripe = store.locks().stripe(TABLE, slot);
    return WorkingSet.retry(store, batches -> {
      store.locks().lock(stripe);
      Batch batch = batches.get();
      try {
        T result = command.apply(batch, batch.begin(TABLE, slot, 1));
        batch.end();
        batch.commit();
        return result;
      } catch (CacheMissException | StoreException failure) {
        batch.undo();
        throw failure;
      } catch (LogException failure) {
        throw new AssertionError(failure);
      } finally {
        store.locks().unlock(stripe);
      }
    });
  }

  void write(int slot, Consumer<KeySpace> command) {
    boolean _ = execute(slot, keys -> {
      command.accept(keys);
      return true;
    });
    ship();
  }

  void ship() {
    try {
      for (TableFrames.Ref next = table.frames().poll(); next != null; next = table.frames().poll()) {
        ByteBuffer frame = next.records();
        if (frame == null) {
          cursor.seek(next.position());
          frame = Objects.requireNonNull(cursor.next());
        }
        table.committed(frame.remaining(), storage.append(frame));
      }
    } catch (IOException | LogCursor.GoneException failure) {
      throw new AssertionError(failure);
    }
  }

  long fetches() {
    return table.stats().fetches();
  }

  @Override
  public void close() throws IOException {
    table.saveHotSet();
    table.close();
    cursor.close();
    store.abandon();
  }
}
