package io.pika.node;

import io.pika.node.control.TableData;
import io.pika.node.store.Store;
import io.pika.node.store.WorkingSet;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.transfer.SlotErasure;
import java.io.IOException;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The store's tables as the control plane deletes them. A compute node deletes its tables itself, when their assignments end. */
record StoreTables(Store store) implements TableData {
  private static final Logger LOG = LoggerFactory.getLogger(StoreTables.class);

  @Override
  public Set<Integer> tables() {
    return isRemote() ? Set.of() : store.tables();
  }

  private boolean isRemote() { return WorkingSet.isNeeded(store); }

  @Override
  public void drop(int table) throws IOException {
    if (isRemote()) {
      return;
    }
    try {
      store.dropTable(table);
      LOG.info("deleted the data of dropped table {}", table);
    } catch (StoreException failure) {
      throw new IOException(failure.getMessage(), failure);
    }
  }

  @Override
  public int erase(int table, int from, int to, Unneeded unneeded) throws IOException {
    try {
      return SlotErasure.erase(store, table, from, to, unneeded::isSo);
    } catch (StoreException failure) {
      throw new IOException(failure.getMessage(), failure);
    }
  }
}
