package io.pika.node.engine.executor;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.HashSlots;
import io.pika.core.model.RaftEpoch;
import io.pika.node.engine.EngineBench;
import io.pika.node.engine.background.Expirer;
import io.pika.node.engine.background.UnfinishedTransactions;
import io.pika.node.engine.scan.RangeExecutor;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.BlockingCommand;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.engine.task.SlotJob;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.engine.task.Watch;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogSearch;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.Store;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.node.store.api.WatchStamp;
import io.pika.node.store.engine.FakeRemoteEngine;
import io.pika.node.store.transaction.TransactionGate;
import io.pika.node.store.transfer.RaftSlots;
import io.pika.node.transaction.keyspace.TableKeySpace;
import io.pika.node.transaction.keyspace.TransactionMemory;
import io.pika.node.transaction.participant.Participant;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.MessageCodec;
import io.pika.node.transaction.protocol.Response;
import io.pika.node.transaction.protocol.TransactionId;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transaction locks on the real executor and store. All tasks share one event loop, so a blocked thread would hang a test. */
@ParameterizedClass
@EnumSource
class SlotLocksTest {
  private static final int TABLE = 1;
  private static final int SLOT = 0;
  private static final int OTHER_SLOT = 1;
  private static final int WAIT_MS = 30_000;
  private static final TransactionId FIRST = new TransactionId(1, 1);
  private static final TransactionId SECOND = new TransactionId(2, 1);
  private static final TransactionId THIRD = new TransactionId(3, 1);
  private static final StoreOptions OPTIONS = new StoreOptions(StoreBench.TINY_LOG, 32 << 20, 3_000, 0,
      1 << 20, 1 << 20, 64,
      Duration.ZERO, Duration.ZERO, 3000);

  enum Storage {
    LOCAL, REMOTE
  }

  @Parameter Storage storage = Storage.LOCAL;
  @TempDir Path directory;
  private final ExecutorService loop = Executors.newSingleThreadExecutor();
  private final AtomicLong nanos = new AtomicLong();
  private final FakeRemoteEngine remote = new FakeRemoteEngine();
  private EngineBench engine;
  private SlotExecutor executor;

  @BeforeEach
  void openStore() {
    engine = new EngineBench(storage == Storage.LOCAL
        ? new StoreBench(directory, OPTIONS)
        : new StoreBench(directory, OPTIONS, (_, _) -> remote));
    executor = start();
    assertThat(set("k", "old").text()).isEqualTo("+OK");
    store().flush();
  }

  private SlotExecutor start() {
    store().log().fsync(FsyncMode.NO);
    store().followFeatureLevel(() -> FeatureLevel.MAX);
    SlotExecutor started = engine.executor();
    started.locks().configure(_ -> true, nanos::get);
    return started;
  }

  @AfterEach
  void closeStore() {
    engine.verdict = Verdict.NOT_LEADER;
    executor.locks().tick();
    until(() -> executor.locks().waiting() == 0 && executor.workers().busy() == 0);
    loop.close();
    executor.workers().close();
    engine.close();
  }

  @Test
  void commandsWaitForTheCommitWhileOtherSlotsAreServed() {
    prepare(FIRST, keys -> put(keys, "new"));
    Call read = queued(1, get());
    assertThat(isOnFastPath()).isFalse();
    assertThat(new Call(OTHER_SLOT, Request.of("SET", "a", "1"), EngineBench.SET).text()).isEqualTo("+OK");

    assertThat(ask(new Message.Commit(FIRST))).isEqualTo(Response.DONE);
    assertThat(read.text()).isEqualTo("new");
    assertThat(isOnFastPath()).isTrue();
  }

  @Test
  void commandsAndTransactionsTakeTurnsInOrderOfArrival() {
    Response.Locked first = lock(FIRST);
    Call slow = queued(1, new Call(SLOT, Request.of("SET", "cold", "1"), (KeyHandler) (args, keys) -> {
      if (keys.isWorkBounded()) {
        throw new TooMuchWorkException();
      }
      return EngineBench.SET.run(args, keys);
    }));
    Call second = queued(2, send(lockMessage(SECOND, WAIT_MS)));
    Call read = queued(3, get());
    Call third = queued(4, send(lockMessage(THIRD, WAIT_MS)));

    assertThat(ask(new Message.Release(FIRST, first.token()))).isEqualTo(Response.DONE);
    assertThat(ask(lockMessage(FIRST, 0))).isEqualTo(Response.BUSY);
    assertThat(slow.text()).isEqualTo("+OK");
    assertThat(ask(decision(SECOND, (Response.Locked) second.response(), "second")))
        .isEqualTo(Response.COMMITTED);
    assertThat(read.text()).isEqualTo("second");
    assertThat(third.response()).isInstanceOf(Response.Locked.class);
  }

  @Test
  void aCommandThatStartsOnAWorkerWaitsToo() {
    prepare(FIRST, keys -> put(keys, "new"));
    Call read = queued(1, new Call(SLOT, Request.of("LCS", "k", "k"), EngineBench.GET));
    ask(new Message.Commit(FIRST));
    assertThat(read.text()).isEqualTo("new");
  }

  @Test
  void aSilentCoordinatorLosesItsLockAndItsPlacesInTheQueue() {
    Message late = decision(FIRST, lock(FIRST), "late");
    Call sibling = queued(1, send(lockMessage(new TransactionId(FIRST.coordinator(), 2), WAIT_MS)));
    Call read = queued(2, get());
    pass(Participant.LOCK_TIMEOUT_MS);
    assertThat(sibling.response()).isEqualTo(Response.BUSY);
    assertThat(read.text()).isEqualTo("old");

    lock(FIRST);
    assertThat(ask(late)).isEqualTo(Response.ABORTED);
    assertThat(get().text()).isEqualTo("old");
  }

  @Test
  void aPauseRefusesOnlyTheStepsThatABackupMustNotMiss() {
    prepare(FIRST, keys -> put(keys, "new"));
    TransactionGate.Pause pause = store().transactionGate().pause(TABLE, List.of(SLOT),
        EnumSet.allOf(TransactionGate.Step.class));
    assertThat(send(new Message.Commit(FIRST)).text()).isEqualTo("-NOT_LEADER");
    ask(new Message.Abort(FIRST));
    assertThat(get().text()).isEqualTo("old");
    Response.Locked lock = lock(SECOND);
    assertThat(send(new Message.Prepare(SECOND, lock.token(), OTHER_SLOT, 0, Bytes.EMPTY)).text())
        .isEqualTo("-NOT_LEADER");
    Message decide = decision(SECOND, lock, "second");
    assertThat(send(decide).text()).isEqualTo("-NOT_LEADER");
    pause.end();
    assertThat(ask(decide)).isEqualTo(Response.COMMITTED);
  }

  @Test
  void readsRenewTheLock() {
    Response.Locked lock = lock(FIRST);
    for (int i = 0; i < 3; i++) {
      pass(Participant.LOCK_TIMEOUT_MS - 1);
      assertThat(ask(new Message.Read(FIRST, lock.token(), 0, Bytes.EMPTY)))
          .isInstanceOf(Response.Data.class);
    }
  }

  @Test
  void aPreparedLockOutlastsItsWaiters() {
    prepare(FIRST, keys -> put(keys, "new"));
    assertThat(executor.locks().inDoubt()).isEmpty();
    Call write = queued(1, set("k", "refused"));
    Call second = queued(2, send(lockMessage(SECOND, 100)));
    pass(LockWaits.COMMAND_WAIT_MS);
    assertThat(write.reply()).isEqualTo(LockWaits.LOCKED);
    assertThat(second.response()).isEqualTo(Response.BUSY);
    assertThat(get().reply()).isEqualTo(LockWaits.LOCKED);
    assertThat(executor.locks().inDoubt()).hasSize(1);

    ask(new Message.Abort(FIRST));
    lock(SECOND);
    Call read = queued(1, get());
    ask(new Message.Abort(SECOND));
    assertThat(read.text()).isEqualTo("old");
  }

  @Test
  void aRestartedLeaderFindsThePreparedRowBeforeItServes() {
    prepare(FIRST, keys -> put(keys, "new"));
    restart();
    assertThat(isOnFastPath()).isFalse();
    Call read = queued(1, get());
    assertThat(executor.locks().inDoubt()).hasSize(1);
    ask(new Message.Commit(FIRST));
    assertThat(read.text()).isEqualTo("new");

    set("k", "newer").reply();
    restart();
    assertThat(ask(new Message.Commit(FIRST))).isEqualTo(Response.DONE);
    assertThat(get().text()).isEqualTo("newer");
  }

  @Test
  void aLapseOfLeadershipRefusesTheWaitersAndKeepsThePreparedLock() {
    prepare(FIRST, keys -> put(keys, "new"));
    Call refused = queued(1, get());
    engine.verdict = Verdict.NOT_LEADER;
    pass(0);
    assertThat(refused.text()).isEqualTo("-NOT_LEADER");
    engine.verdict = Verdict.LEADS;
    assertThat(isOnFastPath()).isFalse();
    ask(new Message.Commit(FIRST));
    assertThat(get().text()).isEqualTo("new");
  }

  @Test
  void aRaftRollbackOfTheCommitLocksTheSlotAgain() {
    engine.epoch = RaftEpoch.of(1, 1);
    prepare(FIRST, keys -> put(keys, "new"));
    store().slots().state(TABLE, SLOT).commit(store().slots().state(TABLE, SLOT).index());
    store().flush();
    ask(new Message.Commit(FIRST));
    assertThat(new RaftSlots(store()).rollBack(new LogSearch.Slot(TABLE, SLOT), engine.epoch)).isTrue();

    Call read = queued(1, get());
    ask(new Message.Commit(FIRST));
    assertThat(read.text()).isEqualTo("new");
  }

  @Test
  void anUnpreparedLockEndsWithItsEpoch() {
    Response.Locked lock = lock(FIRST);
    engine.epoch++;
    assertThat(ask(new Message.Release(FIRST, lock.token()))).isEqualTo(Response.LOST);
    assertThat(get().text()).isEqualTo("old");
  }

  @Test
  void resolveAbortsAnUndecidedTransaction() {
    Message late = decision(FIRST, lock(FIRST), "late");
    assertThat(ask(new Message.Resolve(FIRST))).isEqualTo(Response.ABORTED);
    assertThat(ask(late)).isEqualTo(Response.ABORTED);
    assertThat(get().text()).isEqualTo("old");
  }

  /** Otherwise the old leader could win the next election with a decision that it never replicated. */
  @Test
  void aNewLeaderLogsOneRecordBeforeItPresumesAnAbort() {
    engine.followers = new SlotExecutorTest.AlwaysKept();
    engine.epoch++;
    restart();
    long appends = store().log().stats().appends();
    assertThat(ask(new Message.Resolve(FIRST))).isEqualTo(Response.ABORTED);
    assertThat(store().log().stats().appends()).isEqualTo(appends + 1);
    assertThat(ask(new Message.Resolve(SECOND))).isEqualTo(Response.ABORTED);
    assertThat(store().log().stats().appends()).isEqualTo(appends + 1);
  }

  @Test
  void aDecisionSurvivesFlushdbAndTheReplySweepUntilItIsForgotten() {
    Message decide = decision(FIRST, lock(FIRST), "new");
    ask(decide);
    assertThat(range(RangeExecutor::flush).join()).isEqualTo("+OK");
    executor.oneSlot().run(TABLE, SLOT, engine.epoch,
        (batch, _) -> new InternalKeys(batch, TABLE, SLOT).deleteIf(new byte[]{InternalKeys.PREFIX},
            (_, _) -> true));
    assertThat(ask(decide)).isEqualTo(Response.COMMITTED);
    assertThat(get().reply()).isEqualTo(Reply.NIL);
    ask(new Message.Forget(List.of(FIRST)));
    assertThat(ask(new Message.Resolve(FIRST))).isEqualTo(Response.ABORTED);
  }

  @Test
  void recoveryFindsTheRowsOfAnIdleSlot() {
    ask(decision(FIRST, lock(FIRST), "first"));
    prepare(SECOND, keys -> put(keys, "second"));
    restart();
    store().findDue();
    UnfinishedTransactions unfinished = new UnfinishedTransactions(executor);
    assertThat(unfinished.decisions(1)).isEmpty();
    engine.bench.nowMs++;
    assertThat(unfinished.decisions(1)).map(each -> each.row().id()).containsExactly(FIRST);
    assertThat(unfinished.inDoubt()).map(each -> each.row().id()).containsExactly(SECOND);

    ask(new Message.Forget(List.of(FIRST)));
    ask(new Message.Abort(SECOND));
    assertThat(unfinished.decisions(1)).isEmpty();
    assertThat(store().transactionSlots().all()).isEmpty();
  }

  @Test
  void aFailedAppendLeavesTheLockAsItWas() {
    Response.Locked lock = lock(FIRST);
    Message prepare = preparation(FIRST, lock, keys -> put(keys, "new"));
    engine.bench.disk.room(0);
    assertThat(send(prepare).text()).startsWith("-MISCONF");
    assertThat(ask(new Message.Release(FIRST, lock.token()))).isEqualTo(Response.DONE);

    engine.bench.disk.room(Long.MAX_VALUE);
    prepare(SECOND, keys -> put(keys, "new"));
    Call read = queued(1, get());
    engine.bench.disk.room(0);
    assertThat(send(new Message.Commit(SECOND)).text()).startsWith("-MISCONF");
    assertThat(executor.locks().lockedSlots()).isOne();
    engine.bench.disk.room(Long.MAX_VALUE);
    ask(new Message.Commit(SECOND));
    assertThat(read.text()).isEqualTo("new");
  }

  @Test
  void aLongCommitOnAColdLeaderIsRepeatedOnAWorker() {
    int keyCount = 50;
    prepare(FIRST, keys -> {
      for (int i = 0; i < SlotExecutor.STEPS_AT_ONCE; i++) {
        keys.put(bytes("key" + i % keyCount), Entry.string(bytes("v"), 0));
      }
    });
    restart();
    executor.limitTime(_ -> 1);
    assertThat(ask(new Message.Commit(FIRST))).isEqualTo(Response.DONE);
    assertThat(range(RangeExecutor::count).join()).isEqualTo(":" + (keyCount + 1));
    until(() -> executor.workers().done() > 0);
  }

  @Test
  void aMalformedWriteSetIsNotPrepared() {
    Response.Locked lock = lock(FIRST);
    assertThat(
        send(new Message.Prepare(FIRST, lock.token(), OTHER_SLOT, lock.nowMs(), Bytes.of("junk"))).reply())
        .isInstanceOf(Reply.Err.class);
    pass(Participant.LOCK_TIMEOUT_MS);
    assertThat(get().text()).isEqualTo("old");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tableWideCommandsSeeAPreparedTransaction(boolean afterRestart) {
    prepare(FIRST, keys -> keys.put(bytes("l"), Entry.string(bytes("v"), 0)));
    if (afterRestart) {
      store().flush();
      restart();
    }
    CompletableFuture<String> count = range(RangeExecutor::count);
    CompletableFuture<String> names = range(
        (ranges, task) -> ranges.keys(task, KeyFilter.ALL, Runnable::run));
    until(() -> executor.locks().waiting() == 2);
    ask(new Message.Commit(FIRST));
    assertThat(count.join()).isEqualTo(":2");
    assertThat(names.join()).isEqualTo("[k, l]");
  }

  @Test
  void keysDoNotExpireUnderATransaction() {
    long dueMs = engine.bench.nowMs + 10;
    executor.oneSlot().run(TABLE, SLOT, engine.epoch, (_, keys) -> {
      keys.put(bytes("other"), Entry.string(bytes("v"), dueMs));
      return keys.expireAt(bytes("k"), dueMs);
    });
    prepare(FIRST, keys -> keys.expireAt(bytes("k"), 0));
    engine.bench.nowMs = dueMs + 1;
    Expirer expirer = new Expirer(executor, () -> Instant.ofEpochMilli(engine.bench.nowMs));
    expirer.catchUp(TABLE, Duration.ZERO);
    assertThat(expirer.expired()).isZero();

    ask(new Message.Commit(FIRST));
    until(() -> expirer.expired() == 1);
    assertThat(get().text()).isEqualTo("old");
  }

  @Test
  void onlyACommitTouchesAWatchedKey() {
    Request watch = Request.of("WATCH", "k");
    WatchStamp stamp = WatchStamp
        .read(ByteBuffer.wrap(((Reply.Bulk) new Call(SLOT, watch, new Watch(watch)).reply()).bytes()));
    List<Message.WatchedKey> watched = List.of(new Message.WatchedKey(Bytes.of("k"), stamp));
    prepare(FIRST, keys -> put(keys, "new"));
    ask(new Message.Abort(FIRST));
    assertThat(ask(new Message.Lock(SECOND, 0, 0, watched, Bytes.EMPTY))).isInstanceOf(Response.Locked.class);
    prepare(SECOND, keys -> put(keys, "new"));
    ask(new Message.Commit(SECOND));
    assertThat(ask(new Message.Lock(THIRD, 0, 0, watched, Bytes.EMPTY))).isEqualTo(Response.TOUCHED);
    assertThat(executor.locks().lockedSlots()).isZero();
  }

  @Test
  void aCommitServesBlockedClientsBeforeTheQueue() {
    Request pop = Request.of("BLPOP", "job", "0");
    Call blocked = new Call(SLOT, pop, new Block(Bytes.of("ticket"), pop,
        (_, _) -> new Take(List.of(bytes("job")), Entry.STRING, Reply.NIL)));
    until(() -> executor.waiting() == 1);
    prepare(FIRST, keys -> keys.put(bytes("job"), Entry.string(bytes("v"), 0)));
    Call read = queued(1, new Call(SLOT, Request.of("GET", "job"), EngineBench.GET));
    assertThat(blocked.result).isNotDone();
    ask(new Message.Commit(FIRST));
    assertThat(blocked.text()).isEqualTo("+OK");
    assertThat(read.reply()).isEqualTo(Reply.NIL);
  }

  @Test
  void thePreparedRowCostsNoRoundTripOfItsOwn() {
    restart();
    int before = remote.roundTrips.get();
    assertThat(get().text()).isEqualTo("old");
    assertThat(remote.roundTrips.get() - before).isEqualTo(storage == Storage.REMOTE ? 1 : 0);

    restart();
    executor.locks().configure(_ -> false, nanos::get);
    assertThat(isOnFastPath()).as("a one-slot table reads nothing").isTrue();
  }

  private record Take(List<byte[]> keys, byte type, Reply nothing) implements BlockingCommand {
    @Override
    public @Nullable Reply attempt(KeySpace keySpace, List<byte[]> among) {
      return keySpace.delete(among.getFirst()) ? Reply.OK : null;
    }
  }

  private final class Call implements TaskReply, TaskOwner {
    final CompletableFuture<Reply> result = new CompletableFuture<>();

    Call(int slot, Request request, SlotJob job) {
      SlotTask task = new SlotTask(TABLE, slot, engine.epoch, request, job, this);
      execute(() -> back(List.of(task)));
    }

    @Override
    public void execute(Runnable work) {
      loop.execute(work);
    }

    @Override
    public void back(List<SlotTask> notTaken) {
      executor.run(notTaken, this);
    }

    @Override
    public void done(Reply reply) {
      result.complete(reply);
    }

    @Override
    public void refused(Verdict why) {
      done(Reply.error(why.name()));
    }

    Reply reply() {
      return result.orTimeout(WAIT_MS, TimeUnit.MILLISECONDS).join();
    }

    String text() {
      return EngineBench.text(reply());
    }

    Response response() {
      return MessageCodec.response(reply());
    }
  }

  private Store store() {
    return engine.bench.store();
  }

  private void restart() {
    until(() -> executor.workers().busy() == 0);
    executor.locks().stop();
    executor.workers().close();
    engine.bench.reopen();
    executor = start();
  }

  private void pass(long millis) {
    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
    executor.locks().tick();
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(1)).atMost(Duration.ofMillis(WAIT_MS)).until(condition);
  }

  private Call queued(int place, Call call) {
    CompletableFuture.runAsync(() -> {}, loop).join();
    until(() -> executor.locks().waiting() == place);
    assertThat(call.result).isNotDone();
    return call;
  }

  private boolean isOnFastPath() {
    int stripe = store().locks().stripe(TABLE, SLOT);
    store().locks().lock(stripe);
    try {
      return executor.needsNothingMore(store().batch(), TABLE, SLOT, engine.epoch);
    } finally {
      store().locks().unlock(stripe);
    }
  }

  private CompletableFuture<String> range(BiConsumer<RangeExecutor, RangeTask> command) {
    CompletableFuture<String> reply = new CompletableFuture<>();
    Thread.ofVirtual().start(() -> command.accept(new RangeExecutor(executor, 1 << 20),
        engine.range(SLOT, OTHER_SLOT, new EngineBench.Told(0, (_, text) -> reply.complete(text)))));
    return reply.orTimeout(WAIT_MS, TimeUnit.MILLISECONDS);
  }

  private Call get() {
    return new Call(SLOT, Request.of("GET", "k"), EngineBench.GET);
  }

  private Call set(String key, String value) {
    return new Call(SLOT, Request.of("SET", key, value), EngineBench.SET);
  }

  private static void put(KeySpace keys, String value) {
    keys.put(bytes("k"), Entry.string(bytes(value), 0));
  }

  private Call send(Message message) {
    return new Call(SLOT, MessageCodec.request(message), new TransactionStep(message));
  }

  private Response ask(Message message) {
    return send(message).response();
  }

  private static Message lockMessage(TransactionId id, int waitMs) {
    return new Message.Lock(id, waitMs, 0, List.of(), Bytes.EMPTY);
  }

  private Response.Locked lock(TransactionId id) {
    return (Response.Locked) ask(lockMessage(id, WAIT_MS));
  }

  private void prepare(TransactionId id, Consumer<KeySpace> work) {
    assertThat(ask(preparation(id, lock(id), work))).isEqualTo(Response.DONE);
  }

  private Message preparation(TransactionId id, Response.Locked lock, Consumer<KeySpace> work) {
    return new Message.Prepare(id, lock.token(), OTHER_SLOT, lock.nowMs(), writes(id, lock, work));
  }

  private Message decision(TransactionId id, Response.Locked lock, String value) {
    return new Message.Decide(id, lock.token(), List.of(OTHER_SLOT), 2, lock.nowMs(),
        writes(id, lock, keys -> put(keys, value)), List.of());
  }

  private Bytes writes(TransactionId id, Response.Locked lock, Consumer<KeySpace> work) {
    try (TableKeySpace keys = new TableKeySpace(
        new TableKeySpace.Scope(TABLE, new HashSlots(1), lock.nowMs(), FeatureLevel.MAX),
        (_, reads) -> ((Response.Data) ask(new Message.Read(id, lock.token(), lock.nowMs(), Bytes.of(reads))))
            .results().array(),
        new TransactionMemory(1 << 30))) {
      work.accept(keys);
      return Bytes.of(keys.writeSets().firstEntry().getValue());
    }
  }
}
