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

  enum Outcome {
    ENDED,
    /** It only serves, and gives up its thread until the topology changes or {@link #tick} asks for one. */
    PARKED
  }

  /** Runs on its own thread, after the table's previous role has ended. Returns soon after the role ends or the process retires. */
  Outcome run() throws InterruptedException;

  /** The periodic work of a parked role, on a thread that all tables share. Must not block. Returns whether it has to run again. */
  default boolean tick() {
    return true;
  }
}
