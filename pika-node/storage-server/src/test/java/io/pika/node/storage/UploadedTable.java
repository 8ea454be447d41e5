package io.pika.node.storage;

import io.pika.core.bytes.Bytes;
import io.pika.core.encryption.DataKey;
import io.pika.core.encryption.KeyId;
import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.encryption.KeySource;
import io.pika.node.log.LogRecord;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.table.FoldPolicy;
import io.pika.node.storage.table.LayerWork;
import io.pika.node.storage.tree.Partitioning;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;

/** A serverless table in an object store in memory, for the tests of other modules. */
public final class UploadedTable {
  /** Sees each request before it takes effect, and may fail it. */
  public interface Hook {
    void on(String method, String key) throws ObjectStoreException, StorageException;
  }

  private final FakeObjectStore store = new FakeObjectStore();
  private final ModelTable model = new ModelTable(1, new FakeWal());
  private final ManualServer server;
  private final FixedKeys fixed = new FixedKeys();
  private boolean encrypts;
  private final KeySource keys = new KeySource() {
    @Override
    public Optional<DataKey> forWriting(int table) {
      return encrypts ? fixed.forWriting(table) : Optional.empty();
    }

    @Override
    public DataKey forReading(KeyId id) throws StorageException {
      return fixed.forReading(id);
    }

    @Override
    public Optional<DataKey> ifKnown(KeyId id) {
      return fixed.ifKnown(id);
    }

    @Override
    public void adopt(int table, String keyring) {
      fixed.adopt(table, keyring);
    }
  };

  public UploadedTable(Path directory) {
    server = new ManualServer(directory, store, model, 1, keys);
  }

  /** Makes merges take many steps. Must precede the first upload. */
  public void partition() {
    server.with(new LayerWork(new Partitioning(30_000, 3, 10_000, 3)));
  }

  /** Turns encryption on for later writes. */
  public void encrypt() {
    encrypts = true;
  }

  public KeySource keys() {
    return keys;
  }

  public ObjectStore store() {
    return store;
  }

  /** The store's content, which may be changed. */
  public NavigableMap<String, byte[]> objects() {
    return store.objects;
  }

  public void beforeEachRequest(Hook hook) {
    store.before = (method, key) -> {
      try {
        hook.on(method, key);
      } catch (StorageException e) {
        throw new AssertionError(e);
      }
    };
  }

  /** The table with id 1 is this one. */
  public static Table record(int id) {
    return new ModelTable(id, new FakeWal()).table(TableState.READY, Serverless.Phase.ACTIVE, 1, 1);
  }

  /** The value does not compress. */
  public void put(int slot, String key, int valueBytes) {
    model.write(slot,
        new LogRecord.Put(ModelTable.bytes(key), ModelTable.noise(model.extent().end(), valueBytes)));
  }

  public void delete(int slot, String key) {
    model.write(slot, new LogRecord.Delete(ModelTable.bytes(key)));
  }

  /** Uploads the writes as deltas, and returns the head. */
  public Manifest upload() throws StorageException {
    server.uploader.upload();
    return server.table.fetchManifest();
  }

  /** Also folds, merges and collects garbage. */
  public void settle() throws StorageException {
    server.settle();
  }

  /** Does one step of {@link #settle} after an upload, and returns whether more is due. */
  public boolean step() throws StorageException {
    server.table.markSuspended(model.epoch);
    server.uploader.maintain(FoldPolicy.SUSPENDED, server.windowStartMs);
    server.runFold();
    server.runMerge();
    server.runCollection();
    return server.uploader.isFolding()
        || server.uploader.needsMaintenance(FoldPolicy.SUSPENDED, server.windowStartMs);
  }

  public void drop() throws StorageException {
    server.drop();
  }

  /** The entries by slot and key. */
  public Map<Integer, NavigableMap<Bytes, Bytes>> contents() {
    return model.copyOfSlots();
  }
}
