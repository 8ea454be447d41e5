package io.pika.node.storage.format;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.log.position.History;
import io.pika.node.log.position.Position;
import io.pika.node.log.position.SlotSummary;
import java.nio.ByteBuffer;

/** Converts slot summaries to and from their stored form. */
public final class Checkpoints {
  private Checkpoints() {}

  public static SlotCheckpoint encode(int slot, SlotSummary summary) {
    ByteBuffer history = ByteBuffer.allocate(summary.history().bytes());
    summary.history().write(history);
    return SlotCheckpoint.newBuilder().setSlot(slot).setEpoch(summary.newest().epoch())
        .setIndex(summary.newest().index())
        .setDigest(summary.digest()).setHistory(ByteString.copyFrom(history.flip())).setKeys(summary.keys())
        .build();
  }

  public static SlotSummary decode(SlotCheckpoint stored) {
    return new SlotSummary(new Position(stored.getEpoch(), stored.getIndex()), stored.getDigest(),
        History.read(stored.getHistory().asReadOnlyByteBuffer()), stored.getKeys());
  }
}
