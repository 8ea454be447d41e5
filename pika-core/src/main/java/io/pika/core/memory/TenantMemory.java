package io.pika.core.memory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * One node's budget for requests, replies and results, on the heap and off it, with an account for each tenant. Thread-safe.
 *
 * <p>A tenant may hold no more than is still free, as with the dynamic thresholds of shared-memory switches (Choudhury and Hahne, 1998).
 * One busy tenant therefore gets half of the budget, the tenant that holds the most waits first, and there is always room for one more.
 * Two exceptions guarantee progress: every tenant has a small minimum, and one of its charges at a time may exceed the share, so that
 * half-read requests cannot wait for each other.
 *
 * <p>What cannot be reserved in advance is counted afterwards. If that exceeds the budget, the largest holders of the largest tenants are
 * evicted. So are stalled holders, but only while somebody waits.
 */
public final class TenantMemory {
  /** Below this, a slow network could be taken for a client that does not read. */
  public static final long STALL_MS = 5_000;
  /** The part of the budget that every tenant may hold. */
  private static final int MINIMUM_DIVISOR = 32;
  /** The part by which those minimums, and bytes that two charges count for a moment, may exceed the budget. */
  private static final int EXCESS_DIVISOR = 4;
  /** A charge beyond its tenant's share may be this many times what it leaves free. */
  private static final int OVERDRAFT_FACTOR = 4;
  /** After this many calls of {@link #evictStalled}, a tenant whose waiters hold its memory gets an overdraft in any case. */
  private static final int MAX_TICKS_WITHOUT_GRANT = 3;
  /** Above the budget, holders are examined after each growth by this part of it. */
  private static final int SCAN_DIVISOR = 64;

  private final Map<Integer, Account> accounts = new ConcurrentHashMap<>();
  private final Set<Account> waiting = new LinkedHashSet<>();
  private final AtomicLong usedBytes = new AtomicLong();
  private final AtomicLong grownBytes = new AtomicLong();
  private final LongAdder waits = new LongAdder();
  private final LongAdder evictions = new LongAdder();
  private volatile boolean anyWaiting;
  private volatile long limitBytes;

  public TenantMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  public long limitBytes() {
    return limitBytes;
  }

  public void limitBytes(long bytes) {
    limitBytes = bytes;
    wake();
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  /** The tenants that hold anything. */
  public Map<Integer, Long> bytesByTenant() {
    Map<Integer, Long> all = new HashMap<>();
    accounts.forEach((tenant, account) -> all.put(tenant, account.bytes.get()));
    all.values().removeIf(bytes -> bytes == 0);
    return all;
  }

  /** How often a charge or a tenant had to wait. */
  public long waits() {
    return waits.sum();
  }

  public long evictions() {
    return evictions.sum();
  }

  /** Opens a charge of 0 bytes, which the caller must close. */
  public synchronized Charge open(int tenant, Holder holder) {
    Account account = accounts.computeIfAbsent(tenant, Account::new);
    Charge charge = new Charge(this, account, holder);
    account.charges.add(charge);
    return charge;
  }

  /** Whether every tenant has room. A hot path. */
  public boolean isPlentiful() {
    return usedBytes.get() <= limitBytes / 2;
  }

  /** Whether eviction has not kept up with growth. Tenants without room should then start nothing at all. */
  public boolean isExhausted() {
    return usedBytes.get() > ceilingBytes() + limitBytes / 8;
  }

  /** The most that a charge can reserve while other tenants are active. */
  public long maxReservationBytes() {
    return limitBytes / (OVERDRAFT_FACTOR + 1) * OVERDRAFT_FACTOR;
  }

  /**
   * Whether the tenant may start work of unknown size.
   *
   * @param whenRoom if not, runs once on any thread when it may, however often it was passed; must not block
   */
  public boolean hasRoom(int tenant, Runnable whenRoom) {
    Account account = accounts.get(tenant);
    if (account == null || hasRoom(account)) {
      return true;
    }
    synchronized (this) {
      if (account.roomWaiters.add(whenRoom)) {
        enlist(account);
      }
    }
    wake();
    return false;
  }

  boolean hasRoom(Account account) {
    long held = account.bytes.get();
    long limit = limitBytes;
    return held <= limit - usedBytes.get() || held <= limit / MINIMUM_DIVISOR;
  }

  private void enlist(Account account) {
    waits.increment();
    waiting.add(account);
    anyWaiting = true;
  }

  boolean tryReserve(Charge charge, long bytes, Runnable whenPossible) {
    Account account = charge.account;
    boolean granted;
    synchronized (this) {
      if (charge.isClosed()) {
        return false;
      }
      boolean isNext = account.queue.isEmpty() || account.queue.getFirst().equals(charge)
          || charge.equals(account.overdraft);
      granted = bytes <= charge.bytes() || (isNext && grant(charge, bytes));
      charge.wantedBytes = bytes;
      charge.retry = granted ? null : whenPossible;
      charge.notified = false;
      if (granted) {
        account.queue.remove(charge);
      } else if (account.queue.add(charge)) {
        enlist(account);
      }
    }
    wake();
    return granted;
  }

  private boolean grant(Charge charge, long bytes) {
    if (!fitsShare(charge, bytes)) {
      if (!fitsOverdraft(charge, bytes)) {
        return false;
      }
      charge.account.overdraftBytes = bytes;
      charge.account.overdraft = charge;
    }
    charge.account.ticksWithoutGrant = 0;
    charge.update(bytes);
    return true;
  }

  private boolean fitsShare(Charge charge, long bytes) {
    long growth = bytes - charge.bytes();
    long held = charge.account.bytes.get() + growth;
    long free = limitBytes - usedBytes.get() - growth;
    return held <= free || (held <= limitBytes / MINIMUM_DIVISOR && -free <= limitBytes / EXCESS_DIVISOR);
  }

  private boolean fitsOverdraft(Charge charge, long bytes) {
    Charge current = charge.account.overdraft;
    long others = usedBytes.get() - charge.bytes();
    boolean isAlone = others <= limitBytes / MINIMUM_DIVISOR && bytes <= limitBytes;
    // Bytes move from one charge to the next, as from a command to its reply. Overdrafts in a row would otherwise fill the budget.
    boolean isFree = current == null && (charge.account.bytes.get() - charge.bytes() <= limitBytes / 2
        || charge.account.ticksWithoutGrant >= MAX_TICKS_WITHOUT_GRANT);
    return (isFree || charge.equals(current))
        && (isAlone || bytes <= OVERDRAFT_FACTOR * (limitBytes - others - bytes));
  }

  void stopWaiting(Charge charge) {
    synchronized (this) {
      charge.account.queue.remove(charge);
      charge.retry = null;
    }
    wake();
  }

  void count(Account account, long change) {
    account.bytes.addAndGet(change);
    usedBytes.addAndGet(change);
  }

  void changed(Charge charge, long change) {
    if (change < 0) {
      Account account = charge.account;
      if (charge.equals(account.overdraft) && charge.bytes() <= account.overdraftBytes / 2) {
        endOverdraft(charge);
      }
      wake();
    } else if (usedBytes.get() > ceilingBytes()
        && grownBytes.addAndGet(change) >= limitBytes / SCAN_DIVISOR) {
      grownBytes.set(0);
      evict(Victims.beyond(ceilingBytes(), usedBytes.get(), snapshot()));
    }
  }

  private long ceilingBytes() {
    return limitBytes + limitBytes / EXCESS_DIVISOR;
  }

  private synchronized void endOverdraft(Charge charge) {
    if (charge.equals(charge.account.overdraft)) {
      charge.account.overdraft = null;
    }
  }

  /** Returns false if it was closed already. */
  boolean close(Charge charge) {
    Account account = charge.account;
    synchronized (this) {
      if (!charge.clear()) {
        return false;
      }
      endOverdraft(charge);
      account.queue.remove(charge);
      account.charges.remove(charge);
      if (account.charges.isEmpty()) {
        accounts.remove(account.tenant);
      }
    }
    wake();
    return true;
  }

  /** Tells those who can go on now, the tenant with the least first. */
  private void wake() {
    if (!anyWaiting) {
      return;
    }
    List<Victims.Sized<Runnable>> due = new ArrayList<>(0);
    synchronized (this) {
      for (Account account : waiting) {
        notifyIfPossible(account.overdraft == null || !account.queue.contains(account.overdraft)
            ? account.queue.stream().findFirst().orElse(null)
            : account.overdraft, due);
        if (!account.roomWaiters.isEmpty() && hasRoom(account)) {
          account.roomWaiters.forEach(each -> due.add(new Victims.Sized<>(each, account.bytes.get())));
          account.roomWaiters.clear();
        }
      }
      waiting.removeIf(account -> !account.isWaiting());
      anyWaiting = !waiting.isEmpty();
    }
    due.sort(Comparator.comparingLong(Victims.Sized::bytes));
    due.forEach(each -> each.item().run());
  }

  private void notifyIfPossible(@Nullable Charge next, List<Victims.Sized<Runnable>> due) {
    Runnable retry = next == null || next.notified ? null : next.retry;
    if (next != null && retry != null
        && (fitsShare(next, next.wantedBytes) || fitsOverdraft(next, next.wantedBytes))) {
      next.notified = true;
      due.add(new Victims.Sized<>(retry, next.account.bytes.get()));
    }
  }

  /** Call it about once a second. */
  public void evictStalled() {
    synchronized (this) {
      waiting.stream().filter(account -> !account.queue.isEmpty())
          .forEach(account -> account.ticksWithoutGrant++);
    }
    if (anyWaiting || isExhausted()) {
      evict(Victims.stalled(limitBytes / MINIMUM_DIVISOR, limitBytes / 4, snapshot()));
    }
    wake();
  }

  private synchronized List<Victims.Sized<List<Charge>>> snapshot() {
    return accounts.values().stream().filter(account -> account.bytes.get() > 0)
        .map(account -> new Victims.Sized<>(List.copyOf(account.charges), account.bytes.get())).toList();
  }

  private void evict(List<Charge> victims) {
    for (Charge victim : victims) {
      if (close(victim)) {
        evictions.increment();
        victim.holder.evict();
      }
    }
  }
}
