package io.pika.node.wal;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalWriter;
import io.pika.node.log.RecordHeader;
import io.pika.node.log.position.Digest;
import java.nio.ByteBuffer;
import java.util.Random;

/** Records in the node log's encoding. */
public final class TestRecords {
  private TestRecords() {}

  /** The effects are noise that depends on the arguments: the WAL does not interpret them. */
  public static ByteString record(Wal.Writer writer, int slot, long index, int effectBytes) {
    byte[] effects = new byte[effectBytes];
    new Random(index * 31 + slot).nextBytes(effects);
    ByteBuffer record = ByteBuffer.allocate(42 + effectBytes);
    record.putInt(record.capacity() - 4).putInt(writer.table()).putShort((short) slot).putLong(writer.epoch())
        .putLong(index).putLong(0).putLong(0).put(effects);
    return ByteString.copyFrom(record.flip());
  }

  public static Wal.SlotEnd after(Wal.SlotEnd end, ByteString record) {
    ByteBuffer bytes = record.asReadOnlyByteBuffer();
    return new Wal.SlotEnd(end.slot(), end.index() + 1,
        Digest.after(end.digest(), RecordHeader.peek(bytes).checksum(bytes)));
  }

  public static WalCommand.Builder command(Wal.Writer writer) {
    return WalCommand.newBuilder().setTable(writer.table()).setWriter(WalWriter.newBuilder()
        .setFromSlot(writer.fromSlot()).setToSlot(writer.toSlot()).setEpoch(writer.epoch())
        .setId(writer.id()));
  }
}
