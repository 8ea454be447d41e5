package io.pika.node.compute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.pika.core.model.Acks;
import io.pika.core.model.ComputeLayout;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Handover;
import io.pika.core.model.Limits;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.compute.standby.CommittedLog;
import io.pika.node.compute.standby.Standbys;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.executor.Workers;
import io.pika.node.engine.fastpath.FastPathBatch;
import io.pika.node.engine.fastpath.FastPathExecutor;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.storage.TableReads;
import io.pika.node.store.Store;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.remote.FakeStorage;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakRequests;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real store and executor, with a WAL whose commits the test releases. */
class ComputeNodeTest {
  private static final int TABLE = 5;
  private static final int SIBLING = 6;
  private static final byte[] KEY = {'k'};

  @TempDir Path directory = Path.of("");
  private final Topology topology = new Topology();
  private final GatedWal wal = new GatedWal();
  private final GatedWal siblingWal = new GatedWal();
  private final List<ComputeReport> reports = new CopyOnWriteArrayList<>();
  private final List<Object> outcomes = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> exited = new CompletableFuture<>();
  private int tenant = Tenant.DEFAULT_ID;
  private Store store;
  private SlotExecutor executor;
  private Standbys standbys;
  private ComputeNode node;

  @BeforeEach
  void start() {
    store = Store.openRemote(directory, StoreOptions.DEFAULT, Clock.systemUTC());
    Admission admission = new Admission();
    CommitQueues commits = new CommitQueues(System::nanoTime, Duration.ofMinutes(1));
    executor = new SlotExecutor(store, admission, commits, new Workers("long", 2, 16), null);
    ComputeParts.Manager manager = new ComputeParts.Manager() {
      @Override
      public CompletableFuture<?> report(ComputeReport report) {
        return CompletableFuture.completedFuture(reports.add(report));
      }

      @Override
      public boolean isMember() { return true; }
    };
    TableReads.Source storage = (table, pin) -> walOf(table).storage.open(table, pin);
    standbys = new Standbys(store, storage, table -> walOf(table.id()));
    node = new ComputeNode(
        new ComputeParts(1, topology, store, executor, admission, commits, this::walOf, storage, standbys,
            manager, table -> 0, table -> new byte[0], _ -> false, _ -> false, () -> 0, Clock.systemUTC()),
        List.of(), () -> exited.complete(true));
    node.start();
  }

  @AfterEach
  void stop() {
    wal.gate.complete(true);
    siblingWal.gate.complete(true);
    node.close();
    executor.workers().close();
    store.abandon();
  }

  @Test
  void aSuspendCommitsWhatIsInFlightBeforeItReleases() {
    enter(Serverless.Phase.WAKING);
    reported(ComputeEvent.COMPUTE_SERVING);
    write();
    enter(Serverless.Phase.SUSPENDING);
    await().until(() -> {
      write();
      return outcomes.contains(Verdict.NOT_LEADER);
    });
    assertThat(outcomes).doesNotContain(Reply.OK);
    assertThat(wal.released).isFalse();

    wal.gate.complete(true);
    assertThat(reported(ComputeEvent.COMPUTE_RELEASED).getKeys()).isOne();
    assertThat(outcomes).containsOnly(Reply.OK, Verdict.NOT_LEADER);
    assertThat(wal.released).isTrue();
    enter(Serverless.Phase.SUSPENDED);
    await().until(exited::isDone);
  }

  @Test
  void theFastPathWaitsForTheCommitToo() {
    enter(Serverless.Phase.WAKING);
    reported(ComputeEvent.COMPUTE_SERVING);
    FastPathExecutor fast = new FastPathExecutor(1, executor);
    FastPathBatch batch = Objects.requireNonNull(fast.add(Objects.requireNonNull(topology.table(TABLE)), 2,
        Request.of("SET", "k", "v").raw(), StreakRequests.Filter.ALL, Unpooled::buffer, null));
    fast.run();
    assertThat(batch.size()).isOne();
    assertThat(batch.isSafe()).isFalse();
    fast.whenSafe(batch, error -> outcomes.add(error == null ? Reply.OK : error));
    assertThat(outcomes).isEmpty();

    wal.gate.complete(true);
    await().until(() -> outcomes.equals(List.of(Reply.OK)));
  }

  @Test
  void aFencedNodeAcknowledgesNothingAndExits() {
    enter(Serverless.Phase.WAKING);
    reported(ComputeEvent.COMPUTE_SERVING);
    write();
    wal.gate.complete(false);
    reported(ComputeEvent.COMPUTE_FAILED);
    await().until(exited::isDone);
    assertThat(outcomes).isEmpty();
  }

  @Test
  void dataThatStopsShortOfTheWalIsNotServed() {
    wal.ends = List.of(new Wal.SlotEnd(0, 7, 99));
    enter(Serverless.Phase.WAKING);
    assertThat(reported(ComputeEvent.COMPUTE_WAKE_ERROR).getError())
        .contains("does not match the WAL (7 records)");
    write();
    assertThat(outcomes).containsExactly(Verdict.NOT_LEADER);
  }

  @Test
  void anIdleTableAsksToBeSuspended() {
    enter(Serverless.Phase.ACTIVE);
    assertThat(reported(ComputeEvent.COMPUTE_IDLE).getEpoch()).isEqualTo(2);
  }

  @Test
  void tablesInOneFrameCommitSeparately() {
    wakeBoth();
    executor.run(List.of(append(TABLE, 2), append(SIBLING, 2), append(SIBLING, 2), append(TABLE, 2)));
    await().until(() -> outcomes.size() == 2);
    assertThat(wal.extent(TABLE).end()).isZero();

    wal.gate.complete(true);
    await().until(() -> outcomes.size() == 4);
    store.flush();
    assertThat(wal.extent(TABLE).end()).isPositive().isEqualTo(siblingWal.extent(SIBLING).end());
  }

  @Test
  void aTableWakesAgainOnTheSameProcessWhichExitsAfterTheLastTable() {
    wakeBoth();
    for (int epoch = 2; epoch < 6; epoch++) {
      assertThat(outcome(append(SIBLING, epoch))).isEqualTo(Reply.of(epoch - 1));
      apply(table(SIBLING, epoch, Serverless.Phase.SUSPENDING));
      reported(ComputeEvent.COMPUTE_RELEASED);
      // The suspend and the next wake arrive as one change, which also ends the only other assignment.
      wake(table(SIBLING, epoch + 1, Serverless.Phase.WAKING), table(TABLE, 2, Serverless.Phase.SUSPENDED));
      assertThat(outcome(append(SIBLING, epoch))).isEqualTo(Verdict.WRONG_EPOCH);
    }
    assertThat(exited).isNotDone();
    apply(table(SIBLING, 6, Serverless.Phase.SUSPENDED));
    await().until(exited::isDone);
  }

  @Test
  void aFencedTableLeavesAloneAndItsLostWriteIsNeverConfirmedOrRead() {
    wakeBoth();
    executor.run(List.of(append(TABLE, 2)));
    long lostPosition = store.log().endPosition();
    wal.gate.complete(false);
    assertThat(reported(ComputeEvent.COMPUTE_FAILED).getTable()).isEqualTo(TABLE);
    assertThat(outcome(append(SIBLING, 2))).isEqualTo(Reply.of(1));
    store.flush();

    wal.gate.obtrudeValue(true);
    wake(table(TABLE, 3, Serverless.Phase.WAKING));
    assertThat(outcomes).containsExactly(Reply.of(1), CommitQueue.ABORTED);
    assertThat(outcome(append(TABLE, 3))).isEqualTo(Reply.of(1));
    executor.followers().whenKept(TABLE, 0, 0, lostPosition,
        error -> outcomes.add(error == null ? Reply.OK : error));
    assertThat(outcomes).last().isEqualTo(CommitQueue.ABORTED);
  }

  @Test
  void aTableOfAnotherTenantEndsTheProcess() {
    wakeBoth();
    tenant++;
    apply(table(7, 2, Serverless.Phase.WAKING));
    await().until(exited::isDone);
    assertThat(reports).noneMatch(report -> report.getTable() == 7);
  }

  @Test
  void aSourceServesUntilTheSwitchAndCommitsBeforeItReleases() {
    wake(table(TABLE, 2, Serverless.Phase.WAKING));
    activate(range(2, 1), handover(Handover.Stage.SAVING, range(3, 9)));
    reported(ComputeEvent.COMPUTE_PREPARED);
    write();
    activate(range(3, 9), ComputeLayout.EMPTY.withDeparting(List.of(range(2, 1))));
    await().until(() -> executor.leadership().epoch(TABLE, 0) == 0);
    assertThat(outcomes).isEmpty();
    assertThat(wal.released).isFalse();

    wal.gate.complete(true);

    assertThat(reported(ComputeEvent.COMPUTE_RELEASED).getEpoch()).isEqualTo(2);
    assertThat(outcomes).containsExactly(Reply.OK);
    assertThat(wal.released).isTrue();
    activate(range(3, 9), ComputeLayout.EMPTY);
    await().until(exited::isDone);
  }

  @Test
  void aTargetDoesNotPreemptASourceThatReleases() {
    wal.released = true;
    takeOver();
    assertThat(wal.preempted).isFalse();
  }

  @Test
  void aTargetFencesASourceThatNeverReleases() {
    takeOver();
    assertThat(wal.preempted).isTrue();
  }

  private void takeOver() {
    wal.gate.complete(true);
    prewarm();
    assertThat(outcome(append(TABLE, 3))).isEqualTo(Verdict.NOT_LEADER);
    activate(range(3, 1), ComputeLayout.EMPTY.withDeparting(List.of(range(2, 9))));
    reported(ComputeEvent.COMPUTE_SERVING);
    assertThat(outcome(append(TABLE, 3))).isEqualTo(Reply.of(1));
  }

  @Test
  void anAbandonedHandoverLeavesNothingOnTheTarget() {
    tenant = 1;
    wake(table(SIBLING, 2, Serverless.Phase.WAKING));
    prewarm();
    assertThat(standbys.isFresh(TABLE, 0)).isTrue();
    activate(range(2, 9), ComputeLayout.EMPTY);
    await().until(() -> !standbys.isFresh(TABLE, 0));
    assertThat(wal.preempted).isFalse();
    wake(table(TABLE, 3, Serverless.Phase.WAKING));
  }

  private void prewarm() {
    activate(range(2, 9), handover(Handover.Stage.WARMING, range(3, 1)));
    reported(ComputeEvent.COMPUTE_PREPARED);
  }

  private static ComputeLayout handover(Handover.Stage stage, SlotRange target) {
    return ComputeLayout.EMPTY.withHandover(new Handover(1, stage, List.of(target), List.of(1), "test"));
  }

  private void activate(SlotRange writer, ComputeLayout layout) {
    apply(table(TABLE, writer, Serverless.Phase.ACTIVE, layout));
  }

  private static SlotRange range(long epoch, int leader) {
    return new SlotRange(0, 0, epoch, leader, List.of(leader));
  }

  private void wakeBoth() {
    tenant = 1;
    siblingWal.gate.complete(true);
    wake(table(TABLE, 2, Serverless.Phase.WAKING));
    wake(table(SIBLING, 2, Serverless.Phase.WAKING));
  }

  /** Applies one change, and waits until its first table serves. */
  private void wake(Table... changed) {
    apply(changed);
    await().until(() -> reports.stream().anyMatch(report -> report.getEvent() == ComputeEvent.COMPUTE_SERVING
        && report.getTable() == changed[0].id() && report.getEpoch() == changed[0].range(0).epoch()));
    reports.clear();
  }

  private void enter(Serverless.Phase phase) {
    apply(table(TABLE, 2, phase));
  }

  private void apply(Table... changed) {
    topology.apply(
        new TopologyChange(topology.version() + 1, false, List.of(), List.of(changed), List.of(), List.of()));
  }

  /** Each table has a WAL group with its own id. */
  private Table table(int id, long epoch, Serverless.Phase phase) {
    int leader = phase == Serverless.Phase.SUSPENDED ? SlotRange.NO_LEADER : 1;
    return table(id, range(epoch, leader), phase, ComputeLayout.EMPTY);
  }

  private Table table(int id, SlotRange writer, Serverless.Phase phase, ComputeLayout layout) {
    return new Table(id, "t" + id, 1, TableState.READY, false, "", CrossSlot.REFUSE, Acks.NONE,
        List.of(writer), 0,
        new Serverless(id, new Serverless.Storage(2, 1, "shop/"), 1, Serverless.Activation.of(phase, 0))
            .with(layout))
        .with(new Tenancy(tenant, id, Limits.NONE));
  }

  private GatedWal walOf(int table) {
    return table == TABLE ? wal : siblingWal;
  }

  private ComputeReport reported(ComputeEvent event) {
    return await().until(() -> reports.stream().filter(report -> report.getEvent() == event).findFirst(),
        Optional::isPresent).orElseThrow();
  }

  private void write() {
    KeyHandler set = (args, keys) -> {
      keys.put(KEY, Entry.string(KEY, 0));
      return Reply.OK;
    };
    executor.run(List.of(task(TABLE, 2, set)));
  }

  /** Adds a byte to the key's value, and replies with its length. */
  private SlotTask append(int table, long epoch) {
    return task(table, epoch, (_, keys) -> {
      Entry found = keys.find(KEY);
      int length = found == null ? 1 : found.value().length + 1;
      keys.put(KEY, Entry.string(new byte[length], 0));
      return Reply.of(length);
    });
  }

  private Object outcome(SlotTask task) {
    int before = outcomes.size();
    executor.run(List.of(task));
    await().until(() -> outcomes.size() > before);
    return outcomes.getLast();
  }

  private SlotTask task(int table, long epoch, KeyHandler handler) {
    return new SlotTask(table, 0, epoch, Request.of("SET", "k", "k"), handler, new TaskReply() {
      @Override
      public void done(Reply reply) {
        outcomes.add(reply);
      }

      @Override
      public void refused(Verdict why) {
        outcomes.add(why);
      }
    });
  }

  private static final class GatedWal implements Wal, CommittedLog {
    /** True commits appends, false fences them. */
    final CompletableFuture<Boolean> gate = new CompletableFuture<>();
    volatile List<SlotEnd> ends = List.of();
    volatile boolean released;
    volatile boolean preempted;
    final FakeStorage storage = new FakeStorage();

    @Override
    public long end() {
      return extent(TABLE).end();
    }

    /** Nobody else writes. */
    @Override
    public OptionalLong read(long offset, Sink sink) {
      LockSupport.parkNanos(1_000_000);
      return OptionalLong.of(offset);
    }

    @Override
    public Fenced fence(Writer writer) {
      preempted = true;
      return ends.isEmpty() ? storage.fence(writer.table()) : new Fenced(extent(TABLE), ends, true);
    }

    @Override
    public Optional<Fenced> fenceIfReleased(Writer writer) {
      return released ? Optional.of(storage.fence(writer.table())) : Optional.empty();
    }

    @Override
    public Extent append(Writer writer, ByteBuffer records) throws WalException {
      if (!gate.join()) {
        throw new WalException(WalException.Kind.FENCED, "fenced");
      }
      storage.append(records.duplicate());
      return extent(writer.table());
    }

    @Override
    public void release(Writer writer) {
      released = true;
    }

    @Override
    public Extent extent(int table) {
      return storage.fence(table).extent();
    }

    @Override
    public List<Extent> backlog() {
      throw new AssertionError("a call of storage servers");
    }

    @Override
    public ByteBuffer read(int table, long offset) {
      throw new AssertionError("a call of storage servers");
    }

    @Override
    public void seed(int table, long offset, List<SlotEnd> seeded) {
      throw new AssertionError("a call of storage servers");
    }

    @Override
    public void trim(int table, long offset) {
      throw new AssertionError("a call of storage servers");
    }
  }
}
