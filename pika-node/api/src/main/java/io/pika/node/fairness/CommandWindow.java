package io.pika.node.fairness;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounds the pipelined commands that the clients of one node have in flight. Event loops and peer links serve them in arrival order, so
 * their number is the queueing delay of every tenant. As in {@code TenantMemory}, a tenant may hold no more than is still free, and always
 * has a small minimum. Thread-safe.
 */
public final class CommandWindow {
  private static final int COMMANDS_PER_CORE = 8_192;
  private static final int MINIMUM_DIVISOR = 32;
  /** Shorter pipelines are not counted, which keeps them off the shared counters. */
  public static final int UNCOUNTED_COMMANDS = 16;

  private final int limit;
  private final AtomicInteger total = new AtomicInteger();
  private final Map<Integer, Integer> byAccount = new ConcurrentHashMap<>();

  public CommandWindow() {
    this(COMMANDS_PER_CORE * Runtime.getRuntime().availableProcessors());
  }

  CommandWindow(int limit) {
    this.limit = limit;
  }

  /** Whether the account's connections may send a command before their previous one is answered. A hot path. */
  public boolean hasRoom(int account) {
    int used = total.get();
    return used <= limit / 2
        || byAccount.getOrDefault(account, 0) <= Math.max(limit - used, limit / MINIMUM_DIVISOR);
  }

  private void add(int account, int change) {
    if (change != 0) {
      total.addAndGet(change);
      byAccount.merge(account, change, (held, more) -> held + more == 0 ? null : held + more);
    }
  }

  /** The commands of one connection, which must be set to 0 when it closes. One thread at a time. */
  public final class Pipeline {
    private int account;
    private int commands;

    public void set(int newAccount, int inFlight) {
      int counted = inFlight > UNCOUNTED_COMMANDS ? inFlight : 0;
      if (newAccount != account) {
        add(account, -commands);
        account = newAccount;
        commands = 0;
      }
      add(account, counted - commands);
      commands = counted;
    }
  }
}
