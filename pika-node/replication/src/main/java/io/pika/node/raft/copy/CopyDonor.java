package io.pika.node.raft.copy;

import io.pika.core.model.Table;
import io.pika.core.rate.WorkKind;
import io.pika.core.rpc.SlotCopyHeader;
import io.pika.core.rpc.SlotCopyPart;
import io.pika.core.rpc.SlotCopyReply;
import io.pika.core.rpc.SlotCopyRequest;
import io.pika.core.topology.Topology;
import io.pika.node.admission.Pacer;
import io.pika.node.copy.Chunk;
import io.pika.node.copy.CopySource;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.store.Store;
import io.pika.node.store.transfer.RaftSlots;
import io.pika.node.wal.transport.Frame;
import io.pika.node.wal.transport.RaftNetwork;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/** Serves slots as the storage engine has them, which is committed and covers this node's last raft snapshot. Needs no quorum. Thread-safe. */
public final class CopyDonor implements RaftNetwork.Handler, AutoCloseable {
  private static final int CHUNK_BYTES = 192 << 10;

  private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final int self;
  private final Topology topology;
  private final Store store;
  private final RaftSlots slots;

  private final IntToLongFunction placementVersions;
  /** By the node that copies. */
  private final Map<Integer, OpenCopy> copies = new ConcurrentHashMap<>();
  private boolean closed;

  private static final class OpenCopy {
    private final CopySource source;
    private final SlotCopyHeader header;
    private int nextPart;
    private volatile long usedNanos = System.nanoTime();

    OpenCopy(CopySource source, SlotCopyHeader header) {
      this.header = header;
      this.source = source;
    }
  }

  /** The function gives, by group, the topology version of the last change of its ranges. */
  public CopyDonor(int self, Topology topology, Store store,
      IntToLongFunction placementVersions) {
    this.self = self;
    this.topology = topology;
    this.store = store;
    this.slots = new RaftSlots(store);

    this.placementVersions = placementVersions;
  }

  @Override
  public byte[] handle(Frame frame) throws IOException {
    Pacer pacer = store.admission().pacer(WorkKind.COPY);
    SlotCopyReply reply = answer(SlotCopyRequest.parseFrom(frame.body)).build();
    if (reply.hasPart()) {
      pacer.endSlice(reply.getSerializedSize());
    }
    return reply.toByteArray();
  }

  private synchronized SlotCopyReply.Builder answer(SlotCopyRequest request) throws IOException {
    if (closed) {
      throw new IOException("it is stopping");
    }
    SlotCopyReply.Builder reply = SlotCopyReply.newBuilder();
    return switch (request.getCallCase()) {
      case PLACEMENT_OF_GROUP ->
        reply.setPlacementVersion(placementVersions.applyAsLong(request.getPlacementOfGroup()));
      case LIST -> reply.addAllStoredIndexes(storedIndexes(request.getList()));
      case OPEN -> reply.setHeader(
          open(request.getNode(), new Slot(request.getOpen().getTable(), request.getOpen().getFrom())));
      case PART -> reply.setPart(part(request.getNode(), request.getCopy(), request.getPart()));
      case CALL_NOT_SET -> throw new IOException("unknown request");
    };
  }

  private List<Long> storedIndexes(SlotCopyRequest.Slots range) throws IOException {
    List<Long> indexes = IntStream.rangeClosed(range.getFrom(), range.getTo()).limit(Table.MAX_SLOTS)
        .mapToObj(slot -> slots.storedIndex(new Slot(range.getTable(), slot))).toList();
    // Checked afterwards, so that a slot that this node has given up and deleted does not pass for an empty one.
    Table table = topology.table(range.getTable());
    if (table == null || table.ranges().stream().anyMatch(known -> known.from() <= range.getTo()
        && range.getFrom() <= known.to() && !known.replicas().contains(self))) {
      throw new IOException("it has no replica of them");
    }
    return indexes;
  }

  private SlotCopyHeader open(int node, Slot slot) {
    end(node);
    CopySource source = new CopySource(store.images().takeStored(slot.table(), slot.slot()), CHUNK_BYTES);
    SlotCopyHeader header = StagedCopy.header(slot, source.summary());
    copies.put(node, new OpenCopy(source, header));
    return header;
  }

  private SlotCopyPart part(int node, SlotCopyHeader header, int number) throws IOException {
    OpenCopy copy = copies.get(node);
    if (copy == null || !copy.header.equals(header) || copy.nextPart != number) {
      throw new IOException("the copy has ended");
    }
    copy.nextPart++;
    copy.usedNanos = System.nanoTime();
    Chunk chunk = copy.source.next(copy.source.furthest());
    if (chunk.last()) {
      end(node);
    }
    return StagedCopy.part(chunk, copy.source.given());
  }

  private void end(int node) {
    OpenCopy copy = copies.remove(node);
    if (copy != null) {
      copy.source.close();
    }
  }

  /** An open copy keeps the engine from freeing overwritten data. */
  public void endIdleCopies() {
    copies.forEach((node, copy) -> {
      if (System.nanoTime() - copy.usedNanos > IDLE_NANOS) {
        end(node);
      }
    });
  }

  /** The store is not read after this. */
  @Override
  public synchronized void close() {
    closed = true;
    copies.keySet().forEach(this::end);
  }
}
