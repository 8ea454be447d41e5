package io.pika.node.wal.state;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalEntry;
import io.pika.core.rpc.WalSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The WAL's persisted formats. Ratis checksums the entries.
 *
 * <pre>
 * raft entry: | version 1 | WalEntry |
 * snapshot:   | "PWAL" | version 1 | CRC32C of the rest 4 | WalSnapshot |
 * </pre>
 */
public final class WalFormat {
  private static final byte VERSION = 1;
  private static final int MAGIC = 0x5057414C;
  private static final int SNAPSHOT_HEADER_BYTES = 9;

  /** The data is intact, but was written by a later release. */
  public static final class NewerFormatException extends IOException {
    private static final long serialVersionUID = 1L;

    NewerFormatException(String what, int version) {
      super("a WAL " + what + " has format version " + version + ", but this release reads only version "
          + VERSION + "; upgrade this node");
    }
  }

  private WalFormat() {}

  public static byte[] encodeEntry(List<WalCommand> commands) throws IOException {
    WalEntry entry = WalEntry.newBuilder().addAllCommands(commands).build();
    byte[] bytes = new byte[1 + entry.getSerializedSize()];
    bytes[0] = VERSION;
    entry.writeTo(CodedOutputStream.newInstance(bytes, 1, bytes.length - 1));
    return bytes;
  }

  /** The commands share the array. */
  public static List<WalCommand> decodeEntry(byte[] bytes) throws IOException {
    checkVersion("entry", bytes[0]);
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes, 1, bytes.length - 1).newCodedInput();
    in.enableAliasing(true);
    return WalEntry.parseFrom(in).getCommandsList();
  }

  public static byte[] encodeSnapshot(WalSnapshot snapshot) {
    byte[] body = snapshot.toByteArray();
    return ByteBuffer.allocate(SNAPSHOT_HEADER_BYTES + body.length).putInt(MAGIC).put(VERSION)
        .putInt(checksum(ByteBuffer.wrap(body))).put(body).array();
  }

  public static WalSnapshot decodeSnapshot(byte[] bytes) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (bytes.length < SNAPSHOT_HEADER_BYTES || in.getInt() != MAGIC) {
      throw new IOException("a WAL snapshot is damaged: it has no header");
    }
    checkVersion("snapshot", in.get());
    if (in.getInt() != checksum(in.slice())) {
      throw new IOException("a WAL snapshot is damaged: wrong checksum");
    }
    return WalSnapshot.parseFrom(in);
  }

  private static void checkVersion(String what, byte version) throws NewerFormatException {
    if (Byte.toUnsignedInt(version) > VERSION) {
      throw new NewerFormatException(what, Byte.toUnsignedInt(version));
    }
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
