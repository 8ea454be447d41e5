package io.pika.node.raft;

import io.pika.core.model.SlotRange;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.store.api.TableGoneException;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which slots a member copies, and from whom, where the raft log does not have their earlier records. Thread-safe. */
final class CatchUp {
  private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);

  private final GroupContext context;
  private final int self;
  private final AtomicReference<@Nullable Offer> offered = new AtomicReference<>();
  private volatile long copiedIndex = -1;
  private volatile long copiedVersion;

  /** A snapshot that the leader wants to install. */
  private record Offer(int leader, long index) {}

  CatchUp(GroupContext context) {
    this.context = context;
    this.self = context.node().self();
  }

  /** The ranges for which this node was pending up to this topology version have been copied. */
  long copiedVersion() {
    return copiedVersion;
  }

  /** Whether this node has what the slots held when they came to the group. A hot path. */
  boolean holds(SlotRange range) {
    List<Integer> pending = range.asRaft().pending();
    return pending.isEmpty() || !pending.contains(self) || range.since() <= copiedVersion;
  }

  /** Whether the engine has all entries up to the index. If not, the next {@link #run} copies the leader's slots. */
  boolean hasCopied(int leader, long index) {
    offered.set(new Offer(leader, index));
    return index <= copiedIndex;
  }

  /** Blocks while it copies. One thread. */
  void run(TableStateMachine machine) throws IOException {
    Offer offer = offered.getAndSet(null);
    if (offer != null && offer.index > copiedIndex) {
      copySnapshot(offer, machine);
    }
    GroupLayout layout = context.layout();
    List<GroupLayout.Part> missing = layout.parts().stream().filter(part -> !holds(part.range())).toList();
    if (!missing.isEmpty()) {
      for (GroupLayout.Part part : missing) {
        copy(part.table().id(), part.range());
      }
      machine.persist(missing.stream().flatMap(GroupLayout.Part::slots));
      copiedVersion = layout.version();
      context.node().reportNow().run();
    }
  }

  private void copySnapshot(Offer offer, TableStateMachine machine) throws IOException {
    long needed = context.copier().placementVersion(offer.leader, context.group().id());
    GroupLayout layout = context.layout();
    if (layout.version() < needed) {
      throw new IOException("it waits for topology version " + needed);
    }
    LOG.info("Raft group {}: node {} has purged entries that are missing here; copying the changed slots",
        context.group().id(), offer.leader);
    for (GroupLayout.Part part : layout.parts()) {
      context.copier().catchUp(offer.leader, part.table().id(), part.range().from(), part.range().to());
    }
    machine.persist(layout.slots());
    copiedIndex = offer.index;
  }

  /** Copies one slot ahead of its turn, because an entry waits for it. The caller retries. */
  void fillGap(Slot slot) {
    SlotRange range = context.rangeOf(slot.table(), slot.slot());
    try {
      if (range != null) {
        copy(slot.table(), range.part(slot.slot(), slot.slot()));
      }
    } catch (IOException | TableGoneException failure) {
      LOG.debug("{} could not be copied", slot, failure);
    }
  }

  /** The leader is asked first, since it is the most likely to be up. */
  private void copy(int table, SlotRange range) throws IOException {
    List<Integer> donors = range.replicas().stream()
        .filter(node -> node != self && !range.asRaft().pending().contains(node))
        .sorted(Comparator.comparing(node -> node != range.leader())).toList();
    StringJoiner errors = new StringJoiner("; ");
    for (int donor : donors) {
      try {
        context.copier().catchUp(donor, table, range.from(), range.to());
        return;
      } catch (IOException failure) {
        errors.add("from node " + donor + ": " + failure.getMessage());
      }
    }
    throw new IOException(
        "slots " + range.from() + "-" + range.to() + " of table " + table + " cannot be copied " + errors);
  }
}
