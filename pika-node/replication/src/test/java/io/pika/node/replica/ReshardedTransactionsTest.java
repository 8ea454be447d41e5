package io.pika.node.replica;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.HashSlots;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.RangeChange;
import io.pika.core.model.RangeChange.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.rpc.TwinsAnswer;
import io.pika.core.rpc.TwinsOrder;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.control.lease.EpochFences;
import io.pika.node.control.lease.Lease;
import io.pika.node.control.lease.TopologyLeadership;
import io.pika.node.engine.EngineBench;
import io.pika.node.engine.background.UnfinishedTransactions;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogException;
import io.pika.node.store.Store;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.transaction.TransactionGate;
import io.pika.node.transaction.keyspace.TableKeySpace;
import io.pika.node.transaction.keyspace.TransactionMemory;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.MessageCodec;
import io.pika.node.transaction.protocol.Response;
import io.pika.node.transaction.protocol.TransactionId;
import io.pika.proxy.protocol.Reply;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Splits and merges of slots that hold transaction rows, on the real executor and store. */
class ReshardedTransactionsTest {
  private static final int TABLE = 1;
  private static final TransactionId ID = new TransactionId(1, 1);
  private static final KeyRanges TWO_RANGES = KeyRanges.splitAt(List.of(Bytes.of("m")));
  private static final RangeChange.Merge MERGE = new RangeChange.Merge(1, 0, Phase.PREPARE);

  private final Topology topology = new Topology();
  private final TopologyLeadership leadership = new TopologyLeadership(topology, new Lease(() -> 0),
      new EpochFences(), 1);
  private final EngineBench engine;
  private final Store store;
  private final SlotExecutor executor;
  private final RangeMerges merges;

  ReshardedTransactionsTest(@TempDir Path directory) {
    engine = new EngineBench(directory);
    store = engine.bench.store();
    store.log().fsync(FsyncMode.NO);
    executor = engine.executor();
    executor.locks().configure(_ -> true, () -> 0);
    merges = new RangeMerges(1, topology, leadership, store, Followers.NOT_ASKED, topology::version);
  }

  @AfterEach
  void close() {
    engine.verdict = Verdict.NOT_LEADER;
    executor.workers().close();
    engine.close();
  }

  @Test
  void bothHalvesOfASplitCommitTheirPartOnce() throws Exception {
    engine.bench.run(TABLE, 0, keys -> put(keys, "a"));
    prepare(0, keys -> {
      keys.rename(bytes("a"), bytes("z"));
      put(keys, "b");
      put(keys, "y");
      keys.publish(false, bytes("channel"), bytes("message"));
    });
    split();
    UnfinishedTransactions unfinished = new UnfinishedTransactions(executor);
    assertThat(unfinished.decisions(0)).isEmpty();
    assertThat(unfinished.inDoubt()).extracting(UnfinishedTransactions.InDoubt::slot)
        .containsExactlyInAnyOrder(0, 1);
    for (int slot : List.of(0, 1, 0, 1)) {
      assertThat(ask(slot, new Message.Commit(ID))).isEqualTo(Response.DONE);
    }
    assertKeys(0, "b");
    assertKeys(1, "y", "z");
    assertThat(engine.announced).hasSize(1);
    assertThat(unfinished.inDoubt()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void mergeWaitsForAPreparedTransactionAndThenHoldsBackNewOnes(int slot) throws Exception {
    String key = slot == 0 ? "a" : "z";
    prepare(slot, keys -> put(keys, key));
    assertThat(merge(Phase.PREPARE).getWhy()).contains("transaction");
    assertThat(merge(Phase.COPY).getWhy()).contains("transaction");
    ask(slot, new Message.Commit(ID));
    assertThat(merge(Phase.PREPARE).getInStep()).isTrue();
    assertThat(store.transactionGate().admits(TABLE, slot, TransactionGate.Step.PREPARE)).isFalse();
    assertThat(merge(Phase.COPY).getInStep()).isTrue();
    assertThat(store.transactionGate().admits(TABLE, slot, TransactionGate.Step.PREPARE)).isTrue();
    assertKeys(0, key);
  }

  @Test
  void retiredSlotStillAnswersForItsDecision() throws Exception {
    Response.Locked lock = lock(1);
    ask(1, new Message.Decide(ID, lock.token(), List.of(2), 3, lock.nowMs(),
        writes(1, lock, keys -> put(keys, "z")), List.of()));
    for (Phase phase : List.of(Phase.PREPARE, Phase.COPY, Phase.RETIRE)) {
      assertThat(merge(phase).getInStep()).as(phase.name()).isTrue();
    }
    assertKeys(0, "z");
    assertKeys(1);
    assertThat(ask(1, new Message.Resolve(ID))).isEqualTo(Response.COMMITTED);
    assertThat(new UnfinishedTransactions(executor).decisions(0)).hasSize(1);
  }

  private void split() throws InterruptedException {
    place(KeyRanges.splitAt(List.of()).with(new RangeChange.Split(Bytes.of("m"), KeyRanges.Boundary.MANUAL)),
        1, 1);
    try (SlotSplitter twins = new SlotSplitter(1, topology, leadership, store,

        topology::version)) {
      assertThat(twins.run(order().setFrom(1).setTo(1).build()).getWholeCount()).isOne();
    }
    engine.epoch++;
  }

  private TwinsAnswer merge(Phase phase) throws InterruptedException {
    place(phase == Phase.RETIRE
        ? TWO_RANGES.with(MERGE.in(Phase.COPY)).committed()
        : TWO_RANGES.with(MERGE.in(phase)), 2, 0);
    return merges.run(order().setMerge(true).build());
  }

  private TwinsOrder.Builder order() {
    return TwinsOrder.newBuilder().setTable(TABLE).setClosedVersion(topology.version()).setPatienceMs(60_000);
  }

  private void place(KeyRanges ranges, int slots, int coming) {
    Table table = new Table(TABLE, "table", slots, TableState.READY, false, "", CrossSlot.ATOMIC, Acks.NONE,
        List.of(new SlotRange(0, slots - 1, 1, 1, List.of(1))), coming, null, Tenancy.DEFAULT, ranges);
    topology.apply(
        new TopologyChange(topology.version() + 1, false, List.of(), List.of(table), List.of(), List.of()));
  }

  private void assertKeys(int slot, String... keys) throws LogException {
    assertThat(engine.bench.keys(TABLE, slot)).containsExactly(keys);
    assertThat(store.keys(TABLE, slot, slot)).isEqualTo(keys.length);
  }

  private static void put(KeySpace keys, String key) {
    keys.put(bytes(key), Entry.string(bytes("value"), 0));
  }

  private Response.Locked lock(int slot) {
    return (Response.Locked) ask(slot, new Message.Lock(ID, 0, 0, List.of(), Bytes.EMPTY));
  }

  private void prepare(int slot, Consumer<KeySpace> work) {
    Response.Locked lock = lock(slot);
    assertThat(ask(slot, new Message.Prepare(ID, lock.token(), 2, lock.nowMs(), writes(slot, lock, work))))
        .isEqualTo(Response.DONE);
  }

  private Bytes writes(int slot, Response.Locked lock, Consumer<KeySpace> work) {
    try (TableKeySpace keys = new TableKeySpace(
        new TableKeySpace.Scope(TABLE, new HashSlots(1), lock.nowMs(), 1),
        (_, reads) -> ((Response.Data) ask(slot,
            new Message.Read(ID, lock.token(), lock.nowMs(), Bytes.of(reads)))).results().array(),
        new TransactionMemory(1 << 30))) {
      work.accept(keys);
      return Bytes.of(keys.writeSets().firstEntry().getValue());
    }
  }

  private Response ask(int slot, Message message) {
    CompletableFuture<Reply> result = new CompletableFuture<>();
    TaskReply reply = new TaskReply() {
      @Override
      public void done(Reply answer) {
        result.complete(answer);
      }

      @Override
      public void refused(Verdict why) {
        result.completeExceptionally(new AssertionError(why));
      }
    };
    executor.run(List.of(new SlotTask(TABLE, slot, engine.epoch, MessageCodec.request(message),
        new TransactionStep(message), reply)));
    return MessageCodec.response(result.orTimeout(1, TimeUnit.MINUTES).join());
  }
}
