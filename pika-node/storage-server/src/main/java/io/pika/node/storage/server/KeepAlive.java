package io.pika.node.storage.server;

import io.pika.core.rpc.ReadsProto.ReadReply;
import io.pika.node.storage.StorageException;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Tells the client that its read is queued, waits for the object store, or makes progress. */
final class KeepAlive {
  /** A thread that waits uses less CPU time between two keep-alives. */
  private static final long WORKING_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** Null for a read without a call, whose work only counts for the other reads of its table. */
  private final @Nullable ReadStream stream;
  private final IntSupplier table;
  /** 0 while the read is queued. */
  private volatile long threadId;
  private long cpuNanos = Long.MAX_VALUE;

  KeepAlive(@Nullable ReadStream stream, IntSupplier table) {
    this.table = table;
    this.stream = stream;
  }

  void bindToCurrentThread() {
    threadId = Thread.currentThread().threadId();
  }

  void fail(StorageException failure) {
    if (stream != null) {
      stream.fail(failure);
    }
  }

  /**
   * From one thread. A read also counts as working while another of its table is, because it may wait for that one to index a large
   * record.
   */
  static void sendAll(List<KeepAlive> reads) {
    Set<Integer> workingTables = new HashSet<>();
    for (KeepAlive read : reads) {
      if (read.hasWorked()) {
        workingTables.add(read.table.getAsInt());
      }
    }
    for (KeepAlive read : reads) {
      if (read.stream != null) {
        boolean isWorking = workingTables.contains(read.table.getAsInt());
        boolean _ = read.stream.trySend(ReadReply.newBuilder().setWorking(isWorking).build());
      }
    }
  }

  /** CPU time shows progress in every step of a read: download, checksum, decompression and sorting. */
  private boolean hasWorked() {
    long before = cpuNanos;
    if (threadId != 0) {
      cpuNanos = ManagementFactory.getThreadMXBean().getThreadCpuTime(threadId);
    }
    return cpuNanos - WORKING_NANOS >= before;
  }
}
