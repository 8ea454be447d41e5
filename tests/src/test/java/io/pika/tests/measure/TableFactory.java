package io.pika.tests.measure;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.MetadataStore;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.TableState;
import io.pika.manager.metadata.store.StateStore;
import io.pika.manager.plan.Placement;
import io.pika.manager.plan.Placement.Candidate;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Orders many tables at once, over some connections to the manager that leads. */
final class TableFactory implements AutoCloseable {
  private static final int CONNECTIONS = 64;
  private static final int BATCH = StateStore.MAX_CHANGES - 1;
  /** As long as that of a table with a password. */
  private static final String PASSWORD_HASH = "pbkdf2-sha512$210000$" + "c2FsdHNhbHRzYWx0c2FsdA==$"
      + "aGFzaGhhc2hoYXNoaGFzaGhhc2hoYXNoaGFzaGhhc2g=";

  private final AdminApi api;

  TableFactory(TestCluster cluster, Member manager) {
    this.api = cluster.api(manager);
  }

  /** 8 and 16: ten on average. */
  private static int slots(int number) {
    return number % 4 == 0 ? 16 : 8;
  }

  /** Writes tables as they are when they are ready, spread over all nodes. No manager may work with the store. */
  static void fill(MetadataStore store, int tables) throws StateStore.Deposed {
    StateStore states = new StateStore(store, new Compare.Absent(Bytes.of("nobody")));
    ClusterState state = states.load();
    List<Candidate> nodes = state.nodes().stream().map(node -> new Candidate(node.id(), 0, "")).toList();
    Counters before = state.counters();
    long version = before.topologyVersion() + 1;
    int first = before.nextTable();
    List<Change> batch = new ArrayList<>();
    for (int number = 1; number <= tables; number++) {
      int id = first + number - 1;
      batch.add(new Change.TablePut(new TableRecord(id, "filled-" + number, slots(number), TableState.READY,
          false, PASSWORD_HASH, CrossSlot.REFUSE, Replication.NONE, Placement.place(slots(number), nodes), 1,
          version, Map.of(), List.of())));
      if (batch.size() == BATCH || number == tables) {
        batch.add(new Change.CountersPut(
            new Counters(version, id + 1, before.nextNode(), before.nextJob(), before.nextToken(),
                before.nextAudit())));
        states.commit(batch);
        batch.clear();
      }
    }
  }

  /** Returns when all are accepted. */
  void create(int tables) throws InterruptedException {
    AtomicInteger next = new AtomicInteger();
    ConcurrentLinkedQueue<RuntimeException> troubles = new ConcurrentLinkedQueue<>();
    Thread[] workers = new Thread[CONNECTIONS];
    for (int i = 0; i < workers.length; i++) {
      workers[i] = Thread.ofVirtual().start(() -> {
        try {
          for (int number = next.getAndIncrement(); number < tables; number = next.getAndIncrement()) {
            api.post("/tables", Map.of("name", "t-" + number, "slots", slots(number))).good();
          }
        } catch (RuntimeException trouble) {
          troubles.add(trouble);
        }
      });
    }
    for (Thread worker : workers) {
      worker.join();
    }
    if (!troubles.isEmpty()) {
      throw troubles.element();
    }
  }

  int runningJobs() {
    return api.get("/cluster").good().get("runningJobs").asInt();
  }

  @Override
  public void close() {
    api.close();
  }
}
