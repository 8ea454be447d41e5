package io.pika.node.wal.client;

import com.google.protobuf.ByteString;
import io.pika.core.model.Table;
import io.pika.core.rpc.WalBacklogRequest;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalExtent;
import io.pika.core.rpc.WalFragment;
import io.pika.core.rpc.WalReadRequest;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalSeed;
import io.pika.core.rpc.WalWriter;
import io.pika.core.topology.Topology;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import io.pika.node.wal.WalTail;
import io.pika.node.wal.state.WalFormat;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Translates {@link Wal} calls to messages and splits large appends into fragments. */
final class RemoteWal implements Wal, WalTail {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  /** The last fragment waits while the servers checksum the whole append, at this rate or better. */
  private static final int VALIDATED_BYTES_PER_MS = 20_000;

  private final int group;
  private final Topology topology;
  private final LeaderCalls leader;

  RemoteWal(int group, Topology topology, LeaderCalls leader) {
    this.group = group;
    this.topology = topology;
    this.leader = leader;
  }

  @Override
  public Fenced fence(Writer writer) throws WalException {
    return fenced(execute(command(writer).setFence(versionWith(writer.table())), TIMEOUT));
  }

  @Override
  public Optional<Fenced> fenceIfReleased(Writer writer) throws WalException {
    WalReply reply = execute(command(writer).setFence(versionWith(writer.table())).setIfReleased(true),
        TIMEOUT);
    return reply.getStatus() == WalReply.Status.HELD ? Optional.empty() : Optional.of(fenced(reply));
  }

  private static Fenced fenced(WalReply reply) {
    return new Fenced(decode(reply.getExtents(0)),
        reply.getEndsList().stream().map(end -> new SlotEnd(end.getSlot(), end.getIndex(), end.getDigest()))
            .toList(),
        reply.getReleased());
  }

  private long versionWith(int table) {
    // Outside the lock, a new table is visible before the version that created it.
    synchronized (topology) {
      return topology.table(table) == null ? 0 : topology.version();
    }
  }

  /** Sends copies, because gRPC may still read a cancelled request after the caller has reused its buffer. */
  @Override
  public Extent append(Writer writer, ByteBuffer records) throws WalException {
    ByteBuffer rest = records.slice();
    int total = rest.remaining();
    if (total <= WalFormat.FRAGMENT_BYTES) {
      return decode(execute(command(writer).setAppend(ByteString.copyFrom(rest)), TIMEOUT).getExtents(0));
    }
    WalFragment.Builder fragment = WalFragment.newBuilder()
        .setUpload(ThreadLocalRandom.current().nextLong() | 1).setTotalBytes(total)
        .setConcurrent(sharesTable(writer));
    WalReply reply;
    do {
      fragment.setOffset(rest.position());
      fragment.setData(ByteString.copyFrom(rest, Math.min(rest.remaining(), WalFormat.FRAGMENT_BYTES)));
      reply = execute(command(writer).setFragment(fragment),
          TIMEOUT.plusMillis(rest.position() / VALIDATED_BYTES_PER_MS));
    } while (rest.hasRemaining());
    return decode(reply.getExtents(0));
  }

  private boolean sharesTable(Writer writer) {
    Table table = topology.table(writer.table());
    return table != null && writer.toSlot() - writer.fromSlot() + 1 < table.slots();
  }

  @Override
  public void release(Writer writer) throws WalException {
    execute(command(writer).setRelease(true), TIMEOUT);
  }

  @Override
  public Extent extent(int table) throws WalException {
    return decode(execute(WalCommand.newBuilder().setTable(table).setExtent(true), TIMEOUT).getExtents(0));
  }

  @Override
  public List<Extent> backlog() throws WalException {
    WalBacklogRequest request = WalBacklogRequest.newBuilder().setGroup(group).build();
    return call((stub, reply) -> stub.backlog(request, reply), TIMEOUT).getExtentsList().stream()
        .map(RemoteWal::decode).toList();
  }

  @Override
  public ByteBuffer read(int table, long offset) throws WalException {
    WalReadRequest request = WalReadRequest.newBuilder().setGroup(group).setTable(table).setOffset(offset)
        .build();
    return call((stub, reply) -> stub.read(request, reply), TIMEOUT).getData().asReadOnlyByteBuffer();
  }

  @Override
  public WalTail.Chunk follow(int table, long offset) throws WalException {
    WalReadRequest request = WalReadRequest.newBuilder().setGroup(group).setTable(table).setOffset(offset)
        .build();
    WalReply reply = call((stub, observer) -> stub.follow(request, observer), TIMEOUT);
    return new WalTail.Chunk(reply.getData().asReadOnlyByteBuffer(), reply.getExtents(0).getEnd());
  }

  @Override
  public void trim(int table, long offset) throws WalException {
    execute(WalCommand.newBuilder().setTable(table).setTrim(offset), TIMEOUT);
  }

  @Override
  public void seed(int table, long offset, List<SlotEnd> ends) throws WalException {
    WalSeed.Builder seed = WalSeed.newBuilder().setOffset(offset).setTopologyVersion(versionWith(table));
    ends.forEach(
        end -> seed.addEndsBuilder().setSlot(end.slot()).setIndex(end.index()).setDigest(end.digest()));
    execute(WalCommand.newBuilder().setTable(table).setSeed(seed), TIMEOUT);
  }

  private WalReply execute(WalCommand.Builder command, Duration timeout) throws WalException {
    WalExecuteRequest request = WalExecuteRequest.newBuilder().setGroup(group).setCommand(command).build();
    return call((stub, reply) -> stub.execute(request, reply), timeout);
  }

  private WalReply call(LeaderCalls.Request request, Duration timeout) throws WalException {
    WalReply reply = leader.call(request, timeout);
    return switch (reply.getStatus()) {
      case OK, HELD -> reply;
      case FENCED -> throw new WalException(WalException.Kind.FENCED, reply.getMessage());
      case OUT_OF_ORDER -> throw new WalException(WalException.Kind.OUT_OF_ORDER, reply.getMessage());
      case TRIMMED -> throw new WalException(WalException.Kind.TRIMMED, reply.getMessage());
      case UNAVAILABLE, RESTART_UPLOAD, UNRECOGNIZED ->
        throw new WalException(WalException.Kind.UNAVAILABLE, reply.getMessage());
    };
  }

  private static WalCommand.Builder command(Writer writer) {
    return WalCommand.newBuilder().setTable(writer.table()).setWriter(WalWriter.newBuilder()
        .setFromSlot(writer.fromSlot()).setToSlot(writer.toSlot()).setEpoch(writer.epoch())
        .setId(writer.id()));
  }

  private static Extent decode(WalExtent extent) {
    return new Extent(extent.getTable(), extent.getStart(), extent.getEnd(), extent.getLimitBytes());
  }
}
