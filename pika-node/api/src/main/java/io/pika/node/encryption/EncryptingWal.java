package io.pika.node.encryption;

import io.pika.core.encryption.DataKey;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Spool;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A compute node's WAL group: encrypts appends while encryption is on. Use one instance for each assignment. */
public final class EncryptingWal implements Wal {
  private static final int MAX_HEAP_BYTES = 4 << 20;
  private static final int WARM_UP_APPENDS = 30;

  private record Outgoing(ByteBuffer records, @Nullable Spool file) {}

  private final Wal wal;
  private final ManagerKeys keys;
  private final Path directory;
  /** Appends with an unknown outcome. The WAL recognizes a repeat only if it has the same bytes. */
  private final Map<Writer, Outgoing> unconfirmed = new ConcurrentHashMap<>();

  /** Large appends pass through a temporary file in the directory. */
  public EncryptingWal(Wal wal, ManagerKeys keys, Path directory) {
    this.wal = wal;
    this.keys = keys;
    this.directory = directory;
  }

  /** Loads and links the encryption code with a dummy key, so that a wake does not have to. */
  public static void warmUp(ManagerKeys keys) {
    if (keys.isEnabled()) {
      DataKey key = keys.warmUp();
      ByteBuffer record = ByteBuffer.allocate(256).putInt(0, 256 - Integer.BYTES);
      for (int i = 0; i < WARM_UP_APPENDS; i++) {
        encryptOnHeap(record, key);
      }
    }
  }

  @Override
  public Fenced fence(Writer writer) throws WalException {
    prefetchKey(writer.table());
    return wal.fence(writer);
  }

  @Override
  public Optional<Fenced> fenceIfReleased(Writer writer) throws WalException {
    prefetchKey(writer.table());
    return wal.fenceIfReleased(writer);
  }

  /** Only the first write waits for the key. */
  private void prefetchKey(int table) {
    if (keys.isEnabled()) {
      var _ = keys.ofTable(table);
    }
  }

  @Override
  public Extent append(Writer writer, ByteBuffer records) throws WalException {
    if (!records.hasRemaining()) {
      return wal.append(writer, records);
    }
    Outgoing sent = unconfirmed.remove(writer);
    if (sent == null) {
      sent = keys.isEnabled()
          ? encrypt(records.slice(), key(writer.table()))
          : new Outgoing(records.slice(), null);
    }
    try {
      return wal.append(writer, sent.records);
    } catch (WalException e) {
      if (e.kind() == WalException.Kind.UNAVAILABLE) {
        unconfirmed.put(writer, sent);
      }
      throw e;
    } finally {
      if (sent.file != null && !unconfirmed.containsKey(writer)) {
        sent.file.close();
      }
    }
  }

  private DataKey key(int table) throws WalException {
    try {
      return UnwrappedKeyring.await(keys.ofTable(table)).current();
    } catch (StorageException e) {
      throw new WalException(WalException.Kind.UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  private Outgoing encrypt(ByteBuffer plain, DataKey key) {
    if (plain.limit() <= MAX_HEAP_BYTES) {
      return encryptOnHeap(plain, key);
    }
    Spool file = new Spool(directory);
    try {
      EncryptedAppend.encrypt(plain, key, file::write);
      return new Outgoing(file.content(), file);
    } catch (RuntimeException e) {
      file.close();
      throw e;
    }
  }

  private static Outgoing encryptOnHeap(ByteBuffer plain, DataKey key) {
    ByteBuffer out = ByteBuffer.allocate(EncryptedAppend.encryptedSize(plain, key));
    EncryptedAppend.encrypt(plain, key, out::put);
    return new Outgoing(out.flip(), null);
  }

  @Override
  public void release(Writer writer) throws WalException {
    wal.release(writer);
  }

  @Override
  public Extent extent(int table) throws WalException {
    return wal.extent(table);
  }

  @Override
  public List<Extent> backlog() throws WalException {
    return wal.backlog();
  }

  @Override
  public ByteBuffer read(int table, long offset) throws WalException {
    return wal.read(table, offset);
  }

  @Override
  public void trim(int table, long offset) throws WalException {
    wal.trim(table, offset);
  }

  @Override
  public void seed(int table, long offset, List<SlotEnd> ends) throws WalException {
    wal.seed(table, offset, ends);
  }
}
