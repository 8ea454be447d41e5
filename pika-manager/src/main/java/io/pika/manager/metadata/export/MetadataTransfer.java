package io.pika.manager.metadata.export;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.Entry;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.Write;
import io.pika.manager.metadata.store.Layout;
import io.pika.manager.metadata.store.StateStore;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads all that managers know from a store, and writes it to an empty one. While it is written, the store has a mark by which
 * every manager refuses it; an attempt that was broken off is begun anew.
 */
public final class MetadataTransfer {
  private static final int WRITES = MetadataStore.MAX_OPERATIONS - 8;
  private static final long BYTES = MetadataStore.MAX_TRANSACTION_BYTES / 2;

  private MetadataTransfer() {}

  /** One of the stores, and what messages call it. */
  public record Place(MetadataStore store, String name) {}

  /** As it is at one revision, also while a manager works with it. Leases, and with them candidates, belong to processes. */
  public static List<Write.Put> read(Place from) throws TransferRefused {
    List<Write.Put> entries = new ArrayList<>();
    from.store().scan(Layout.EVERY_LAYOUT, entry -> {
      if (entry.lease() == 0 && !Layout.isMark(entry.key())) {
        entries.add(new Write.Put(entry.key(), entry.value()));
      }
    });
    if (entries.isEmpty()) {
      throw new TransferRefused("there is no metadata in " + from.name());
    }
    return entries;
  }

  /** Checks that a store is empty, and makes managers refuse it until it is filled. */
  public static void reserve(Place to) throws TransferRefused {
    try (Stand stand = Stand.take(to.store(), to.name())) {
      begin(to, stand);
    }
  }

  /** Writes all of it to a store that has nothing. */
  public static void fill(Place to, List<Write.Put> entries) throws TransferRefused {
    fill(to, entries, () -> {});
  }

  /** @param meanwhile called often */
  private static void fill(Place to, List<Write.Put> entries, Runnable meanwhile) throws TransferRefused {
    check(entries);
    try (Stand stand = Stand.take(to.store(), to.name())) {
      begin(to, stand);
      List<Write> batch = new ArrayList<>();
      long bytes = 0;
      for (Write.Put entry : entries) {
        long size = entry.key().size() + entry.value().size();
        if (batch.size() == WRITES || bytes + size > BYTES) {
          commit(to, stand, batch);
          meanwhile.run();
          bytes = 0;
        }
        batch.add(entry);
        bytes += size;
      }
      commit(to, stand, batch);
      commit(to, stand, new ArrayList<>(List.of(new Write.Delete(Layout.UNFINISHED))));
    }
  }

  private static void check(List<Write.Put> entries) throws TransferRefused {
    try {
      StateStore.check(entries);
    } catch (RuntimeException unknown) {
      throw new TransferRefused(
          "the metadata has an entry that this version cannot read; nothing was changed: "
              + unknown.getMessage());
    }
  }

  private static void begin(Place to, Stand stand) throws TransferRefused {
    List<Entry> there = new ArrayList<>();
    to.store().scan(Layout.EVERY_LAYOUT, entry -> {
      if (entry.lease() == 0) {
        there.add(entry);
      }
    });
    boolean brokenOff = there.stream().anyMatch(entry -> entry.key().equals(Layout.UNFINISHED));
    if (!there.isEmpty() && !brokenOff) {
      throw new TransferRefused(to.name() + " already contains metadata: import into an empty store only"
          + " (an empty directory, or another etcd-prefix)");
    }
    List<Write> batch = new ArrayList<>();
    for (Entry left : there) {
      if (!left.key().equals(Layout.UNFINISHED)) {
        batch.add(new Write.Delete(left.key()));
      }
      if (batch.size() == WRITES) {
        commit(to, stand, batch);
      }
    }
    batch.add(new Write.Put(Layout.UNFINISHED, Bytes.of("by ./pika meta")));
    commit(to, stand, batch);
  }

  private static void commit(Place to, Stand stand, List<Write> batch) throws TransferRefused {
    stand.keep();
    if (!to.store().commit(new Transaction(List.of(stand.guard()), batch)).committed()) {
      throw new TransferRefused(
          "another process is using " + to.name() + "; the next attempt replaces the partial import");
    }
    batch.clear();
  }

  /**
   * Fills the other store, and leaves a mark in this one by which every manager refuses it: two stores that both go on would be two
   * clusters that believe to be one.
   */
  public static int migrate(Place from, Place to) throws TransferRefused {
    try (Stand stand = Stand.take(from.store(), from.name())) {
      List<Write.Put> entries = read(from);
      fill(to, entries, stand::keep);
      stand.keep();
      boolean marked = from.store().commit(new Transaction(List.<Compare>of(stand.guard()),
          List.of(new Write.Put(Layout.MOVED, Bytes.of(to.name()))))).committed();
      if (!marked) {
        throw new TransferRefused(
            "the metadata is in " + to.name() + ", but a manager has started using "
                + from.name() + ": stop it, empty " + to.name() + ", and try again");
      }
      return entries.size();
    }
  }
}
