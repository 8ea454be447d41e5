package io.pika.node.wal.client;

import com.google.protobuf.UnsafeByteOperations;
import io.pika.core.model.Table;
import io.pika.core.rpc.WalBacklogRequest;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalExtent;
import io.pika.core.rpc.WalFragment;
import io.pika.core.rpc.WalReadRequest;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalResume;
import io.pika.core.rpc.WalSeed;
import io.pika.core.rpc.WalWriter;
import io.pika.core.topology.Topology;
import io.pika.node.wal.LocalMembers;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import io.pika.node.wal.WalTail;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Translates {@link Wal} calls to messages and splits large appends into fragments. */
final class RemoteWal implements Wal, WalTail {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  /** The last fragment waits while the servers checksum the whole append, at this rate or better. */
  private static final int VALIDATED_BYTES_PER_MS = 20_000;

  private final int group;
  private final Topology topology;
  private final LeaderCalls leader;
  private final LocalMembers local;
  /** The large appends whose last call had an unknown outcome. An entry goes when its writer repeats the append or is given up. */
  private final Map<Writer, Upload> interrupted = Collections.synchronizedMap(new WeakHashMap<>());

  /** A large append, of which the bytes before the offset are staged. The checksum covers all of its bytes. */
  private record Upload(long id, long checksum, int offset) {
    static Upload of(ByteBuffer records, @Nullable Upload earlier) {
      CRC32C crc = new CRC32C();
      crc.update(records.duplicate());
      return earlier != null && earlier.checksum == crc.getValue()
          ? earlier
          : new Upload(ThreadLocalRandom.current().nextLong() | 1, crc.getValue(), 0);
    }
  }

  RemoteWal(int group, Topology topology, LeaderCalls leader, LocalMembers local) {
    this.group = group;
    this.topology = topology;
    this.leader = leader;
    this.local = local;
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

  @Override
  public Extent append(Writer writer, ByteBuffer records) throws WalException {
    if (records.remaining() > Wal.FRAGMENT_BYTES) {
      return upload(writer, records.slice());
    }
    return decode(
        execute(command(writer).setAppend(UnsafeByteOperations.unsafeWrap(records)), TIMEOUT).getExtents(0));
  }

  /** A repeat continues after the last confirmed fragment. Otherwise a large value might never get through a busy group. */
  private Extent upload(Writer writer, ByteBuffer records) throws WalException {
    Upload upload = Upload.of(records, interrupted.remove(writer));
    WalFragment.Builder fragment = WalFragment.newBuilder().setUpload(upload.id)
        .setTotalBytes(records.limit())
        .setConcurrent(sharesTable(writer));
    while (true) {
      int length = Math.min(records.limit() - upload.offset, Wal.FRAGMENT_BYTES);
      fragment.setOffset(upload.offset)
          .setData(UnsafeByteOperations.unsafeWrap(records.slice(upload.offset, length)));
      WalReply reply;
      try {
        reply = leader.execute(request(command(writer).setFragment(fragment)),
            TIMEOUT.plusMillis((upload.offset + length) / VALIDATED_BYTES_PER_MS));
      } catch (WalException unknownOutcome) {
        interrupted.put(writer, upload);
        throw unknownOutcome;
      }
      Extent extent = decode(checked(reply).getExtents(0));
      if (upload.offset + length == records.limit()) {
        return extent;
      }
      upload = new Upload(upload.id, upload.checksum, upload.offset + length);
    }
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
    WalExtent extent = fetchExtent(table);
    if (extent.getAwaitsResume()) {
      throw new WalException(WalException.Kind.UNAVAILABLE, "WAL of table " + table + ": " + AWAITS_RESUME);
    }
    return decode(extent);
  }

  @Override
  public Optional<Extent> awaitingResume(int table) throws WalException {
    return Optional.of(fetchExtent(table)).filter(WalExtent::getAwaitsResume).map(RemoteWal::decode);
  }

  private WalExtent fetchExtent(int table) throws WalException {
    return execute(WalCommand.newBuilder().setTable(table).setExtent(true), TIMEOUT).getExtents(0);
  }

  @Override
  public List<Extent> backlog() throws WalException {
    WalBacklogRequest request = WalBacklogRequest.newBuilder().setGroup(group).build();
    return call((stub, reply) -> stub.backlog(request, reply), TIMEOUT).getExtentsList().stream()
        .map(RemoteWal::decode).toList();
  }

  @Override
  public ByteBuffer read(int table, long offset) throws WalException {
    ByteBuffer nearby = local.read(group, table, offset);
    if (nearby.hasRemaining()) {
      return nearby;
    }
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
    execute(WalCommand.newBuilder().setTable(table).setSeed(encodeSeed(table, offset, ends)), TIMEOUT);
  }

  @Override
  public void resume(int table, Resumption resumption) throws WalException {
    WalResume.Builder resume = WalResume.newBuilder().setRecovery(resumption.recovery())
        .setStored(encodeSeed(table, resumption.offset(), resumption.ends()))
        .setFencedEpoch(resumption.fencedEpoch());
    execute(WalCommand.newBuilder().setTable(table).setResume(resume), TIMEOUT);
  }

  private WalSeed encodeSeed(int table, long offset, List<SlotEnd> ends) {
    WalSeed.Builder seed = WalSeed.newBuilder().setOffset(offset).setTopologyVersion(versionWith(table));
    ends.forEach(
        end -> seed.addEndsBuilder().setSlot(end.slot()).setIndex(end.index()).setDigest(end.digest()));
    return seed.build();
  }

  private WalReply execute(WalCommand.Builder command, Duration timeout) throws WalException {
    return checked(leader.execute(request(command), timeout));
  }

  private WalExecuteRequest request(WalCommand.Builder command) {
    return WalExecuteRequest.newBuilder().setGroup(group).setCommand(command).build();
  }

  private WalReply call(LeaderCalls.Request request, Duration timeout) throws WalException {
    return checked(leader.call(request, timeout));
  }

  private static WalReply checked(WalReply reply) throws WalException {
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
