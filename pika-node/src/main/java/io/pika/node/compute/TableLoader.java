package io.pika.node.compute;

import io.pika.core.model.Table;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableSource;
import io.pika.node.store.Store;
import io.pika.node.store.api.SlotEntry;
import io.pika.node.store.api.SlotSummary;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.transfer.SlotLoader;
import io.pika.node.wal.Wal;
import java.util.ArrayList;
import java.util.List;

/** Loads a table from its storage server into the local store, and checks that every slot ends exactly where the WAL does. */
final class TableLoader implements TableSource.Sink {
  private final SlotLoader slots;
  private final List<Wal.SlotEnd> loaded = new ArrayList<>();

  private TableLoader(SlotLoader slots) {
    this.slots = slots;
  }

  static void load(TableSource source, Table table, Wal.Fenced fenced, Store store) throws StorageException {
    TableLoader loader = new TableLoader(new SlotLoader(store, table.id()));
    try {
      source.load(table, fenced.extent().end(), loader);
    } catch (IllegalArgumentException inconsistent) {
      throw new StorageException(StorageException.Kind.BROKEN,
          "the stored data is damaged: " + inconsistent.getMessage());
    } catch (StoreException disk) {
      throw new StorageException(StorageException.Kind.BROKEN,
          "the compute node cannot store the data: " + disk.getMessage());
    }
    if (!loader.loaded.equals(fenced.ends())) {
      throw new StorageException(StorageException.Kind.BROKEN,
          "the data from the storage server (" + records(loader.loaded)
              + " records) does not match the WAL (" + records(fenced.ends()) + " records)");
    }
  }

  private static long records(List<Wal.SlotEnd> ends) {
    return ends.stream().mapToLong(Wal.SlotEnd::index).sum();
  }

  @Override
  public void entries(int slot, List<SlotEntry> entries) {
    slots.write(slot, entries);
  }

  @Override
  public void end(int slot, SlotSummary summary) {
    slots.finish(slot, summary);
    loaded.add(new Wal.SlotEnd(slot, summary.newest().index(), summary.digest()));
  }
}
