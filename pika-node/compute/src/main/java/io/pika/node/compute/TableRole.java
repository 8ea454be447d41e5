package io.pika.node.compute;

import io.pika.core.model.Table;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** What a compute node does for one table: write, read, or prewarm for a handover. A table has one role at a time on a node. */
public interface TableRole {
  /** Creates roles. Must not block. */
  interface Source {
    /**
     * Null unless the table gives this node such a role.
     *
     * @param isRetired whether the process is about to exit
     */
    @Nullable
    TableRole roleFor(Table table, BooleanSupplier isRetired);
  }

  /** Called after each topology change. Must not block. */
  void follow();

  /** False for good once {@link #follow} has found that the topology no longer gives this role. Any thread. */
  boolean isLive();

  /** A failed role only waits to be taken away, and does not keep the process alive. Any thread. */
  default boolean hasFailed() {
    return false;
  }

  /** How long the table has had no command here; 0 for a role that serves none. Any thread. */
  default long idleMs() {
    return 0;
  }

  /** Runs on its own thread, after the table's previous role has returned. Returns soon after the role ends or the process retires. */
  void run() throws InterruptedException;
}
