package io.pika.node.type.hash;

import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.Expiry;
import io.pika.node.type.Refusals;
import io.pika.proxy.rdb.HashDump;
import io.pika.proxy.rdb.RdbReader;
import io.pika.proxy.rdb.RdbType;
import io.pika.proxy.rdb.RdbWriter;
import java.util.Objects;

/** DUMP and RESTORE of hashes. Only a hash with field expiry needs a payload version after that of Redis 7.0. */
public final class HashDumps {
  private HashDumps() {}

  public static void write(KeySpace keys, byte[] key, RdbWriter out, long bytesMax) {
    OpenHash hash = Objects.requireNonNull(OpenHash.find(keys, key));
    if (Objects.requireNonNull(keys.find(key)).head().cleanup() instanceof Cleanup.ExpiringFields fields) {
      HashDump.writeExpiring(out, hash.size(), fields.dueMs(),
          to -> Hashes.each(keys, key, (field, value) -> to.accept(field, value, hash.expireAtMs(field))));
      return;
    }
    writeWithoutExpiry(keys, key, out, bytesMax);
  }

  public static void writeWithoutExpiry(KeySpace keys, byte[] key, RdbWriter out, long bytesMax) {
    OpenHash hash = Objects.requireNonNull(OpenHash.find(keys, key));
    HashDump.write(out, hash.size(), to -> Hashes.each(keys, key, (field, value) -> {
      to.accept(field);
      to.accept(value);
    }), bytesMax);
  }

  /** Fields that have expired are left out; if all have, the key is deleted. */
  public static void read(KeySpace keys, byte[] key, RdbType type, RdbReader in) {
    OpenHash hash = OpenHash.make(keys, key);
    long[] fields = {0};
    HashDump.read(type, in, (field, value, atMs) -> {
      // Valkey accepts later times than Redis.
      Expiry expiry = atMs == 0 ? Expiry.NEVER : Expiry.at(Math.min(atMs, OpenHash.MAX_EXPIRY_MS));
      if (atMs < 0 || !hash.put(field, value, expiry)) {
        throw Refusals.BAD_DUMP;
      }
      fields[0]++;
    });
    if (fields[0] == 0) {
      throw Refusals.BAD_DUMP;
    }
    if (hash.size() == 0) {
      keys.delete(key);
    } else {
      hash.save();
    }
  }
}
