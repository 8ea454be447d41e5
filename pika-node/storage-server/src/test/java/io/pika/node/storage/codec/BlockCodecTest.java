package io.pika.node.storage.codec;

import static io.pika.node.storage.codec.BlockCodec.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import com.google.crypto.tink.subtle.Hkdf;
import io.pika.core.encryption.DataKey;
import io.pika.core.encryption.KeyId;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.encryption.KeySource;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Decoding does not check the CRC, so the errors here come from authentication and from the structure of a block. */
class BlockCodecTest {
  private static final String OBJECT = "t1/1.pack";
  private static final int OFFSET = 1000;
  private static final int ENCRYPTED_HEADER_BYTES = Block.HEADER_BYTES + 1 + KeyId.BYTES + 12;
  private static final int ENCRYPTED_SEGMENT_BYTES = 8 + SEGMENT_BYTES + 16;

  @TempDir Path directory;
  private final Random random = new Random(1);
  private final byte[] secret = noise(DataKey.SECRET_BYTES);
  private final DataKey key = new DataKey(new KeyId(new UUID(1, 2), 3), secret);
  private final BlockCodecs codecs = new BlockCodecs();

  /** One codec encodes all lengths, so its buffers grow and are reused. */
  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void contentOfAnyLengthSurvives(boolean encrypted, boolean mapped) throws Exception {
    for (int length : List.of(0, 1, 100, 4096, SEGMENT_BYTES - 1, SEGMENT_BYTES, SEGMENT_BYTES + 1,
        2 * SEGMENT_BYTES, 3 * SEGMENT_BYTES + 17, 5, 0)) {
      for (byte[] raw : List.of(noise(length), text(length),
          Bytes.concat(text(length / 2), noise(length - length / 2)))) {
        try (Spool input = new Spool(directory); Spool stored = new Spool(directory)) {
          byte[] block = encode(mapped ? map(raw, input) : withinAnArray(raw), encrypted ? key : null);
          byte[] decoded = decode(mapped ? map(block, stored) : withinAnArray(block), OBJECT, OFFSET);
          assertThat(Arrays.mismatch(decoded, raw)).as("first difference in %d bytes", length).isEqualTo(-1);
          assertThat(BlockCodecs.isSmall(ByteBuffer.wrap(block))).isEqualTo(length <= SEGMENT_BYTES);
        }
      }
    }
  }

  @Test
  void onlyCompressibleContentIsCompressed() throws Exception {
    assertThat(encode(ByteBuffer.wrap(text(8000)), key)).hasSizeLessThan(400);
    assertThat(encode(ByteBuffer.wrap(noise(SEGMENT_BYTES)), key))
        .hasSize(ENCRYPTED_HEADER_BYTES + ENCRYPTED_SEGMENT_BYTES + Block.TRAILER_BYTES);
  }

  @Test
  void equalContentNeverHasEqualCiphertext() throws Exception {
    byte[] segment = noise(SEGMENT_BYTES);
    byte[] raw = Bytes.concat(segment, segment);
    byte[] start = Arrays.copyOf(segment, 32);
    byte[] block = encode(ByteBuffer.wrap(raw), key);
    byte[] encryptedStart = Arrays.copyOfRange(segment(block, 0), 8, 40);

    assertThat(Bytes.indexOf(encode(ByteBuffer.wrap(raw), null), start)).isPositive();
    assertThat(Bytes.indexOf(block, start)).isEqualTo(-1);
    assertThat(Bytes.indexOf(segment(block, 1), encryptedStart)).isEqualTo(-1);
    assertThat(Bytes.indexOf(encode(ByteBuffer.wrap(raw), key), encryptedStart)).isEqualTo(-1);
  }

  @Test
  void aBlockCannotChangeItsOffsetObjectOrType() throws Exception {
    byte[] raw = noise(100);
    byte[] block = encode(ByteBuffer.wrap(raw), key);

    assertThatThrownBy(() -> decode(ByteBuffer.wrap(block), OBJECT, OFFSET + 1))
        .hasMessage("object t1/1.pack is damaged: it fails authentication");
    assertThatThrownBy(() -> decode(ByteBuffer.wrap(block), "t1/2.pack", OFFSET))
        .hasMessage("object t1/2.pack is damaged: it fails authentication");
    assertDamaged(ByteBuffer.allocate(block.length).put(block).putInt(0, Block.KEYS.magic()).array());
    assertThat(decode(ByteBuffer.wrap(block), OBJECT, OFFSET)).as("with the codec that has failed")
        .isEqualTo(raw);
  }

  @Test
  void segmentsCannotBeSwappedDroppedRepeatedOrReplaced() throws Exception {
    ByteBuffer raw = ByteBuffer.wrap(noise(3 * SEGMENT_BYTES));
    byte[] block = encode(raw, key);
    byte[] header = Arrays.copyOf(block, ENCRYPTED_HEADER_BYTES);
    byte[] first = segment(block, 0);
    byte[] second = segment(block, 1);
    byte[] last = segment(block, 2);
    byte[] trailer = new byte[Block.TRAILER_BYTES];
    byte[] secondAsLast = second.clone();
    secondAsLast[0] |= (byte) 0x80;
    assertThat(Arrays.mismatch(
        decode(ByteBuffer.wrap(Bytes.concat(header, first, second, last, trailer)), OBJECT, OFFSET),
        raw.array())).isEqualTo(-1);

    assertDamaged(Bytes.concat(header, second, first, last, trailer));
    assertDamaged(Bytes.concat(header, second, last, trailer));
    assertDamaged(Bytes.concat(header, first, last, trailer));
    assertDamaged(Bytes.concat(header, first, second, trailer));
    assertDamaged(Bytes.concat(header, first, secondAsLast, trailer));
    assertDamaged(Bytes.concat(header, trailer));
    assertDamaged(Bytes.concat(header, first, first, last, trailer));
    assertDamaged(Bytes.concat(header, first, second, last, last, trailer));
    assertDamaged(Bytes.concat(header, first, segment(encode(raw, key), 1), last, trailer));
  }

  @Test
  void anInvalidZstdFrameIsDamage() throws Exception {
    byte[] block = encode(ByteBuffer.wrap(text(8000)), null);
    int segmentAt = Block.HEADER_BYTES + 1;
    for (int rawBytes : List.of(7999, 8001, SEGMENT_BYTES + 1)) {
      assertDamaged(
          ByteBuffer.allocate(block.length).put(block).putInt(segmentAt, 1 << 31 | rawBytes).array());
    }
    block[segmentAt + 8] ^= 1;
    assertDamaged(block);
  }

  @Test
  void aMissingKeyIsAnErrorThatNamesTheObject() throws Exception {
    ByteBuffer block = ByteBuffer.wrap(encode(ByteBuffer.wrap(noise(100)), key));
    try (Spool out = new Spool(directory)) {
      assertThatThrownBy(() -> codecs.decode(block, KeySource.NONE, OBJECT, OFFSET, out))
          .hasMessageContainingAll(OBJECT, key.id().toString());
    }
  }

  @Test
  void theKeyOfAnObjectIsHkdfSha256OfItsName() throws Exception {
    byte[] salt = "pika object key".getBytes(StandardCharsets.US_ASCII);
    for (String object : List.of(OBJECT, "", "tábla/" + "x".repeat(200), OBJECT)) {
      assertThat(key.forObject(object).getEncoded()).isEqualTo(
          Hkdf.computeHkdf("HmacSha256", secret, salt, object.getBytes(StandardCharsets.UTF_8), 32));
    }
  }

  private byte[] noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private static byte[] text(int length) {
    return Arrays.copyOf("{\"name\":\"pika\"},".repeat(length / 16 + 1).getBytes(StandardCharsets.US_ASCII),
        length);
  }

  private static ByteBuffer withinAnArray(byte[] bytes) {
    return ByteBuffer.wrap(Bytes.concat(new byte[3], bytes, new byte[3])).slice(3, bytes.length);
  }

  private static ByteBuffer map(byte[] bytes, Spool spool) {
    spool.write(ByteBuffer.wrap(bytes));
    spool.spill();
    return spool.content();
  }

  /** Of an encrypted block of random content. */
  private static byte[] segment(byte[] block, int number) {
    int from = ENCRYPTED_HEADER_BYTES + number * ENCRYPTED_SEGMENT_BYTES;
    return Arrays.copyOfRange(block, from, from + ENCRYPTED_SEGMENT_BYTES);
  }

  private byte[] encode(ByteBuffer raw, @Nullable DataKey with) throws StorageException {
    try (Spool object = new Spool(directory)) {
      object.write(ByteBuffer.allocate(OFFSET));
      BlockRef written = codecs.encode(Block.VALUES, raw, with, OBJECT, object);
      byte[] block = new byte[object.size() - OFFSET];
      object.content().get(OFFSET, block);
      assertThat(written.getOffset()).isEqualTo(OFFSET);
      assertThat(Block.matches(written, ByteBuffer.wrap(block))).isTrue();
      assertThat(Block.VALUES.isSegmented(ByteBuffer.wrap(block))).isTrue();
      return block;
    }
  }

  private byte[] decode(ByteBuffer block, String object, long offset) throws StorageException {
    try (Spool out = new Spool(directory)) {
      codecs.decode(block, id -> id.equals(key.id()) ? key : KeySource.NONE.forReading(id), object, offset,
          out);
      byte[] raw = new byte[out.size()];
      out.content().get(raw);
      return raw;
    }
  }

  private void assertDamaged(byte[] block) {
    assertThatThrownBy(() -> decode(ByteBuffer.wrap(block), OBJECT, OFFSET))
        .isInstanceOf(StorageException.class)
        .hasMessageStartingWith("object " + OBJECT + " is damaged");
  }
}
