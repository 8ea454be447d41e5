package io.pika.node.wal.state;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalEntry;
import io.pika.core.rpc.WalSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The WAL's persisted formats. Ratis checksums the entries.
 *
 * <pre>
 * raft entry:     | version 1 | WalEntry |
 * snapshot, base: | "PWAL" | version 1 | CRC32C of the rest 4 | WalSnapshot |
 * </pre>
 *
 * Each is written in the lowest version that has its content. Version 2 needs feature level 3.
 */
public final class WalFormat {
  private static final byte FIRST_VERSION = 1;
  private static final byte VERSION = 2;
  private static final int MAGIC = 0x5057414C;
  private static final int SNAPSHOT_HEADER_BYTES = 9;

  /** The data is intact, but was written by a later release. */
  public static final class NewerFormatException extends IOException {
    private static final long serialVersionUID = 1L;

    NewerFormatException(String what, int version) {
      super(
          "a WAL " + what + " has format version " + version + ", but this release reads only up to version "
              + VERSION + "; upgrade this node");
    }
  }

  private WalFormat() {}

  public static byte[] encodeEntry(WalEntry entry) throws IOException {
    byte[] bytes = new byte[1 + entry.getSerializedSize()];
    bytes[0] = FIRST_VERSION;
    for (WalCommand command : entry.getCommandsList()) {
      if (command.hasDropUnused() || command.hasResume()) {
        bytes[0] = VERSION;
      }
    }
    entry.writeTo(CodedOutputStream.newInstance(bytes, 1, bytes.length - 1));
    return bytes;
  }

  /** The commands share the array. */
  public static WalEntry decodeEntry(byte[] bytes) throws IOException {
    checkVersion("entry", bytes[0]);
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes, 1, bytes.length - 1).newCodedInput();
    in.enableAliasing(true);
    return WalEntry.parseFrom(in);
  }

  public static byte[] encodeSnapshot(WalSnapshot snapshot) {
    byte[] body = snapshot.toByteArray();
    return ByteBuffer.allocate(SNAPSHOT_HEADER_BYTES + body.length).putInt(MAGIC)
        .put(snapshot.hasBaseIndex() ? VERSION : FIRST_VERSION)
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
