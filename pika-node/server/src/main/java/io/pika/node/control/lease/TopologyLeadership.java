package io.pika.node.control.lease;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.time.TimeoutClock;
import io.pika.core.topology.Topology;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.Verdict;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What this node leads by its topology, its lease and its promises. A slot with one replica is served without a lease: nobody else
 * can have its data. Any thread; a hot path.
 */
public final class TopologyLeadership implements Leadership {
  /** The engine's lease numbers hold the number of the {@link Lease} above a topology version. */
  private static final int VERSION_BITS = 32;
  private static final long VERSION_MASK = (1L << VERSION_BITS) - 1;

  private final Topology topology;
  private final Lease lease;
  private final EpochFences promises;
  private final PausedSlots holds = new PausedSlots();
  private final LeaseWaiters waiters;
  private final int self;
  private volatile @Nullable RaftTerms raft;

  /** @param self this node's id */
  public TopologyLeadership(Topology topology, Lease lease, EpochFences promises, int self) {
    this.topology = topology;
    this.lease = lease;
    this.waiters = new LeaseWaiters(lease, TimeoutClock.system());
    this.promises = promises;
    topology.listen(change -> change.removedTables().forEach(promises::forget));
    this.self = self;
  }

  /** Until this is called, no raft table is served. */
  public void useRaft(RaftTerms terms) {
    raft = terms;
  }

  @Override
  public Verdict check(int table, int slot, long epoch) {
    Table known = known(table, slot);
    if (known == null) {
      return Verdict.UNKNOWN_TABLE;
    }
    SlotRange range = known.range(slot);
    if (range.epoch() != epoch) {
      return Verdict.WRONG_EPOCH;
    }
    return mayServe(known, range, slot) ? Verdict.LEADS : Verdict.NOT_LEADER;
  }

  @Override
  public long epoch(int table, int slot) {
    Table known = known(table, slot);
    // Keeps background work, such as expiry, out of a table that is being restored.
    if (known == null || known.state() == TableState.CREATING) {
      return 0;
    }
    SlotRange range = known.range(slot);
    return mayServe(known, range, slot) ? range.epoch() : 0;
  }

  @Override
  public long lease() {
    return lease.number() << VERSION_BITS | (topology.version() & VERSION_MASK);
  }

  @Override
  public boolean holds(long number) {
    return lease.isHeld(number >>> VERSION_BITS);
  }

  @Override
  public void confirm(long number, int table, int[] slots, Consumer<Boolean> hasLed) {
    waiters.add(isRenewed -> hasLed.accept(isRenewed
        && Arrays.stream(slots)
            .allMatch(slot -> !needsLease(table, slot) || hasLedSince(number, table, slot))));
  }

  /** The manager renews the lease of a deposed leader only after that has learned of its successor, or has fenced itself. */
  private boolean hasLedSince(long number, int table, int slot) {
    SlotRange range = range(table, slot);
    return range != null && range.leader() == self && range.since() <= (number & VERSION_MASK)
        && isMine(table, slot, range);
  }

  /** Whether this node has a lease now. */
  public boolean holdsLease() {
    return lease.isHeld();
  }

  @Override
  public boolean needsLease(int table, int slot) {
    SlotRange range = range(table, slot);
    return range != null && range.isReplicated() && !range.isRaft();
  }

  /**
   * Whether this process leads the slot at that epoch, with or without a lease: what others follow it by. Not by a decision made
   * before it registered: it may have lost records that its followers have.
   */
  public boolean leads(int table, int slot, long epoch) {
    SlotRange range = range(table, slot);
    return range != null && range.epoch() == epoch && range.leader() == self
        && (range.isRaft() ? raft != null && raft.hasFenced(range) : isMine(table, slot, range));
  }

  /** Under the slot's lock: whether nothing greater than that epoch was promised to anybody. */
  public boolean allows(int table, int slot, long epoch) {
    return promises.allow(table, slot, epoch);
  }

  /**
   * Begins a hand-over: from now on commands for the slot find that it is not served, and wait. It goes on to be shipped. To be ended by
   * {@link #endHold} in any case.
   */
  public void hold(int table, int slot) {
    holds.add(table, slot);
  }

  public void endHold(int table, int slot) {
    holds.remove(table, slot);
  }

  /**
   * Promises a slot that is held to a greater epoch. Not under its lock: nothing has been served there since the lock was last free.
   * False: it was promised to a greater one.
   */
  public boolean letGo(int table, int slot, long epoch) {
    Table known = topology.table(table);
    return known != null && slot < known.slots() && promises.promise(table, known.slots(), slot, epoch);
  }

  /** @param range of this table, not of an older one: its slots may have been split since */
  private boolean mayServe(Table table, SlotRange range, int slot) {
    if (range.isRaft()) {
      return raft != null && !table.isClosed(slot) && raft.serves(range);
    }
    // In this order: a hold ends when the promise has been made.
    return range.leader() == self && !table.isClosed(slot) && (!range.isReplicated()
        || lease.isHeld() && !holds.has(table.id(), slot) && isMine(table.id(), slot, range));
  }

  private boolean isMine(int table, int slot, SlotRange range) {
    return lease.covers(range.since()) && promises.allow(table, slot, range.epoch());
  }

  private @Nullable SlotRange range(int table, int slot) {
    Table known = known(table, slot);
    return known == null ? null : known.range(slot);
  }

  private @Nullable Table known(int table, int slot) {
    Table known = topology.table(table);
    return known == null || known.state() == TableState.DROPPING || slot >= known.slots() ? null : known;
  }
}
