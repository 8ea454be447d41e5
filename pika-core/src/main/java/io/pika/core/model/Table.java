package io.pika.core.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A table as nodes know it: what it takes to admit a client and to find the leader of a key.
 *
 * @param id in the default tenant also the index that SELECT takes; table 0 is {@code default}
 * @param name qualified, see {@link TenantNames}
 * @param slots 1 to {@value #MAX_SLOTS}: a power of two, but while they are being doubled, one after the other
 * @param blocked clients are refused, data stays
 * @param passwordHash see {@link io.pika.core.model.PasswordHash}; empty: no password
 * @param crossSlot what becomes of commands whose keys lie in several slots
 * @param acks what a write waits for, where there are several replicas
 * @param ranges ascending, covering 0 to {@code slots - 1} without holes or overlaps
 * @param coming so many slots are about to be added: see {@link #isClosed}
 * @param serverless null for a classic table
 * @param keyRanges null for a hash table
 * @param readConsistency for connections that choose none
 */
public record Table(int id, String name, int slots, TableState state, boolean blocked, String passwordHash,
    CrossSlot crossSlot, Acks acks, List<SlotRange> ranges, int coming, @Nullable Serverless serverless,
    Tenancy tenancy, @Nullable KeyRanges keyRanges, ReadConsistency readConsistency) {
  public static final int MAX_SLOTS = 16384;

  /** A table with strong reads. */
  public Table(int id, String name, int slots, TableState state, boolean blocked, String passwordHash,
      CrossSlot crossSlot, Acks acks, List<SlotRange> ranges, int coming, @Nullable Serverless serverless,
      Tenancy tenancy, @Nullable KeyRanges keyRanges) {
    this(id, name, slots, state, blocked, passwordHash, crossSlot, acks, ranges, coming, serverless, tenancy,
        keyRanges, ReadConsistency.STRONG);
  }

  /** A hash table. */
  public Table(int id, String name, int slots, TableState state, boolean blocked, String passwordHash,
      CrossSlot crossSlot, Acks acks, List<SlotRange> ranges, int coming, @Nullable Serverless serverless,
      Tenancy tenancy) {
    this(id, name, slots, state, blocked, passwordHash, crossSlot, acks, ranges, coming, serverless, tenancy,
        null);
  }

  /** A table of the default tenant without limits. */
  public Table(int id, String name, int slots, TableState state, boolean blocked, String passwordHash,
      CrossSlot crossSlot, Acks acks, List<SlotRange> ranges, int coming, @Nullable Serverless serverless) {
    this(id, name, slots, state, blocked, passwordHash, crossSlot, acks, ranges, coming, serverless,
        Tenancy.DEFAULT);
  }

  /** A classic table. */
  public Table(int id, String name, int slots, TableState state, boolean blocked, String passwordHash,
      CrossSlot crossSlot, Acks acks, List<SlotRange> ranges, int coming) {
    this(id, name, slots, state, blocked, passwordHash, crossSlot, acks, ranges, coming, null);
  }

  /** A table that gets no more slots now. */
  public Table(int id, String name, int slots, TableState state, boolean blocked, String passwordHash,
      CrossSlot crossSlot, Acks acks, List<SlotRange> ranges) {
    this(id, name, slots, state, blocked, passwordHash, crossSlot, acks, ranges, 0);
  }

  /** A table whose writes wait for no follower. */
  public Table(int id, String name, int slots, TableState state, boolean blocked, String passwordHash,
      CrossSlot crossSlot, List<SlotRange> ranges) {
    this(id, name, slots, state, blocked, passwordHash, crossSlot, Acks.NONE, ranges);
  }

  /** A table as it is made when nothing else is asked for. */
  public Table(int id, String name, int slots, TableState state, boolean blocked, String passwordHash,
      List<SlotRange> ranges) {
    this(id, name, slots, state, blocked, passwordHash, CrossSlot.REFUSE, ranges);
  }

  public Table {
    ranges = List.copyOf(ranges);
    if (slots < 1 || coming < 0 || slots + coming > MAX_SLOTS) {
      throw new IllegalArgumentException("table " + name + " has " + slots + " slots and " + coming
          + " pending; the total must be 1 to " + MAX_SLOTS);
    }
    int next = 0;
    for (SlotRange range : ranges) {
      if (range.from() != next) {
        throw new IllegalArgumentException(
            "table " + name + ": slot ranges have a gap or overlap at " + next);
      }
      next = range.to() + 1;
    }
    if (next != slots) {
      throw new IllegalArgumentException("table " + name + ": slot ranges end at " + next + " of " + slots);
    }
  }

  /** Whether followers have to do with it: some slots have several replicas, or writes ask for some. */
  public boolean isReplicated() {
    return !acks.equals(Acks.NONE) || ranges.stream().anyMatch(SlotRange::isReplicated);
  }

  /** The range that a slot is in: leader, epoch, replicas. */
  public SlotRange range(int slot) {
    int low = 0;
    int high = ranges.size() - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (ranges.get(middle).to() < slot) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return ranges.get(low);
  }

  public boolean isServerless() { return serverless != null; }

  /** Whether it is being created, and yet has a writer. Only a reshard does that. */
  public boolean isFilling() {
    return state == TableState.CREATING && serverless != null
        && serverless.phase() != Serverless.Phase.SUSPENDED;
  }

  /** Empty for a classic table. */
  public ComputeLayout layout() {
    return serverless == null ? ComputeLayout.EMPTY : serverless.layout();
  }

  /** The compute nodes of all roles, writers first. */
  public List<Integer> computeNodes() {
    return serverless == null ? List.of() : serverless.layout().nodes(ranges);
  }

  /** Whether a compute node has any role in this table. */
  public boolean hasCompute(int node) {
    return computeNodes().contains(node);
  }

  /** The range of a current writer. */
  public Optional<SlotRange> rangeOf(int computeNode) {
    return SlotRange.ledBy(serverless == null ? List.of() : ranges, computeNode);
  }

  public long maxEpoch() {
    return SlotRange.maxEpoch(ranges);
  }

  /** Whether it needs no password. A tenant's table without its own password needs the tenant's. */
  public boolean isOpen() {
    return passwordHash.isEmpty() && tenant() == Tenant.DEFAULT_ID;
  }

  public int tenant() {
    return tenancy.tenant();
  }

  /** The number that SELECT takes within the tenant. */
  public int database() {
    return tenancy.databaseOf(id);
  }

  /** See {@link Tenancy#scopeOf}. */
  public int scope() {
    return tenancy.scopeOf(id);
  }

  public Limits limits() {
    return tenancy.limits();
  }

  public String localName() {
    return TenantNames.localOf(name);
  }

  public boolean isRaft() { return ranges.getFirst().isRaft(); }

  public Table withRanges(List<SlotRange> changed) {
    return new Table(id, name, slots, state, blocked, passwordHash, crossSlot, acks, changed, coming,
        serverless, tenancy, keyRanges, readConsistency);
  }

  public Table with(Tenancy changed) {
    return new Table(id, name, slots, state, blocked, passwordHash, crossSlot, acks, ranges, coming,
        serverless, changed, keyRanges, readConsistency);
  }

  /** The slot that a later one takes half of the keys of when it is added; not of slot 0. */
  public static int origin(int slot) {
    return slot - Integer.highestOneBit(slot);
  }

  /** Whether nobody serves the slot for the moment, because it is being split or merged. */
  public boolean isClosed(int slot) {
    if (keyRanges != null) {
      return keyRanges.isClosed(slot, coming);
    }
    return coming > 0 && slot >= origin(slots) && slot < origin(slots) + coming;
  }

  /** The slot that is split to make the next one. */
  public int nextParent() {
    return keyRanges == null ? origin(slots) : keyRanges.splitParent();
  }

  public Partitioner partitioner() {
    return keyRanges == null ? new HashSlots(slots) : keyRanges;
  }

  /** {@link Partitioner#version}, without allocation. */
  public int partitionVersion() {
    return keyRanges == null ? slots : keyRanges.version();
  }

  public int slotOf(byte[] key) {
    return slotOf(key, 0, key.length);
  }

  /** {@link Partitioner#slot}, without allocation or a virtual call. A hot path. */
  public int slotOf(byte[] bytes, int from, int to) {
    return keyRanges == null ? HashSlots.slot(bytes, from, to, slots) : keyRanges.slot(bytes, from, to);
  }

  /** The slots that own keys. */
  public List<Integer> liveSlots() {
    return keyRanges == null ? IntStream.range(0, slots).boxed().toList() : keyRanges.slotsOf(KeySpan.ALL);
  }
}
