package io.pika.node.server.spi;

import io.pika.node.engine.fastpath.FastPath;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.idle.TableActivity;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.StampedLock;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Lets the gateway of a standalone server run fast-path batches on the compute node of its process, which may be replaced. Thread-safe. */
public final class ColocatedCompute {
  private volatile @Nullable Node node;

  /** The CPU budgets of the compute node's tables. Any thread; a hot path. */
  public interface Budgets {
    /** Such a table's commands go to the node as peer requests, which it delays. */
    boolean isExhausted(int table);

    void charge(int table, int reads, int writes, int requestBytes);
  }

  /** One run of the compute node. It does for a batch what it does when a peer request arrives. */
  public static final class Node implements AutoCloseable {
    private final ServerParts parts;
    private final TableActivity activity;
    private final IntPredicate observed;
    private final Budgets budgets;
    /** Held shared while a batch runs, so that the store is not closed under it. */
    private final StampedLock use = new StampedLock();
    private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** The predicate tells whether a table's commands must take the general path. */
    public Node(ServerParts parts, TableActivity activity, IntPredicate observed, Budgets budgets) {
      this.parts = parts;
      this.activity = activity;
      this.observed = observed;
      this.budgets = budgets;
    }

    public FastPath newFastPath() {
      return parts.engine().newCachedFastPath(parts.self());
    }

    public boolean leads(int table, int slot, long epoch) {
      return parts.leadership().check(table, slot, epoch) == Verdict.LEADS;
    }

    public boolean admits(int table) {
      return !observed.test(table) && !budgets.isExhausted(table);
    }

    public void ran(int table, int reads, int writes, int requestBytes) {
      activity.touch(table);
      budgets.charge(table, reads, writes, requestBytes);
    }

    /** Returns false, without running the work, if the node is closed. */
    public boolean runIfOpen(Runnable work) {
      long stamp = use.tryReadLock();
      try {
        if (stamp == 0 || closed) {
          return false;
        }
        work.run();
        return true;
      } finally {
        if (stamp != 0) {
          use.unlockRead(stamp);
        }
      }
    }

    /** A node that stops sends no more replies. The callback runs then, unless {@link #stopWaiting} has come first. */
    public void awaitReply(Runnable lost) {
      waiting.add(lost);
      if (closed && stopWaiting(lost)) {
        lost.run();
      }
    }

    /** False if the callback runs or has run. */
    public boolean stopWaiting(Runnable lost) {
      return waiting.remove(lost);
    }

    /** Returns when no batch runs. */
    @Override
    public void close() {
      closed = true;
      use.unlockWrite(use.writeLock());
      for (Runnable lost : waiting) {
        if (stopWaiting(lost)) {
          lost.run();
        }
      }
    }
  }

  /** The caller closes the node before its store. */
  public void publish(Node started) {
    node = started;
  }

  /** Null while no compute node runs. */
  public @Nullable Node node() {
    Node current = node;
    return current == null || current.closed ? null : current;
  }
}
