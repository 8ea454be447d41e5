package io.pika.node.compute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.executor.Workers;
import io.pika.node.engine.fastpath.FastPathBatch;
import io.pika.node.engine.fastpath.FastPathExecutor;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.store.Store;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.remote.FakeStorage;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real store and executor, with a WAL whose commits the test releases. */
class ComputeNodeTest {
  private static final int TABLE = 5;
  private static final byte[] KEY = {'k'};

  @TempDir Path directory = Path.of("");
  private final Topology topology = new Topology();
  private final GatedWal wal = new GatedWal();
  private final List<ComputeReport> reports = new CopyOnWriteArrayList<>();
  private final List<Object> outcomes = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> exited = new CompletableFuture<>();
  private Store store;
  private SlotExecutor executor;
  private ComputeNode node;

  @BeforeEach
  void start() {
    store = Store.openRemote(directory, StoreOptions.DEFAULT, Clock.systemUTC());
    Admission admission = new Admission();
    CommitQueue commits = new CommitQueue(store.log()::endPosition, store.log()::wakeReaders,
        System::nanoTime, Duration.ofMinutes(1));
    executor = new SlotExecutor(store, admission, commits, new Workers("long", 2, 16), null);
    ComputeParts.Manager manager = new ComputeParts.Manager() {
      @Override
      public CompletableFuture<?> report(ComputeReport report) {
        return CompletableFuture.completedFuture(reports.add(report));
      }

      @Override
      public boolean isMember() { return true; }
    };
    node = new ComputeNode(new ComputeParts(1, topology, store, executor, admission, commits, group -> wal,
        new FakeStorage(), manager, table -> 0, table -> new byte[0], () -> 0, Clock.systemUTC()),
        () -> exited.complete(true));
    node.start();
  }

  @AfterEach
  void stop() {
    wal.gate.complete(true);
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
        Request.of("SET", "k", "v").raw(), Unpooled::buffer, null));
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

  private void enter(Serverless.Phase phase) {
    int leader = phase == Serverless.Phase.SUSPENDED ? SlotRange.NO_LEADER : 1;
    Table table = new Table(TABLE, "shop", 1, TableState.READY, false, "", CrossSlot.REFUSE, Acks.NONE,
        List.of(new SlotRange(0, 0, 2, leader, List.of(leader))), 0,
        new Serverless(1, new Serverless.Storage(2, 1, "shop/"), 1, Serverless.Activation.of(phase, 0)));
    topology.apply(
        new TopologyChange(topology.version() + 1, false, List.of(), List.of(table), List.of(), List.of()));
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
    executor.run(List.of(new SlotTask(TABLE, 0, 2, Request.of("SET", "k", "k"), set, new TaskReply() {
      @Override
      public void done(Reply reply) {
        outcomes.add(reply);
      }

      @Override
      public void refused(Verdict why) {
        outcomes.add(why);
      }
    })));
  }

  private static final class GatedWal implements Wal {
    /** True commits appends, false fences them. */
    final CompletableFuture<Boolean> gate = new CompletableFuture<>();
    volatile List<SlotEnd> ends = List.of();
    volatile boolean released;
    private final AtomicLong end = new AtomicLong();

    @Override
    public Fenced fence(Writer writer) {
      return new Fenced(extent(TABLE), ends, true);
    }

    @Override
    public Extent append(Writer writer, ByteBuffer records) throws WalException {
      if (!gate.join()) {
        throw new WalException(WalException.Kind.FENCED, "fenced");
      }
      end.addAndGet(records.remaining());
      return extent(TABLE);
    }

    @Override
    public void release(Writer writer) {
      released = true;
    }

    @Override
    public Extent extent(int table) {
      return new Extent(table, 0, end.get(), 1 << 20);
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
