package io.pika.node.storage;

import static io.pika.node.storage.ModelImage.key;
import static io.pika.node.storage.ModelTable.noise;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.file.OpenFiles;
import io.pika.node.storage.file.ReadMode;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.image.ImageReader;
import io.pika.node.storage.image.Images;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A damaged block of version 4 is an error that names its object. */
class BlockDamageTest {
  @TempDir Path directory;
  private ModelImage model;

  @BeforeEach
  void createModel() {
    model = new ModelImage(directory, new FixedKeys());
  }

  @ParameterizedTest
  @CsvSource({"KEYS,false", "KEYS,true", "VALUES,false", "VALUES,true"})
  void damageRevealsNeitherAnOlderValueNorAnAbsentKey(Block type, boolean inPlace) throws Exception {
    for (int layer = 0; layer < 2; layer++) {
      for (int row = 0; row < 100; row++) {
        model.put(0, key(row), noise(100L * layer + row, 1000));
      }
      model.fold();
    }
    byte[] pack = requireNonNull(model.store.objects.get("2.pack"));
    StoredBlock.in(pack, type).getFirst().damage(pack);

    try (OpenFiles files = OpenFiles.in(directory.resolve("store"))) {
      BlockStore blocks = inPlace
          ? model.blocksInPlace(files, new DiskCache(directory.resolve("cache"), 0))
          : model.coldBlocks(1 << 20, 1 << 20);
      ImageReader reader = new ImageReader(blocks, model.image);
      reader.warm();
      for (ReadMode mode : List.of(ReadMode.BATCHED, ReadMode.IMMEDIATE, ReadMode.BATCHED)) {
        assertThatThrownBy(() -> new ImageReader(blocks.reading(mode), model.image).get(0, key(1)))
            .isInstanceOf(WouldBlockException.class);
        assertThatThrownBy(() -> reader.get(0, key(1))).hasMessageContaining("2.pack is damaged");
        model.assertGet(reader, 0, key(50));
      }
      assertThatThrownBy(() -> model.assertScans(reader, 0, key(0), null))
          .hasMessageContaining("2.pack is damaged");
      assertThatThrownBy(() -> Images.verify(blocks, model.image, _ -> {}))
          .hasMessageContaining("2.pack is damaged");
    }
  }

  /** The content is stored if all of it is random, and else compressed. */
  @ParameterizedTest
  @ValueSource(ints = {20, 200})
  void aChangeToAnyByteOfAnEncryptedBlockIsDetectedDespiteAValidChecksum(int randomBytes) throws Exception {
    ByteBuffer raw = ByteBuffer.wrap(Arrays.copyOf(noise(1, randomBytes), 200));
    byte[] original;
    try (Spool stored = model.blocks.newSpool()) {
      original = new byte[model.blocks.encode(Block.VALUES, raw, "1.pack", stored).getLength()];
      stored.content().get(original);
    }
    assertThat(readWithValidChecksum(original)).isEqualTo(raw);

    for (int at = 0; at < original.length - Block.TRAILER_BYTES; at++) {
      byte[] lowBit = original.clone();
      byte[] highBit = original.clone();
      lowBit[at] ^= 1;
      highBit[at] ^= (byte) 0x80;
      for (byte[] forged : List.of(lowBit, highBit, Arrays.copyOf(original, at + Block.TRAILER_BYTES))) {
        assertThatThrownBy(() -> readWithValidChecksum(forged), "byte %d", at)
            .isInstanceOf(StorageException.class)
            .hasMessageStartingWith("object 1.pack");
      }
    }
  }

  private ByteBuffer readWithValidChecksum(byte[] block) throws StorageException {
    int trailerAt = block.length - Block.TRAILER_BYTES;
    CRC32C crc = new CRC32C();
    crc.update(block, 0, trailerAt);
    model.store.objects.put("1.pack",
        ByteBuffer.allocate(block.length).put(block).putInt(trailerAt, (int) crc.getValue()).array());
    try (Spool raw = model.blocks.newSpool()) {
      model.blocks.read(Block.VALUES, BlockRef.newBuilder().setObject("1.pack").setLength(block.length)
          .setChecksum((int) crc.getValue()).build(), raw);
      return ByteBuffer.allocate(raw.size()).put(raw.content()).flip();
    }
  }
}
