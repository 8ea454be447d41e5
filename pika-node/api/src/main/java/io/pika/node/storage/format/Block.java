package io.pika.node.storage.format;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.storage.StorageException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * The unit of compression, checksums and versioning. Every object is one or more blocks, and each can be read with one ranged GET.
 *
 * <pre>| magic u32 | version u32 | raw deflate stream | CRC32C u32 of all before it |</pre>
 *
 * Later versions keep the header and the trailer, so that a newer format is not mistaken for damage.
 */
public enum Block {
  /** A {@code Manifest} message. */
  MANIFEST("PKMF"),
  /** Records in the node log's encoding. */
  DELTA("PKDL"),
  /** An {@code IndexPage} message. */
  INDEX("PKIX"),
  /** Entries and tombstones of one slot, in key order. */
  CHUNK("PKCH"),
  /** The keys of a part of a chunk, with its short values and the first bytes of the long ones. From version 4. */
  KEYS("PKKY"),
  /** The rest of some long values. From version 4. */
  VALUES("PKVL"),
  /** A {@code PackList} message. */
  PACK_LIST("PKPL"),
  /** Protects objects that another table uses from garbage collection. */
  REFERENCE("PKRF"),
  /** What the manager needs to recreate a table. */
  DESCRIPTOR("PKDS"),
  /** A message of backup.proto. */
  BACKUP("PKBK"),
  /** Kept in the disk cache only, such as a hot set. */
  LOCAL("PKLC");

  /** Version 2 adds layers and tombstones. The content of a version 1 block is valid in version 2. */
  private static final int VERSION = 2;
  /** An encrypted block of an earlier version. */
  public static final int ENCRYPTED_VERSION = 3;
  /** The blocks of packs and deltas from feature level 4, which the storage server's {@code BlockCodec} defines. */
  public static final int SEGMENTED_VERSION = 4;
  public static final int HEADER_BYTES = 8;
  public static final int TRAILER_BYTES = 4;
  private static final int BUFFER_BYTES = 32 << 10;
  private static final int SAMPLE_BYTES = 4 << 10;
  private static final int MAX_UNCOMPRESSED_RUN_BYTES = 0xffff;

  private final int magic;

  Block(String magic) {
    this.magic = StandardCharsets.US_ASCII.encode(magic).getInt();
  }

  public int magic() {
    return magic;
  }

  /** Whether these bytes start like a block of this type in {@link #SEGMENTED_VERSION}. */
  public boolean isSegmented(ByteBuffer stored) {
    return stored.limit() >= HEADER_BYTES + TRAILER_BYTES && stored.getInt(0) == magic
        && stored.getInt(Integer.BYTES) == SEGMENTED_VERSION;
  }

  /** Appends a block to the content of an object. */
  public BlockRef encode(ByteBuffer raw, String object, Spool out) {
    int offset = out.size();
    CRC32C crc = new CRC32C();
    Consumer<ByteBuffer> sink = bytes -> {
      out.write(bytes);
      crc.update(bytes);
    };
    sink.accept(ByteBuffer.allocate(HEADER_BYTES).putInt(magic).putInt(VERSION).flip());
    if (compressesWell(raw)) {
      compress(raw, sink);
    } else {
      store(raw, sink);
    }
    out.writeInt((int) crc.getValue());
    return BlockRef.newBuilder().setObject(object).setOffset(offset).setLength(out.size() - offset)
        .setChecksum((int) crc.getValue()).build();
  }

  private static void compress(ByteBuffer raw, Consumer<ByteBuffer> sink) {
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED, true)) {
      deflater.setInput(raw.duplicate());
      deflater.finish();
      while (!deflater.finished()) {
        deflater.deflate(buffer.clear());
        sink.accept(buffer.flip());
      }
    }
  }

  /** Writes non-compressed deflate blocks (RFC 1951, 3.2.4). zlib would allocate its window and copy every byte twice. */
  private static void store(ByteBuffer raw, Consumer<ByteBuffer> sink) {
    ByteBuffer header = ByteBuffer.allocate(1 + 2 * Short.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    int at = raw.position();
    do {
      int length = Math.min(raw.limit() - at, MAX_UNCOMPRESSED_RUN_BYTES);
      boolean last = at + length == raw.limit();
      sink.accept(header.clear().put((byte) (last ? 1 : 0)).putShort((short) length).putShort((short) ~length)
          .flip());
      sink.accept(raw.slice(at, length));
      at += length;
    } while (at < raw.limit());
  }

  /** Enough for a block that does not compress. */
  public static long maxStoredBytes(int rawBytes) {
    return (long) rawBytes + rawBytes / 1000 + 64;
  }

  /** Deflate is slowest where it gains least, so a large block is compressed only if a sample shrinks by a third. */
  private static boolean compressesWell(ByteBuffer raw) {
    if (raw.remaining() < 2 * SAMPLE_BYTES) {
      return true;
    }
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED, true)) {
      deflater.setInput(raw.slice(raw.position() + raw.remaining() / 2, SAMPLE_BYTES));
      deflater.finish();
      deflater.deflate(new byte[SAMPLE_BYTES * 2 / 3]);
      return deflater.finished();
    }
  }

  /** Whether these bytes are exactly the block that was written. */
  public static boolean matches(BlockRef expected, ByteBuffer stored) {
    return stored.limit() == expected.getLength() && isIntact(stored)
        && trailer(stored) == expected.getChecksum();
  }

  /** Whether these bytes are an intact block of this type that must be decrypted before {@link #decode}. */
  public boolean isEncrypted(ByteBuffer stored) {
    return stored.limit() >= HEADER_BYTES && stored.getInt(Integer.BYTES) == ENCRYPTED_VERSION
        && stored.getInt(0) == magic && isIntact(stored);
  }

  private static boolean isIntact(ByteBuffer stored) {
    if (stored.limit() < HEADER_BYTES + TRAILER_BYTES) {
      return false;
    }
    CRC32C crc = new CRC32C();
    crc.update(stored.slice(0, stored.limit() - TRAILER_BYTES));
    return (int) crc.getValue() == trailer(stored);
  }

  private static int trailer(ByteBuffer stored) {
    return stored.getInt(stored.limit() - TRAILER_BYTES);
  }

  /** Verifies a block and appends its raw content. */
  public void decode(ByteBuffer stored, String object, Spool out) throws StorageException {
    if (!isIntact(stored) || stored.getInt(0) != magic) {
      throw damaged(object, "wrong checksum or block type");
    }
    int version = stored.getInt(Integer.BYTES);
    if (version < 1 || version > VERSION) {
      throw StorageException.broken(
          "object " + object + " has format version " + version
              + ", but this server reads only up to version "
              + SEGMENTED_VERSION + "; upgrade the storage server");
    }
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    try (Inflater inflater = new Inflater(true)) {
      inflater.setInput(stored.duplicate().position(HEADER_BYTES));
      while (!inflater.finished()) {
        if (inflater.inflate(buffer.clear()) == 0 && !inflater.finished()) {
          throw damaged(object, "truncated compressed data");
        }
        out.write(buffer.flip());
      }
    } catch (DataFormatException e) {
      throw damaged(object, "invalid compressed data");
    }
  }

  /** Parses the raw content of a block that holds a message. */
  public <T> T parse(ByteString raw, String object, Parser<T> parser) throws StorageException {
    try {
      return parser.parseFrom(raw);
    } catch (InvalidProtocolBufferException e) {
      throw damaged(object, "invalid " + name().toLowerCase(Locale.ROOT).replace('_', ' '));
    }
  }

  public static StorageException damaged(String object, String reason) {
    return StorageException.broken("object " + object + " is damaged: " + reason);
  }
}
