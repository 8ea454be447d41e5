package io.pika.node.raft.copy;

import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.SlotCopyHeader;
import io.pika.core.rpc.SlotCopyReply;
import io.pika.core.rpc.SlotCopyRequest;
import io.pika.core.topology.Topology;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.store.transfer.RaftSlots;
import io.pika.node.wal.transport.Frame;
import io.pika.node.wal.transport.RaftNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;

/** Copies slots from other nodes, one at a time for the whole node. A slot only ever moves forward. Thread-safe; the methods block. */
public final class SlotCopier implements AutoCloseable {
  private static final Duration PART_TIMEOUT = Duration.ofSeconds(30);

  private final int self;
  private final Topology topology;
  private final RaftNetwork network;
  private final RaftSlots slots;
  private final StagedCopy staged;
  private final ReentrantLock copying = new ReentrantLock(true);
  private final LongAdder copied = new LongAdder();
  private volatile boolean closed;

  /** Finishes the copy that a crash has interrupted. */
  public SlotCopier(int self, Topology topology, RaftNetwork network, RaftSlots slots, Path directory)
      throws IOException {
    this.self = self;
    this.topology = topology;
    this.network = network;
    this.slots = slots;
    staged = new StagedCopy(directory);
    staged.load(slots, this::isWanted);
  }

  /** Slots since the start. */
  public long copied() {
    return copied.sum();
  }

  /** The topology version that this node needs to know all of the group's slots that the donor knows. */
  public long placementVersion(int donor, int group) throws IOException {
    return call(donor, SlotCopyRequest.newBuilder().setPlacementOfGroup(group)).getPlacementVersion();
  }

  /** Returns when each of the slots has at least what the donor's engine had. The part that was here before may be in memory only. */
  public void catchUp(int donor, int table, int from, int to) throws IOException {
    List<Long> indexes = call(donor, SlotCopyRequest.newBuilder().setList(range(table, from, to)))
        .getStoredIndexesList();
    for (int number = from; number <= to; number++) {
      long index = indexes.get(number - from);
      if (index == RaftSlots.INCOMPLETE) {
        throw new IOException("node " + donor + " is copying slot " + number + " itself");
      }
      Slot slot = new Slot(table, number);
      if (slots.committedIndex(slot) < index) {
        copy(donor, slot, index);
      }
    }
  }

  private void copy(int donor, Slot slot, long index) throws IOException {
    copying.lock();
    try {
      staged.load(slots, this::isWanted);
      if (slots.committedIndex(slot) < index) {
        SlotCopyHeader header = call(donor,
            SlotCopyRequest.newBuilder().setOpen(range(slot.table(), slot.slot(), slot.slot()))).getHeader();
        staged.write(header,
            part -> call(donor, SlotCopyRequest.newBuilder().setPart(part).setCopy(header)).getPart());
        staged.load(slots, this::isWanted);
        copied.increment();
      }
      if (slots.committedIndex(slot) < index) {
        throw new IOException(
            "slot " + slot.slot() + " of table " + slot.table() + " cannot be replaced now");
      }
    } finally {
      copying.unlock();
    }
  }

  private boolean isWanted(Slot slot) {
    Table table = topology.table(slot.table());
    return table != null && table.isRaft() && table.state() != TableState.DROPPING;
  }

  private static SlotCopyRequest.Slots range(int table, int from, int to) {
    return SlotCopyRequest.Slots.newBuilder().setTable(table).setFrom(from).setTo(to).build();
  }

  private SlotCopyReply call(int donor, SlotCopyRequest.Builder request) throws IOException {
    if (closed) {
      throw new IOException("this node is stopping");
    }
    Frame frame = Frame.toService(Frame.SLOT_COPIES, request.setNode(self).build().toByteArray());
    return SlotCopyReply
        .parseFrom(network.call(donor, frame, request.hasPart() ? PART_TIMEOUT : RaftNetwork.TIMEOUT));
  }

  /** Makes running copies fail at their next call. */
  @Override
  public void close() {
    closed = true;
  }
}
