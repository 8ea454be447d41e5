package io.pika.node.storage.server;

import io.pika.core.model.Table;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.TableUpload;
import io.pika.core.topology.Topology;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.StorageMeter;
import io.pika.node.storage.table.HistoryLimit;
import io.pika.node.storage.table.StoredTable;
import io.pika.node.storage.table.TableUploader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;

/** A table's worker with the default intervals, on the test's thread and clock. */
public final class SteppedWorker {
  private final Deque<Runnable> jobs = new ArrayDeque<>();
  private final TableWorker worker;

  public SteppedWorker(int id, StoredTable stored, Topology topology, StorageMeter meter,
      LongSupplier nowMs) {
    UploadPace pace = new UploadPace(new UploadIntervals(Duration.ofSeconds(10), Duration.ofMinutes(5)),
        topology,
        new UploadPace.Time(() -> nowMs.getAsLong() * 1_000_000, nowMs));
    worker = new TableWorker(id, stored, new TableUploader.Executors(jobs::add, jobs::add), pace, meter,
        new RetentionRules(topology, HistoryLimit.NONE), WalGroup.Recovery.NONE);
  }

  /** Does all that is due. */
  public void poll(Table table) throws StorageException {
    worker.committedEnd();
    for (worker.schedule(table, jobs::add); !jobs.isEmpty(); worker.schedule(table, jobs::add)) {
      jobs.remove().run();
    }
  }

  public TableUpload status() {
    return worker.status();
  }
}
