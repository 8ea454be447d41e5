package io.pika.node.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The data of a raft log entry: node log records of any of the group's slots. A large batch is cut into several entries, and counts only with
 * its last one.
 *
 * <pre>| version u8 | flags u8 | term u64 | topologyVersion u64 | fenceVersion u64 | records |</pre>
 *
 * @param term in which the records were made; if the log has the entry in another one, they were rolled back and it is void
 * @param topologyVersion the leader's; a member that has it knows all the slots
 * @param fenceVersion the slots that were closed at this topology version take no more commands in this group; 0: none
 */
record RaftEntry(int flags, long term, long topologyVersion, long fenceVersion, ByteBuffer records) {
  static final int FIRST = 1;
  static final int LAST = 2;
  /** The leader has given up its lease. */
  static final int RELEASE = 4;
  /** Below Ratis's limit for an entry. */
  static final int FRAGMENT_BYTES = 900 << 10;
  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = 2 + 3 * Long.BYTES;

  /** Void in every term. */
  static byte[] filler() {
    return new RaftEntry(0, 0, 0, 0, ByteBuffer.allocate(0)).encode();
  }

  static RaftEntry decode(ByteBuffer in) throws IOException {
    byte version = in.get();
    if (version != VERSION) {
      throw new IOException("a raft entry has format version " + version + "; upgrade this node");
    }
    return new RaftEntry(in.get(), in.getLong(), in.getLong(), in.getLong(), in.slice());
  }

  byte[] encode() {
    return ByteBuffer.allocate(HEADER_BYTES + records.remaining()).put(VERSION).put((byte) flags)
        .putLong(term).putLong(topologyVersion).putLong(fenceVersion).put(records.duplicate()).array();
  }

  boolean has(int flag) {
    return (flags & flag) != 0;
  }

  /** Cuts a batch into at least one entry. */
  List<RaftEntry> fragments() {
    int count = Math.max(1, Math.ceilDiv(records.remaining(), FRAGMENT_BYTES));
    return IntStream.range(0, count).mapToObj(i -> {
      int from = records.position() + i * FRAGMENT_BYTES;
      return new RaftEntry(flags | (i == 0 ? FIRST : 0) | (i == count - 1 ? LAST : 0), term, topologyVersion,
          fenceVersion, records.slice(from, Math.min(FRAGMENT_BYTES, records.limit() - from)));
    }).toList();
  }

  /** Joins the entries of a log into batches. One thread. */
  static final class Assembler {
    private final List<ByteBuffer> fragments = new ArrayList<>();

    boolean isBetweenBatches() { return fragments.isEmpty(); }

    /** Returns the batch that this entry completes, if any. A deposed leader's unfinished batch is dropped. */
    @Nullable
    RaftEntry add(long logTerm, ByteBuffer data) throws IOException {
      RaftEntry entry = decode(data);
      if (entry.term != logTerm) {
        return null;
      }
      if (entry.has(FIRST)) {
        fragments.clear();
      } else if (fragments.isEmpty()) {
        throw new IOException("the raft log lacks the start of a batch");
      }
      fragments.add(entry.records);
      if (!entry.has(LAST)) {
        return null;
      }
      ByteBuffer records = ByteBuffer.allocate(fragments.stream().mapToInt(ByteBuffer::remaining).sum());
      fragments.forEach(records::put);
      fragments.clear();
      return new RaftEntry(entry.flags, entry.term, entry.topologyVersion, entry.fenceVersion,
          records.flip());
    }
  }
}
