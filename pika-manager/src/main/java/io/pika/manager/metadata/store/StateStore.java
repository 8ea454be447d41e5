package io.pika.manager.metadata.store;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.Entry;
import io.pika.core.meta.KeyRange;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.TransactionResult;
import io.pika.core.meta.Write;
import io.pika.core.model.FeatureLevel;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.table.AttachmentKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The state of one term of leadership in the metadata store: read once, then only written. Every write is one
 * transaction that fails when somebody else leads, or has written since.
 */
public final class StateStore {
  /** Records of one transaction; what is left of the store's bound is for the compares. */
  public static final int MAX_CHANGES = MetadataStore.MAX_OPERATIONS - 8;

  private final MetadataStore store;
  private final Compare leads;
  private long countersRevision;

  /** Somebody else leads, or has changed the state: what this term knows is worth nothing any more. */
  public static final class Deposed extends Exception {
    private static final long serialVersionUID = 1L;

    Deposed() {
      super("another manager leads or has written to the store; reloading the state");
    }
  }

  /** The directory has a layout that this version does not know. */
  public static final class UnknownLayout extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnknownLayout(String key) {
      super("the metadata store has the key " + key
          + ", which only a newer version of the manager can have written; start that version");
    }

    UnknownLayout(int featureLevel) {
      super("the cluster is at feature level " + featureLevel + ", and this manager supports levels up to "
          + FeatureLevel.MAX + "; start a newer version");
    }

    UnknownLayout(Bytes mark, Bytes said) {
      super(mark.equals(Layout.MOVED)
          ? "this metadata was moved to " + said.utf8()
              + " by ./pika meta migrate: start managers with that store"
          : "the metadata in this store is incomplete: ./pika meta import, migrate or restore did not finish; "
              + "run it again");
    }
  }

  /** @param leads the guard of the leadership under which this term writes */
  public StateStore(MetadataStore store, Compare leads) {
    this.store = store;
    this.leads = leads;
  }

  /** For records outside the state. Their transactions must include {@link #guard}. */
  public MetadataStore metadata() {
    return store;
  }

  public Compare guard() {
    return leads;
  }

  /** Builds the state from everything that is in the store, with the memory budget of this process. */
  public ClusterState load() {
    return load(Runtime.getRuntime().maxMemory());
  }

  /** The heap limits only later growth: a store that is over its budget loads whole. */
  public ClusterState load(long heapBytes) {
    ClusterState state = new ClusterState(heapBytes);
    countersRevision = 0;
    store.scan(Layout.EVERY_LAYOUT, entry -> {
      if (entry.key().equals(Layout.COUNTERS)) {
        countersRevision = entry.modRevision();
      }
      evolve(entry.key(), entry.value(), state::evolve);
    });
    return state;
  }

  /** See {@link ManagerLevels#tooOld}. Any thread may call it. */
  public List<String> oldManagers() {
    return ManagerLevels.tooOld(store);
  }

  /** The tokens alone, for a manager that does not lead and has no state. */
  public static List<TokenRecord> tokens(MetadataStore store) {
    List<TokenRecord> tokens = new ArrayList<>();
    store.scan(KeyRange.prefix(Bytes.of(Layout.TOKEN)), entry -> tokens.add(Records.token(entry.value())));
    return tokens;
  }

  /** Refuses what this version could not read from a store: an {@link UnknownLayout}, or another RuntimeException. */
  public static void check(List<Write.Put> entries) {
    entries.forEach(entry -> evolve(entry.key(), entry.value(), change -> {}));
  }

  static void evolve(Bytes name, Bytes value, Consumer<Change> state) {
    String key = name.utf8();
    if (Layout.isMark(name)) {
      throw new UnknownLayout(name, value);
    } else if (key.startsWith(Layout.TABLE)) {
      state.accept(new Change.TablePut(Records.table(value)));
    } else if (key.startsWith(Layout.ATTACHMENT)) {
      AttachmentKey attached = Layout.attachmentKey(key);
      if (attached == null) {
        throw new UnknownLayout(key);
      }
      state.accept(new Change.AttachmentPut(attached, Records.attachment(value)));
    } else if (key.startsWith(Layout.TENANT)) {
      state.accept(new Change.TenantPut(TenantRecords.tenant(value)));
    } else if (key.startsWith(Layout.NODE)) {
      state.accept(new Change.NodePut(Records.node(value)));
    } else if (key.startsWith(Layout.JOB)) {
      state.accept(new Change.JobPut(Records.job(value)));
    } else if (key.startsWith(Layout.TOKEN)) {
      state.accept(new Change.TokenPut(Records.token(value)));
    } else if (key.startsWith(Layout.ACCOUNT)) {
      state.accept(new Change.AccountPut(Records.account(value)));
    } else if (key.startsWith(Layout.LOGIN)) {
      state.accept(new Change.LoginPut(Records.login(value)));
    } else if (key.startsWith(Layout.AUDIT)) {
      state.accept(new Change.AuditPut(Records.audit(value)));
    } else if (name.equals(Layout.CLUSTER)) {
      state.accept(new Change.ClusterPut(Records.cluster(value)));
    } else if (name.equals(Layout.CONFIG)) {
      state.accept(new Change.ConfigPut(Records.config(value)));
    } else if (name.equals(Layout.COUNTERS)) {
      state.accept(new Change.CountersPut(Records.counters(value)));
    } else if (!key.startsWith(Layout.ELECTION) && !key.startsWith(Layout.USAGE)
        && !key.startsWith(Layout.KEYRING)) {
      throw new UnknownLayout(key);
    }
  }

  /** The encoded size of these changes in a transaction, keys included. */
  public static long bytes(List<Change> changes) {
    return changes.stream().map(Layout::write)
        .mapToLong(write -> write.key().size() + (write instanceof Write.Put put ? put.value().size() : 0L))
        .sum();
  }

  /** Durable when it returns; the changes end with the counters. */
  public void commit(List<Change> changes) throws Deposed {
    Transaction transaction = new Transaction(
        List.of(leads, new Compare.ModRevision(Layout.COUNTERS, countersRevision)),
        changes.stream().map(Layout::write).toList());
    TransactionResult result;
    try {
      result = store.commit(transaction);
    } catch (MetadataException unknown) {
      if (unknown.kind() != MetadataException.Kind.OUTCOME_UNKNOWN) {
        throw unknown;
      }
      result = again(transaction, unknown);
    }
    if (!result.committed()) {
      throw new Deposed();
    }
    countersRevision = result.revision();
  }

  /**
   * It may have been done, or may still be. Both attempts need the counters as they were, so only one of them has an effect, whichever
   * comes first; and only who leads writes counters. So when this one has none and we lead, the first one had.
   */
  private TransactionResult again(Transaction transaction, MetadataException unknown) {
    try {
      TransactionResult second = store.commit(transaction);
      if (second.committed() || !store.commit(new Transaction(List.of(leads), List.of())).committed()) {
        return second;
      }
      return new TransactionResult(true, store.get(Layout.COUNTERS).map(Entry::modRevision).orElse(0L));
    } catch (MetadataException trouble) {
      // Whatever this one says of itself, nobody knows of the first.
      unknown.addSuppressed(trouble);
      throw unknown;
    }
  }
}
