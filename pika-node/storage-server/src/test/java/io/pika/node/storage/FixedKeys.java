package io.pika.node.storage;

import io.pika.core.encryption.DataKey;
import io.pika.core.encryption.KeyId;
import io.pika.node.encryption.KeySource;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** One key for all tables. A format fixture is encrypted with it, so it must never change. */
final class FixedKeys implements KeySource {
  /** Calls that may wait for the manager. */
  final AtomicLong blockingCalls = new AtomicLong();
  /** Whether a read that does not wait gets the key. */
  boolean known = true;
  private final DataKey key = new DataKey(new KeyId(new UUID(1, 2), 1),
      ModelTable.noise(1, DataKey.SECRET_BYTES));

  @Override
  public Optional<DataKey> forWriting(int table) {
    blockingCalls.incrementAndGet();
    return Optional.of(key);
  }

  @Override
  public DataKey forReading(KeyId id) throws StorageException {
    blockingCalls.incrementAndGet();
    return id.equals(key.id()) ? key : NONE.forReading(id);
  }

  @Override
  public Optional<DataKey> ifKnown(KeyId id) {
    return known && id.equals(key.id()) ? Optional.of(key) : Optional.empty();
  }

  @Override
  public void adopt(int table, String keyring) {
    throw new AssertionError("there is no other keyring");
  }
}
