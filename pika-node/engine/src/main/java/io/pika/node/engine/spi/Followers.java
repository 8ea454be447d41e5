package io.pika.node.engine.spi;

import io.pika.proxy.protocol.Reply;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Whether other nodes have what was done in a slot, where its table asks for that before anybody is told. Any thread; called under
 * slots' locks, except where it says so, and never blocks.
 */
public interface Followers {
  /** Instead of a number of followers. */
  int NOT_LED_HERE = -1;

  /** The commit group of a slot whose replies never wait. */
  int NO_GROUP = -1;

  /** No table asks. */
  Followers NOT_ASKED = new Followers() {
    @Override
    public boolean areAsked() {
      return false;
    }

    @Override
    public boolean mustHave(int table, int slot, long position) {
      return false;
    }

    @Override
    public Reply.@Nullable Err tooFew(int table, int slot) {
      return null;
    }

    @Override
    public void whenKept(int table, int from, int to, long position, Kept then) {
      then.settled(null);
    }

    @Override
    public void whenFollowed(int table, int from, int to, long position, int followers, long timeoutMs,
        IntConsumer then) {
      then.accept(0);
    }
  };

  /** Hears once what came of the wait. Must be short; runs on the thread that asks, or on one that ships the log. */
  @FunctionalInterface
  interface Kept {
    /** @param unknown null: enough followers have it; else that this is not known, as clients read it */
    void settled(Reply.@Nullable Err unknown);
  }

  /** Whether any table asks: if not, nothing else needs to be called. A hot path. */
  boolean areAsked();

  /**
   * Whether the slots of a table commit through one fenced log, the WAL service. Then the records inherited
   * from earlier epochs are committed already.
   */
  default boolean isSharedLog() { return false; }

  /**
   * Whether what was seen in a slot, with all its records up to a position of this node's log, must wait. It must where the slot was
   * led here when it was looked into, and is not any more.
   */
  boolean mustHave(int table, int slot, long position);

  /** Why no write may begin in a slot that is led here: its table asks for more followers than there are. Null: it may. */
  Reply.@Nullable Err tooFew(int table, int slot);

  /** Why a write that only deletes may not begin either, after {@link #tooFew} has refused it. Null: it may, because it frees space. */
  default Reply.@Nullable Err deleteRefusal(int table, int slot, Reply.Err ofWrites) {
    return ofWrites;
  }

  /** Whether {@link #tooFew} would certainly admit a write. It counts no refusal. */
  default boolean isWritable(int table, int slot) {
    return tooFew(table, slot) == null;
  }

  /** Whether so much of the table waits for its commit that further writes should wait, before {@link #tooFew} has to refuse them. */
  default boolean isBacklogged(int table) {
    return false;
  }

  /** Blocks until the table's records so far are committed, or have failed or timed out. Not under slots' locks. */
  default void awaitCommit(int table) {}

  /** Slots of a table with the same group and epoch commit together, so a wait for one of them covers the others. */
  default int commitGroup(int table, int slot) {
    return slot;
  }

  /**
   * Calls back when enough followers have all records of some slots up to a position of this node's log; not under slots' locks.
   * Calls for the same single slot come back in the order of their positions.
   *
   * @param from first slot
   * @param to last slot, inclusive
   */
  void whenKept(int table, int from, int to, long position, Kept then);

  /** The same for what ran at that epoch; 0: the current one. A raft leader may have rolled it back since, and lead again. */
  default void whenKept(int table, int from, int to, long epoch, long position, Kept then) {
    whenKept(table, from, to, position, then);
  }

  /**
   * Calls back with the number of followers that count and have all records of some slots, of the slot that has the fewest: when it is
   * so many, or all there are, or the time is up. {@link #NOT_LED_HERE}: another node leads one of them by now.
   */
  void whenFollowed(int table, int from, int to, long position, int followers, long timeoutMs,
      IntConsumer then);
}
