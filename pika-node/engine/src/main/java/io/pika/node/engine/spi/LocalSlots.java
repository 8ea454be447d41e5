package io.pika.node.engine.spi;

import io.pika.core.model.Table;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.WatchStamp;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.routing.ReplySink;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs a transaction over several slots as one atomic append to this node's log. Thread-safe. */
public interface LocalSlots {
  /** The slots during one run. A slot is locked when it is first named. Its methods may throw, and the transaction must let that through. */
  interface Access {
    long nowMs();

    boolean isTouched(int slot, byte[] key, WatchStamp stamp);

    byte[] read(int slot, Function<KeySpace, byte[]> read);

    /** Counts work that the store does not see. */
    void work(int steps);

    /** At most once per slot, and after all reads. */
    void write(int slot, Consumer<KeySpace> writes);
  }

  /** Whether disk reads are so slow at present that an event loop should not run a transaction. */
  boolean hasSlowReads();

  /**
   * Waits only for short work in the same slots, and replies once the log is safe. The transaction may run more than once.
   *
   * @param slots those that it is known to need
   * @return false if nothing was changed or answered: a slot is locked, replicated or elsewhere, writes must wait, or the work is long
   */
  boolean run(Table table, Collection<Integer> slots, Function<Access, Reply> transaction, ReplySink sink);
}
