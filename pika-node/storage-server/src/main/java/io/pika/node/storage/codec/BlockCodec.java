package io.pika.node.storage.codec;

import com.github.luben.zstd.ZstdException;
import io.pika.core.encryption.DataKey;
import io.pika.core.encryption.KeyId;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.encryption.DecryptionKeys;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.zip.CRC32C;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * Version 4 of a {@link Block}, which is cheap to decode even if it is small. One thread at a time.
 *
 * <pre>
 * block:   | magic u32 | version u32 = 4 | encrypted u8 | key id 20 and nonce 12, if encrypted | segments | CRC32C u32 of all before it |
 * segment: | last 1 bit | rawLength 31 bits | length u32 | that many bytes | GCM tag 16, if encrypted |
 * </pre>
 *
 * A segment whose two lengths differ is a zstd frame. Encryption is AES-256-GCM with the {@linkplain DataKey#forObject object's key}. The
 * nonce is random, and each segment adds its number to the last four bytes. The associated data is the magic, the block's offset in its
 * object as u64, and the segment's two length fields, so nothing can be moved, reordered or cut off.
 */
@SuppressWarnings("ByteBufferBackingArray") // The buffers are its own, or have been checked by onHeap.
final class BlockCodec implements AutoCloseable {
  static final int SEGMENT_BYTES = 128 << 10;

  private static final int LAST = 1 << 31;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final int SEGMENT_HEADER_BYTES = 2 * Integer.BYTES;
  private static final int MAX_HEADER_BYTES = Block.HEADER_BYTES + 1 + KeyId.BYTES + NONCE_BYTES;

  private final Compressor compressor = new Compressor();
  private final SecureRandom random = new SecureRandom();
  private final CRC32C crc = new CRC32C();
  private final ByteBuffer nonce = ByteBuffer.allocate(NONCE_BYTES);
  private final ByteBuffer associated = ByteBuffer
      .allocate(Integer.BYTES + Long.BYTES + SEGMENT_HEADER_BYTES);
  private @Nullable Cipher cipher;
  /** The blocks of one lookup are in one object. */
  private @Nullable ObjectKey lastKey;
  private byte[] plain = new byte[0];
  private byte[] packed = new byte[0];
  private byte[] sealed = new byte[0];

  private record ObjectKey(DataKey source, String object, SecretKey secret) {}

  /** Appends a block to the content of an object. A null key leaves it unencrypted. */
  BlockRef encode(Block type, ByteBuffer raw, @Nullable DataKey key, String object, Spool out) {
    int offset = out.size();
    out.expect(Block.maxStoredBytes(raw.remaining()) + MAX_HEADER_BYTES);
    crc.reset();
    ByteBuffer header = ByteBuffer.allocate(MAX_HEADER_BYTES).putInt(type.magic())
        .putInt(Block.SEGMENTED_VERSION).put((byte) (key == null ? 0 : 1));
    if (key != null) {
      random.nextBytes(nonce.array());
      header.put(key.id().toBytes()).put(nonce.array());
    }
    write(header.flip(), out);
    associated.putInt(0, type.magic()).putLong(Integer.BYTES, offset);
    SecretKey secret = key == null ? null : secretOf(key, object);
    int at = raw.position();
    do {
      int length = Math.min(raw.limit() - at, SEGMENT_BYTES);
      encodeSegment(raw.slice(at, length), at + length == raw.limit() ? length | LAST : length, secret, out);
      at += length;
    } while (at < raw.limit());
    int checksum = (int) crc.getValue();
    out.writeInt(checksum);
    return BlockRef.newBuilder().setObject(object).setOffset(offset).setLength(out.size() - offset)
        .setChecksum(checksum).build();
  }

  private void encodeSegment(ByteBuffer raw, int rawField, @Nullable SecretKey secret, Spool out) {
    ByteBuffer content = onHeap(raw);
    reserve(raw.limit());
    int packedBytes = compressor.compress(content, packed);
    if (packedBytes < raw.limit() - raw.limit() / 8) {
      content = ByteBuffer.wrap(packed, 0, packedBytes);
    }
    write(ByteBuffer.allocate(SEGMENT_HEADER_BYTES).putInt(rawField).putInt(content.limit()).flip(), out);
    try {
      write(secret == null ? content : crypt(Cipher.ENCRYPT_MODE, secret, rawField, content.limit(), content),
          out);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("encryption failed", e);
    }
  }

  private void write(ByteBuffer bytes, Spool out) {
    out.write(bytes);
    crc.update(bytes);
  }

  /** Whether a block's raw content is at most one segment. */
  static boolean isSmall(ByteBuffer stored) {
    int at = stored.get(Block.HEADER_BYTES) == 0 ? Block.HEADER_BYTES + 1 : MAX_HEADER_BYTES;
    return at + Integer.BYTES <= stored.limit() && (stored.getInt(at) & LAST) != 0;
  }

  /** Appends the raw content of a block whose checksum and type were verified. After an error the output may have a part of it. */
  void decode(ByteBuffer stored, DecryptionKeys keys, String object, long offset, Spool out)
      throws StorageException {
    ByteBuffer in = stored.slice(0, stored.limit() - Block.TRAILER_BYTES).position(Block.HEADER_BYTES);
    try {
      SecretKey secret = switch (in.get()) {
        case 0 -> null;
        case 1 -> readKey(in, keys, object);
        default -> throw Block.damaged(object, "unknown encryption of the block at offset " + offset);
      };
      associated.putInt(0, stored.getInt(0)).putLong(Integer.BYTES, offset);
      for (int rawField = 0; (rawField & LAST) == 0;) {
        rawField = in.getInt();
        out.write(decodeSegment(in, rawField, secret));
      }
      if (in.hasRemaining()) {
        throw Block.damaged(object, "bytes follow the last segment of a block");
      }
    } catch (GeneralSecurityException e) {
      throw Block.damaged(object, "it fails authentication");
    } catch (BufferUnderflowException | ZstdException e) {
      throw Block.damaged(object, "invalid block at offset " + offset);
    }
  }

  private SecretKey readKey(ByteBuffer in, DecryptionKeys keys, String object) throws StorageException {
    KeyId id = KeyId.read(in);
    in.get(nonce.array());
    try {
      return secretOf(keys.forReading(id), object);
    } catch (StorageException e) {
      throw e.kind() == StorageException.Kind.BROKEN
          ? StorageException.broken("object " + object + " cannot be decrypted: " + e.getMessage())
          : e;
    }
  }

  private SecretKey secretOf(DataKey key, String object) {
    if (lastKey == null || !lastKey.source.equals(key) || !lastKey.object.equals(object)) {
      lastKey = new ObjectKey(key, object, key.forObject(object));
    }
    return lastKey.secret;
  }

  private ByteBuffer decodeSegment(ByteBuffer in, int rawField, @Nullable SecretKey secret)
      throws GeneralSecurityException {
    int rawBytes = rawField & ~LAST;
    int length = in.getInt();
    int storedBytes = secret == null ? length : length + TAG_BYTES;
    if (rawBytes > SEGMENT_BYTES || length < 0 || length > rawBytes || storedBytes > in.remaining()) {
      throw new BufferUnderflowException();
    }
    ByteBuffer content = onHeap(in.slice(in.position(), storedBytes));
    in.position(in.position() + storedBytes);
    reserve(rawBytes);
    if (secret != null) {
      content = crypt(Cipher.DECRYPT_MODE, secret, rawField, length, content);
    }
    if (length == rawBytes) {
      return content;
    }
    if (compressor.decompress(content, packed, rawBytes) != rawBytes) {
      throw new BufferUnderflowException();
    }
    return ByteBuffer.wrap(packed, 0, rawBytes);
  }

  /** Advances the nonce. The result is valid until the next call. */
  private ByteBuffer crypt(int mode, SecretKey secret, int rawField, int length, ByteBuffer input)
      throws GeneralSecurityException {
    if (cipher == null) {
      cipher = Cipher.getInstance("AES/GCM/NoPadding");
    }
    cipher.init(mode, secret, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce.array()));
    nonce.putInt(Long.BYTES, nonce.getInt(Long.BYTES) + 1);
    cipher.updateAAD(associated.putInt(Integer.BYTES + Long.BYTES, rawField)
        .putInt(2 * Integer.BYTES + Long.BYTES, length).array());
    return ByteBuffer.wrap(sealed, 0,
        cipher.doFinal(input.array(), input.arrayOffset(), input.limit(), sealed, 0));
  }

  /** The cipher is fastest on arrays, and zstd accepts nothing else. */
  private ByteBuffer onHeap(ByteBuffer bytes) {
    if (bytes.hasArray()) {
      return bytes;
    }
    if (plain.length < bytes.limit()) {
      plain = new byte[SEGMENT_BYTES + TAG_BYTES];
    }
    bytes.get(0, plain, 0, bytes.limit());
    return ByteBuffer.wrap(plain, 0, bytes.limit());
  }

  private void reserve(int rawBytes) {
    if (sealed.length < rawBytes + TAG_BYTES) {
      int capacity = Math.min(2 * rawBytes, SEGMENT_BYTES);
      sealed = new byte[capacity + TAG_BYTES];
      packed = new byte[Compressor.maxCompressedBytes(capacity)];
    }
  }

  @Override
  public void close() {
    compressor.close();
  }
}
