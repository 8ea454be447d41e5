package io.pika.node.storage.cache;

import io.pika.core.encryption.DataKey;
import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.encryption.DecryptionKeys;
import io.pika.node.encryption.EncryptedBlock;
import io.pika.node.encryption.KeySource;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.WouldBlockException;
import io.pika.node.storage.codec.BlockCodecs;
import io.pika.node.storage.file.ReadMode;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Chooses the version of a new block, and decodes any version. Thread-safe. */
record BlockFormats(KeySource keys, IntSupplier featureLevel, BlockCodecs codecs, Supplier<Spool> spools) {
  /** Messages keep the earlier versions, so that any release can say what a bucket holds. */
  private static final Set<Block> SEGMENTED = Set.of(Block.DELTA, Block.INDEX, Block.KEYS, Block.VALUES,
      Block.PACK_LIST);

  boolean writesSegments() {
    return featureLevel.getAsInt() >= FeatureLevel.LARGE_TABLES;
  }

  /** Appends a block to the content of an object, encrypted with a table's key if encryption is on. */
  BlockRef encode(int table, Block type, ByteBuffer raw, String object, Spool out) throws StorageException {
    DataKey key = keys.forWriting(table).orElse(null);
    if (SEGMENTED.contains(type) && writesSegments()) {
      return codecs.encode(type, raw, key, object, out);
    }
    if (key == null) {
      return type.encode(raw, object, out);
    }
    try (Spool plain = spools.get()) {
      plain.expect(Block.maxStoredBytes(raw.remaining()));
      type.encode(raw, object, plain);
      out.expect(key.encryptedSize(plain.size()) + Block.HEADER_BYTES + Block.TRAILER_BYTES);
      return EncryptedBlock.encrypt(plain.content(), key, object, out);
    }
  }

  /** Appends the raw content of a block that {@linkplain Block#matches matches} its reference. */
  void decode(Block type, ByteBuffer stored, BlockRef block, ReadMode mode, Spool out)
      throws StorageException {
    boolean segmented = type.isSegmented(stored);
    if (segmented ? mode != ReadMode.BLOCKING && !BlockCodecs.isSmall(stored) : mode == ReadMode.IMMEDIATE) {
      throw new WouldBlockException();
    }
    DecryptionKeys usable = mode == ReadMode.BLOCKING
        ? keys
        : id -> keys.ifKnown(id).orElseThrow(WouldBlockException::new);
    if (segmented) {
      codecs.decode(stored, usable, block.getObject(), block.getOffset(), out);
    } else {
      decodeUnsegmented(type, stored, usable, block.getObject(), block.getOffset(), out);
    }
  }

  /** Verifies an object of one block that is a message, and appends its raw content. */
  void decodeMessage(Block type, ByteBuffer stored, String object, Spool out) throws StorageException {
    decodeUnsegmented(type, stored, keys, object, 0, out);
  }

  private void decodeUnsegmented(Block type, ByteBuffer stored, DecryptionKeys usable, String object,
      long offset, Spool out) throws StorageException {

    if (!type.isEncrypted(stored)) {
      type.decode(stored, object, out);
      return;
    }
    try (Spool plain = spools.get()) {
      plain.expect(stored.limit());
      EncryptedBlock.decrypt(stored, usable, object, offset, plain);
      type.decode(plain.content(), object, out);
    }
  }
}
