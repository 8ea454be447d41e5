package io.pika.manager.control.encryption;

import io.pika.core.bytes.Bytes;
import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.KeyFormat;
import io.pika.core.meta.Entry;
import io.pika.core.meta.KeyRange;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.Write;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.manager.metadata.store.Layout;
import io.pika.manager.metadata.store.StateStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The wrapped keyrings in the metadata store, and one term's index of them. One writer, many readers. */
final class KeyringTable {
  private final StateStore store;
  private final Runnable endTerm;
  private final Map<String, Keyring> byId = new ConcurrentHashMap<>();
  private final Map<Integer, List<String>> byHolder = new ConcurrentHashMap<>();
  private boolean uncertain;

  KeyringTable(StateStore store, Runnable endTerm) {
    this.store = store;
    this.endTerm = endTerm;
  }

  static KeyRange range() {
    return KeyRange.prefix(Bytes.of(Layout.KEYRING));
  }

  static Keyring decode(Entry entry) throws KeyException {
    return KeyFormat.decode(entry.value().array(), "metadata entry " + entry.key().utf8());
  }

  void load() throws KeyException {
    List<Entry> entries = new ArrayList<>();
    store.metadata().scan(range(), entries::add);
    for (Entry entry : entries) {
      index(decode(entry));
    }
  }

  @Nullable
  Keyring get(String id) {
    return byId.get(id);
  }

  Collection<Keyring> all() {
    return byId.values();
  }

  List<Keyring> heldBy(int tenant) {
    return byHolder.getOrDefault(tenant, List.of()).stream().map(byId::get).filter(Objects::nonNull).toList();
  }

  /** One transaction. A keyring without holders is deleted. */
  void write(List<Keyring> keyrings) {
    if (keyrings.isEmpty()) {
      return;
    }
    List<Write> writes = new ArrayList<>();
    for (Keyring keyring : keyrings) {
      Bytes key = Bytes.of(Layout.KEYRING + keyring.getId());
      writes.add(keyring.getHoldersCount() == 0
          ? new Write.Delete(key)
          : new Write.Put(key, Bytes.of(KeyFormat.encode(keyring))));
    }
    if (uncertain || !commit(new Transaction(List.of(store.guard()), writes))) {
      // A write that arrives late could overwrite a newer key. It cannot once this term is over.
      uncertain = true;
      endTerm.run();
      throw new MetadataException(MetadataException.Kind.OUTCOME_UNKNOWN,
          "this manager is no longer the leader");
    }
    keyrings.forEach(this::index);
  }

  /** Returns whether it certainly committed. Runs on its own thread, because an interrupt would close the embedded store's file. */
  private boolean commit(Transaction transaction) {
    try {
      return CompletableFuture
          .supplyAsync(() -> store.metadata().commit(transaction).committed(), Thread::startVirtualThread)
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof MetadataException failure
          && failure.kind() == MetadataException.Kind.UNAVAILABLE) {
        throw failure;
      }
      return false;
    }
  }

  private void index(Keyring keyring) {
    String id = keyring.getId();
    Keyring before = keyring.getHoldersCount() == 0 ? byId.remove(id) : byId.put(id, keyring);
    for (int holder : keyring.getHoldersList()) {
      byHolder.merge(holder, List.of(id),
          (held, added) -> Stream.concat(held.stream(), added.stream()).distinct().toList());
    }
    for (int holder : before == null ? List.<Integer>of() : before.getHoldersList()) {
      if (!keyring.getHoldersList().contains(holder)) {
        byHolder.computeIfPresent(holder,
            (_, held) -> held.size() == 1 ? null : held.stream().filter(other -> !other.equals(id)).toList());
      }
    }
  }
}
