package io.pika.node.store.transfer;

import io.pika.node.log.LogException;
import io.pika.node.log.LogRecord;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.RecordBuffer;
import io.pika.node.log.RecordHeader;
import io.pika.node.store.Store;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.format.FullSyncState;
import io.pika.node.store.format.Layout;
import io.pika.node.store.format.Layout.SlotHeader;
import io.pika.node.store.slot.SlotState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a raft group does to its slots in the store. In the engine, each is always a prefix of its committed records; only a leader's
 * memtables go beyond them. See docs/internals/replication.md. Any thread.
 */
public final class RaftSlots {
  /** In place of the index of a slot that is being replaced. */
  public static final long INCOMPLETE = -1;

  private final Store store;

  public RaftSlots(Store store) {
    this.store = store;
  }

  /** On the leader, which has applied the records already. Takes no lock, so that a long command does not delay the group. */
  public void markCommitted(ByteBuffer records) {
    for (ByteBuffer in = records.duplicate(); in.hasRemaining();) {
      RecordHeader header = RecordHeader.peek(in);
      SlotState state = store.slots().loaded(header.table(), header.slot());
      if (state != null) {
        state.commit(header.position().index());
      }
      in.position(in.position() + header.bytes());
    }
  }

  /**
   * Applies committed records, skipping those that a slot has already.
   *
   * @return the slots that cannot take theirs yet: earlier records are missing, or a rollback or copy is in progress
   */
  public List<Slot> apply(Map<Slot, List<ByteBuffer>> records) throws LogException {
    int[] stripes = records.keySet().stream().mapToInt(this::stripe).sorted().distinct().toArray();
    List<Slot> refused = new ArrayList<>();
    Map<SlotState, List<ByteBuffer>> accepted = new LinkedHashMap<>();
    store.locks().lock(stripes);
    try {
      records.forEach((slot, all) -> {
        try {
          SlotState state = store.slots().state(slot.table(), slot.slot());
          long known = state.index() + 1 - RecordHeader.peek(all.getFirst()).position().index();
          if (known < 0 || state.hasUncommitted()) {
            refused.add(slot);
          } else if (known < all.size()) {
            accepted.put(state, all.subList((int) known, all.size()));
          }
        } catch (TableGoneException replacedOrDropped) {
          refused.add(slot);
        }
      });
      if (!accepted.isEmpty()) {
        append(accepted);
      }
      return refused;
    } finally {
      store.locks().unlock(stripes);
    }
  }

  /** Recovery does not need them in the node log, but splits and log archiving read them there. */
  private void append(Map<SlotState, List<ByteBuffer>> records) throws LogException {
    RecordBuffer buffer = new RecordBuffer();
    records.forEach((state, all) -> {
      store.markDirty(state);
      all.forEach(record -> buffer.copy(record.duplicate()));
    });
    long position = store.log().append(buffer);
    records.forEach((state, all) -> {
      for (ByteBuffer bytes : all) {
        LogRecord record = LogRecord.decode(bytes.duplicate());
        record.effects().forEach(effect -> store.slots().apply(state, effect));
        state.recordApplied(record.epoch(), record.checksum(), record.keys());
      }
      state.commit(state.index());
      state.appendedAt(position);
      store.flusher().grew(store.flusher().takeGrowth(state), position);
    });
  }

  /** Returns when the commands that are running in the slot have ended. */
  public void awaitCommands(Slot slot) {
    store.locks().lock(stripe(slot));
    store.locks().unlock(stripe(slot));
  }

  /** Resets the slot to what the engine has, if it holds uncommitted records of that epoch. The caller then replays the committed ones. */
  public boolean rollBack(Slot slot, long epoch) {
    if (!locked(slot, () -> uncommitted(slot).filter(state -> state.epoch() == epoch).isPresent())) {
      return false;
    }
    store.flusher().lockRounds();
    store.locks().lock(stripe(slot));
    try {
      uncommitted(slot).ifPresent(state -> {
        SlotHeader stored = storedHeader(slot);
        store.flusher().forget(state);
        // Readers of the node log must skip the dropped records.
        store.slots().replace(state,
            stored.with(new FullSyncState(true, store.log().endPosition(), stored.index())));
      });
    } finally {
      store.locks().unlock(stripe(slot));
      store.flusher().unlockRounds();
    }
    store.slots().findDue(slot.table(), slot.slot());
    return true;
  }

  private Optional<SlotState> uncommitted(Slot slot) {
    return Optional.ofNullable(store.slots().loaded(slot.table(), slot.slot()))
        .filter(SlotState::hasUncommitted);
  }

  /** Of the last committed record that is known here, or {@link #INCOMPLETE}. Takes no lock. */
  public long committedIndex(Slot slot) {
    SlotState state = store.slots().loaded(slot.table(), slot.slot());
    return state == null || !state.copied().whole() ? storedIndex(slot) : state.committedIndex();
  }

  /** Of the last record in the engine, or {@link #INCOMPLETE}. */
  public long storedIndex(Slot slot) {
    SlotHeader header = storedHeader(slot);
    return header.copied().whole() ? header.index() : INCOMPLETE;
  }

  private SlotHeader storedHeader(Slot slot) {
    byte[] header = store.engine()
        .get(Layout.key(Layout.prefix(slot.table(), slot.slot()), Layout.HEADER_KEY));
    return header == null ? SlotHeader.NONE : Layout.header(header);
  }

  /** Begins to replace the slot by a copy at that index. Returns null if the slot has as much, or has yet to be rolled back. */
  public @Nullable SlotRebuild replace(Slot slot, long index) {
    return SlotRebuild.begin(store, slot.table(), slot.slot(),
        _ -> uncommitted(slot).isEmpty() && committedIndex(slot) < index);
  }

  /** The committed indexes of those slots that are in memory: the argument for {@link #persist}. */
  public Map<Slot, Long> committedIndexes(Stream<Slot> slots) {
    return slots.filter(slot -> store.slots().loaded(slot.table(), slot.slot()) != null)
        .collect(Collectors.toMap(slot -> slot, this::committedIndex));
  }

  /** Tries to make the slots durable in the engine up to these indexes. False if some are busy, or are waiting for a commit. */
  public boolean persist(Map<Slot, Long> indexes) throws LogException {
    Set<SlotState> behind = behind(indexes);
    if (!behind.isEmpty()) {
      store.flusher().flush(store.log(), behind, behind.stream()
          .mapToLong(state -> locked(new Slot(state.table(), state.slot()), state::bytesInMemory)).sum());
    }
    if (!behind(indexes).isEmpty()) {
      return false;
    }
    store.engine().flush();
    return true;
  }

  private Set<SlotState> behind(Map<Slot, Long> indexes) {
    Set<SlotState> behind = new HashSet<>();
    indexes.forEach((slot, index) -> {
      SlotState state = store.slots().loaded(slot.table(), slot.slot());
      if (state != null && storedIndex(slot) < index) {
        behind.add(state);
      }
    });
    return behind;
  }

  private <T> T locked(Slot slot, Supplier<T> action) {
    store.locks().lock(stripe(slot));
    try {
      return action.get();
    } finally {
      store.locks().unlock(stripe(slot));
    }
  }

  private int stripe(Slot slot) {
    return store.locks().stripe(slot.table(), slot.slot());
  }
}
