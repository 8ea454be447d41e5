package io.pika.manager.metadata.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.EmbeddedMetadataStore;
import io.pika.core.meta.Entry;
import io.pika.core.meta.KeyRange;
import io.pika.core.meta.Lease;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.RangeResult;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.TransactionResult;
import io.pika.core.meta.WatchListener;
import io.pika.core.meta.Write;
import io.pika.manager.state.Change;
import io.pika.manager.state.cluster.Counters;
import io.pika.testkit.disk.FakeDisk;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Writes whose answers are lost, as when a member of etcd hangs. */
class StateStoreTest {
  private static final Bytes LEADER = Bytes.of("leader");

  private MetadataStore real;
  private SilentStore silent;
  private StateStore states;

  /** What becomes of a transaction that is not answered. */
  private enum Fate {
    DONE, LOST, DONE_LATER
  }

  @BeforeEach
  void open() throws Exception {
    real = EmbeddedMetadataStore.open(new FakeDisk(), EmbeddedMetadataStore.Bounds.DEFAULT, System::nanoTime);
    real.commit(new Transaction(List.of(), List.of(new Write.Put(LEADER, Bytes.of("one")))));
    silent = new SilentStore(real);
    states = new StateStore(silent, new Compare.Value(LEADER, Bytes.of("one")));
    states.load();
    write(1);
  }

  @AfterEach
  void close() {
    real.close();
  }

  private void write(int node) throws StateStore.Deposed {
    states.commit(
        List.of(new Change.NodeGone(node), new Change.CountersPut(new Counters(node, 1, 1, 1, 1, 1))));
  }

  private long version() {
    return new StateStore(real, new Compare.Absent(LEADER)).load().counters().topologyVersion();
  }

  @Test
  void aWriteWithoutAnAnswerIsDoneOnceWhateverBecameOfIt() throws Exception {
    int number = 2;
    for (Fate fate : Fate.values()) {
      silent.fates.add(fate);
      write(number);
      assertThat(version()).as("%s", fate).isEqualTo(number);
      write(number + 1);
      silent.arrive();
      assertThat(version()).as("%s, when all has arrived", fate).isEqualTo(number + 1);
      number += 2;
    }
  }

  @Test
  void whoLeadsNoMoreIsDeposedAndHasChangedNothing() {
    silent.fates.add(Fate.LOST);
    silent.before = () -> real
        .commit(new Transaction(List.of(), List.of(new Write.Put(LEADER, Bytes.of("two")))));
    assertThatExceptionOfType(StateStore.Deposed.class).isThrownBy(() -> write(2));
    assertThat(version()).isEqualTo(1);
  }

  @Test
  void aStoreThatStaysSilentEndsTheTerm() {
    silent.fates.add(Fate.DONE);
    silent.before = () -> {
      if (silent.fates.isEmpty()) {
        throw new MetadataException(MetadataException.Kind.UNAVAILABLE, "nothing was done, this time");
      }
    };
    assertThatExceptionOfType(MetadataException.class).isThrownBy(() -> write(2))
        .matches(failure -> failure.kind() == MetadataException.Kind.OUTCOME_UNKNOWN);
  }

  private static final class SilentStore implements MetadataStore {
    private final MetadataStore store;
    private final Queue<Fate> fates = new ArrayDeque<>();
    private final Queue<Transaction> later = new ArrayDeque<>();
    private Runnable before = () -> {};

    SilentStore(MetadataStore store) {
      this.store = store;
    }

    @Override
    public TransactionResult commit(Transaction transaction) {
      before.run();
      Fate fate = fates.poll();
      if (fate == null) {
        return store.commit(transaction);
      }
      switch (fate) {
        case DONE -> store.commit(transaction);
        case DONE_LATER -> later.add(transaction);
        case LOST -> {
        }
      }
      throw new MetadataException(MetadataException.Kind.OUTCOME_UNKNOWN, "no answer");
    }

    void arrive() {
      later.forEach(store::commit);
    }

    @Override
    public Optional<Entry> get(Bytes key) {
      return store.get(key);
    }

    @Override
    public RangeResult range(KeyRange keys, int limit) {
      return store.range(keys, limit);
    }

    @Override
    public long scan(KeyRange keys, Consumer<Entry> entries) {
      return store.scan(keys, entries);
    }

    @Override
    public Watch watch(KeyRange keys, long fromRevision, WatchListener listener) {
      return store.watch(keys, fromRevision, listener);
    }

    @Override
    public Lease grant(Duration timeToLive) {
      return store.grant(timeToLive);
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
