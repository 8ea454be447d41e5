package io.pika.node.raft.copy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.pika.core.rpc.SlotCopyHeader;
import io.pika.core.rpc.SlotCopyPart;
import io.pika.node.copy.Chunk;
import io.pika.node.copy.Contents;
import io.pika.node.copy.CopyException;
import io.pika.node.copy.CopyTarget;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.position.History;
import io.pika.node.log.position.Position;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.store.transfer.RaftSlots;
import io.pika.node.store.transfer.SlotRebuild;
import io.pika.node.wal.disk.Directories;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Predicate;

/**
 * The file that holds a slot's copy until the store has it. The old contents are deleted only when the file is durable, and loading it is
 * repeated after a crash, so a member never loses records that it has acknowledged. raft.proto has the format. One thread.
 */
record StagedCopy(Path directory) {
  private static final int FORMAT_VERSION = 1;

  interface Parts {
    SlotCopyPart get(int number) throws IOException;
  }

  static SlotCopyHeader header(Slot slot, SlotSummary summary) {
    ByteBuffer history = ByteBuffer.allocate(summary.history().bytes());
    summary.history().write(history);
    return SlotCopyHeader.newBuilder().setFormatVersion(FORMAT_VERSION).setTable(slot.table())
        .setSlot(slot.slot()).setEpoch(summary.newest().epoch()).setIndex(summary.newest().index())
        .setDigest(summary.digest()).setKeys(summary.keys()).setHistory(ByteString.copyFrom(history.flip()))
        .build();
  }

  static SlotCopyPart part(Chunk chunk, Contents soFar) {
    return SlotCopyPart.newBuilder().setChunk(ByteString.copyFrom(chunk.bytes()))
        .setChunkChecksum(chunk.checksum()).setEntries(soFar.entries()).setBytes(soFar.bytes())
        .setChecksum(soFar.checksum()).build();
  }

  void write(SlotCopyHeader header, Parts parts) throws IOException {
    Path partial = directory.resolve("slot-copy.partial");
    try {
      try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(partial))) {
        header.writeDelimitedTo(out);
        boolean last = false;
        for (int number = 0; !last; number++) {
          SlotCopyPart part = parts.get(number);
          Chunk chunk = chunk(part);
          if (!chunk.isIntact()) {
            throw new IOException("a part of the copy was damaged in transit");
          }
          part.writeDelimitedTo(out);
          last = chunk.last();
        }
      }
      Directories.sync(partial);
      Files.move(partial, file(), StandardCopyOption.ATOMIC_MOVE);
      Directories.sync(directory);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  /** Loads and deletes the file, if there is one. */
  void load(RaftSlots slots, Predicate<Slot> isWanted) throws IOException {
    if (Files.notExists(file())) {
      return;
    }
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file()))) {
      SlotCopyHeader header = SlotCopyHeader.parseDelimitedFrom(in);
      if (header == null || header.getFormatVersion() != FORMAT_VERSION) {
        throw new IOException(file() + " is damaged, or from a newer release");
      }
      Slot slot = new Slot(header.getTable(), header.getSlot());
      SlotRebuild rebuild = isWanted.test(slot) ? slots.replace(slot, header.getIndex()) : null;
      if (rebuild != null) {
        try (CopyTarget target = new CopyTarget(rebuild)) {
          fill(target, header, in);
        }
      }
    } catch (CopyException | InvalidProtocolBufferException damaged) {
      throw new IOException(file() + " is damaged; replace this node: " + damaged.getMessage(), damaged);
    }
    Files.delete(file());
  }

  private void fill(CopyTarget target, SlotCopyHeader header, InputStream in)
      throws IOException, CopyException {
    SlotCopyPart part;
    do {
      part = SlotCopyPart.parseDelimitedFrom(in);
      if (part == null) {
        throw new IOException(file() + " is truncated; replace this node");
      }
      target.take(chunk(part));
    } while (!target.complete());
    target.finish(
        new SlotSummary(new Position(header.getEpoch(), header.getIndex()), header.getDigest(),
            History.read(header.getHistory().asReadOnlyByteBuffer()), header.getKeys()),
        new Contents(part.getEntries(), part.getBytes(), part.getChecksum()));
  }

  private static Chunk chunk(SlotCopyPart part) {
    return new Chunk(part.getChunk().toByteArray(), part.getChunkChecksum());
  }

  private Path file() {
    return directory.resolve("slot-copy");
  }
}
