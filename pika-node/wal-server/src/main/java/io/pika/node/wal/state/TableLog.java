package io.pika.node.wal.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.pika.core.rpc.WalExtent;
import io.pika.core.rpc.WalFragment;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalReply.Status;
import io.pika.core.rpc.WalResume;
import io.pika.core.rpc.WalSeed;
import io.pika.core.rpc.WalSlotEnd;
import io.pika.core.rpc.WalSnapshot;
import io.pika.core.rpc.WalSnapshot.Claim;
import io.pika.core.rpc.WalWriter;
import io.pika.node.wal.Wal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One table's log. {@code [start, end)} is committed and retained. The fragments of one large append are staged after {@code end}, which
 * moves past them when the last has arrived. Tables with several writers use {@link ConcurrentUploads} instead.
 */
final class TableLog {
  private static final int READ_BYTES = 1000 << 10;

  private final int id;
  private final RecordStore store;
  private final Claims claims;
  private final ConcurrentUploads uploads;
  private NavigableMap<Integer, Wal.SlotEnd> ends;
  private long start;
  private long end;
  private long topologyVersion;
  /** The group's last recovery after which this log was resumed. */
  private int recovery;
  /** Id of the append that is being staged; 0 if there is none. */
  private long upload;
  private int stagedBytes;
  /** Has seen exactly the staged bytes, so that the last fragment need not read them back. Null after a restart. */
  private @Nullable AppendCheck stagedCheck;

  TableLog(WalSnapshot.Table saved, RecordStore store, BitSet streamsInUse) {
    this.store = store;
    id = saved.getId();
    claims = new Claims(saved.getClaimsList());
    uploads = new ConcurrentUploads(saved.getUploadsList(), store, streamsInUse);
    ends = decode(saved.getEndsList());
    recovery = saved.getRecovery();
    start = saved.getStart();
    end = saved.getEnd();
    topologyVersion = saved.getTopologyVersion();
    upload = saved.getUpload();
    stagedBytes = saved.getStagedBytes();
  }

  WalSnapshot.Table save() {
    return WalSnapshot.Table.newBuilder().setId(id).setStart(start).setEnd(end)
        .setTopologyVersion(topologyVersion).setRecovery(recovery)
        .addAllClaims(claims.save()).addAllEnds(encode(ends.values())).setUpload(upload)
        .setStagedBytes(stagedBytes).addAllUploads(uploads.save()).build();
  }

  /** The copy takes this log's place, which must not change any more. */
  TableLog copy(BitSet streamsInUse) {
    TableLog copy = new TableLog(save(), store, streamsInUse);
    copy.stagedCheck = stagedCheck;
    return copy;
  }

  WalReply fence(WalWriter writer, long seenInVersion) throws IOException {
    if (claims.acquire(writer)) {
      discardStaged();
      uploads.discard(other -> claims.heldBy(other) == null);
    }
    Claim.Builder claim = claims.heldBy(writer);
    if (claim == null || claim.getReleased()) {
      return fenced(writer);
    }
    topologyVersion = Math.max(topologyVersion, seenInVersion);
    return ok().toBuilder().setReleased(claim.getPredecessorsReleased())
        .addAllEnds(encode(ends.subMap(writer.getFromSlot(), true, writer.getToSlot(), true).values()))
        .build();
  }

  WalReply fenceIfReleased(WalWriter writer, long seenInVersion) throws IOException {
    return claims.wouldPreempt(writer)
        ? refusal(Status.HELD, "the previous writer has not released its slots")
        : fence(writer, seenInVersion);
  }

  WalReply release(WalWriter writer) throws IOException {
    Claim.Builder claim = claims.heldBy(writer);
    if (claim == null) {
      return fenced(writer);
    }
    claim.setReleased(true);
    discardStaged();
    uploads.discard(writer::equals);
    return ok();
  }

  WalReply append(WalWriter writer, ByteString records) throws IOException {
    Claim.Builder claim = claims.heldBy(writer);
    if (claim == null || claim.getReleased()) {
      return fenced(writer);
    }
    if (records.isEmpty()) {
      return ok();
    }
    AppendCheck check = new AppendCheck(id, writer, ends);
    check.feed(records.asReadOnlyByteBuffer());
    if (check.error() == null) {
      store.write(id, end, records.asReadOnlyByteBuffer());
    }
    return commit(claim, check, records.size());
  }

  WalReply stage(WalWriter writer, WalFragment fragment) throws IOException {
    Claim.Builder claim = claims.heldBy(writer);
    if (claim == null || claim.getReleased()) {
      return fenced(writer);
    }
    if (fragment.getUpload() == claim.getLastUpload()) {
      return ok();
    }
    return fragment.getConcurrent() ? stageAside(claim, fragment) : stageAtEnd(claim, fragment);
  }

  private WalReply stageAside(Claim.Builder claim, WalFragment fragment) throws IOException {
    WalSnapshot.Upload staged = uploads.stage(claim.getWriter(), fragment);
    if (staged == null) {
      return restartUpload();
    }
    if (staged.getStagedBytes() < fragment.getTotalBytes()) {
      return ok();
    }
    stagedBytes = staged.getStagedBytes();
    stagedCheck = null;
    for (long at = 0; at < stagedBytes; at += Wal.FRAGMENT_BYTES) {
      int length = (int) Math.min(Wal.FRAGMENT_BYTES, stagedBytes - at);
      store.write(id, end + at, ByteBuffer.wrap(store.read(staged.getStream(), at, length)));
    }
    uploads.discard(claim.getWriter()::equals);
    return commitStaged(claim, fragment.getUpload());
  }

  private WalReply stageAtEnd(Claim.Builder claim, WalFragment fragment) throws IOException {
    boolean continues = fragment.getUpload() == upload;
    if (continues && fragment.getOffset() < stagedBytes) {
      return ok();
    }
    if (fragment.getOffset() != (continues ? stagedBytes : 0)) {
      return restartUpload();
    }
    store.write(id, end + fragment.getOffset(), fragment.getData().asReadOnlyByteBuffer());
    if (!continues) {
      stagedCheck = new AppendCheck(id, claim.getWriter(), ends);
    } else if (stagedCheck != null && !stagedCheck.isOf(claim.getWriter())) {
      stagedCheck = null;
    }
    if (stagedCheck != null) {
      stagedCheck.feed(fragment.getData().asReadOnlyByteBuffer());
    }
    upload = fragment.getUpload();
    stagedBytes = fragment.getOffset() + fragment.getData().size();
    return stagedBytes < fragment.getTotalBytes() ? ok() : commitStaged(claim, upload);
  }

  private WalReply restartUpload() {
    return refusal(Status.RESTART_UPLOAD, "a large append was interrupted and must be repeated");
  }

  private WalReply commitStaged(Claim.Builder claim, long uploadId) throws IOException {
    WalReply reply = commit(claim, stagedCheck == null ? checkStaged(claim.getWriter()) : stagedCheck,
        stagedBytes);
    if (reply.getStatus() == Status.OK) {
      claim.setLastUpload(uploadId);
    }
    discardStaged();
    return reply;
  }

  private AppendCheck checkStaged(WalWriter writer) throws IOException {
    return readInto(new AppendCheck(id, writer, ends), end, end + stagedBytes);
  }

  private AppendCheck readInto(AppendCheck check, long from, long to) throws IOException {
    for (long at = from; at < to; at += Wal.FRAGMENT_BYTES) {
      check.feed(ByteBuffer.wrap(store.read(id, at, (int) Math.min(Wal.FRAGMENT_BYTES, to - at))));
    }
    return check;
  }

  /** A repeat of the writer's last append succeeds. A late duplicate of an earlier one is refused, and nobody waits for that reply. */
  private WalReply commit(Claim.Builder claim, AppendCheck check, int bytes) {
    String error = check.error();
    if (error != null) {
      return check.isWhole() && check.digest() == claim.getLastAppendDigest()
          ? ok()
          : refusal(Status.OUT_OF_ORDER, error);
    }
    ends.putAll(check.ends());
    claim.setLastAppendDigest(check.digest());
    end += bytes;
    upload = 0;
    stagedBytes = 0;
    return ok();
  }

  private void discardStaged() throws IOException {
    upload = 0;
    stagedBytes = 0;
    stagedCheck = null;
    store.retain(id, start, end);
  }

  /** Keeps the records if they continue the object store's. Otherwise the log starts again where those end. */
  WalReply resume(WalResume resume) throws IOException {
    WalSeed stored = resume.getStored();
    if (!continues(stored)) {
      start = stored.getOffset();
      end = start;
      ends = decode(stored.getEndsList());
    }
    discardStaged();
    uploads.discard(_ -> true);
    claims.fenceAll(resume.getFencedEpoch());
    topologyVersion = Math.max(topologyVersion, stored.getTopologyVersion());
    recovery = resume.getRecovery();
    return ok();
  }

  /** A longer log is no proof: it may end in entries that were never committed, and that a later leader replaced. */
  private boolean continues(WalSeed stored) throws IOException {
    if (stored.getOffset() <= start || stored.getOffset() > end) {
      return stored.getOffset() <= start;
    }
    NavigableMap<Integer, Wal.SlotEnd> reached = decode(stored.getEndsList());
    AppendCheck check = readInto(new AppendCheck(id, null, reached), stored.getOffset(), end);
    reached.putAll(check.ends());
    return check.error() == null && reached.equals(ends);
  }

  int recovery() {
    return recovery;
  }

  void drop() throws IOException {
    uploads.discard(_ -> true);
    store.retain(id, 0, 0);
  }

  WalReply trim(long offset) throws IOException {
    if (offset > end) {
      return refusal(Status.OUT_OF_ORDER, "cannot trim to offset " + offset + ", the log ends at " + end);
    }
    start = Math.max(start, offset);
    store.retain(id, start, end + stagedBytes);
    return ok();
  }

  WalReply read(long offset) throws IOException {
    if (offset < start) {
      return refusal(Status.TRIMMED, "offset " + offset + " was trimmed, the log starts at " + start);
    }
    if (offset >= end) {
      return ok();
    }
    byte[] bytes = store.read(id, offset, (int) Math.min(READ_BYTES, end - offset));
    return ok().toBuilder().setData(UnsafeByteOperations.unsafeWrap(bytes)).build();
  }

  boolean hasReached(WalSeed seed) {
    return end >= seed.getOffset() && seed.getEndsList().stream().allMatch(seeded -> {
      Wal.SlotEnd slot = ends.get(seeded.getSlot());
      return slot != null && slot.index() >= seeded.getIndex();
    });
  }

  long retainedBytes() {
    return end - start;
  }

  long topologyVersion() {
    return topologyVersion;
  }

  WalExtent extent() {
    return WalExtent.newBuilder().setTable(id).setStart(start).setEnd(end).build();
  }

  WalReply ok() {
    return WalReply.newBuilder().setStatus(Status.OK).addExtents(extent()).build();
  }

  WalReply refusal(Status status, String why) {
    return WalReply.newBuilder().setStatus(status).setMessage("WAL of table " + id + ": " + why).build();
  }

  private WalReply fenced(WalWriter writer) {
    return refusal(Status.FENCED, "the writer of epoch " + writer.getEpoch()
        + (claims.heldBy(writer) == null ? " is fenced" : " has released its slots"));
  }

  private static NavigableMap<Integer, Wal.SlotEnd> decode(List<WalSlotEnd> saved) {
    NavigableMap<Integer, Wal.SlotEnd> ends = new TreeMap<>();
    saved.forEach(
        end -> ends.put(end.getSlot(), new Wal.SlotEnd(end.getSlot(), end.getIndex(), end.getDigest())));
    return ends;
  }

  private static List<WalSlotEnd> encode(Collection<Wal.SlotEnd> ends) {
    return ends.stream().map(end -> WalSlotEnd.newBuilder().setSlot(end.slot()).setIndex(end.index())
        .setDigest(end.digest()).build()).toList();
  }
}
