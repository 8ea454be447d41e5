package io.pika.node.reshard;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.WalGroup;
import io.pika.core.rate.WorkKind;
import io.pika.core.rpc.ReshardProto.ReshardAnswer;
import io.pika.core.rpc.ReshardProto.ReshardAnswer.Phase;
import io.pika.core.rpc.ReshardProto.ReshardOrder;
import io.pika.node.admission.Pacer;
import io.pika.node.compute.CommitQueues;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.store.transaction.TransactionKeys;
import io.pika.node.store.transfer.StoredRows;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One attempt of a reshard, on its own thread: copy, verify, catch up, and copy the rest when the manager has stopped the source. */
final class Attempt {
  private static final Logger LOG = LoggerFactory.getLogger(Attempt.class);
  private static final long STEP_BYTES = 16 << 20;
  private static final long SAVE_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long ROUND_PAUSE_MS = 10;
  /** The last round takes about as long as the one before it, and clients wait for it. The bound rises while rounds stay longer. */
  private static final Duration SHORT_ROUND = Duration.ofMillis(100);
  private static final Duration LONGEST_ROUND = Duration.ofSeconds(4);
  private static final int PARALLEL_READS = 32;
  private static final TableReads.Limits LOG_PAGE = new TableReads.Limits(1 << 15, 2 << 20,
      StoredRows.HEAD_BYTES);
  /** Error codes of a load that another attempt would get again. */
  private static final Set<String> PERMANENT = Set.of("ERR", "OOM");

  private final Reshards.Parts parts;
  private final LongAdder sentBytes;
  private final ReshardOrder order;
  private final CompletableFuture<Long> fenceEpoch = new CompletableFuture<>();
  private final CompletableFuture<Phase> ready = new CompletableFuture<>();
  private final CompletableFuture<ReshardAnswer> ended = new CompletableFuture<>();
  private final AtomicLong doneKeys = new AtomicLong();
  private volatile long totalKeys;
  private volatile Phase phase = Phase.COPYING;
  private volatile boolean cancelled;

  Attempt(Reshards.Parts parts, LongAdder sentBytes, ReshardOrder order) {
    this.parts = parts;
    this.sentBytes = sentBytes;
    this.order = order;
  }

  long number() {
    return order.getAttempt();
  }

  boolean isRunning() { return !ended.isDone(); }

  void cancel() {
    cancelled = true;
  }

  /** Waits until the manager has something to do, or for the timeout. */
  ReshardAnswer poll(ReshardOrder poll, Duration timeout) throws InterruptedException {
    if (poll.getFenceEpoch() != 0) {
      fenceEpoch.complete(poll.getFenceEpoch());
    }
    try {
      CompletableFuture.anyOf(ended, poll.getFenceEpoch() == 0 ? ready : ended).get(timeout.toNanos(),
          TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException running) {
      LOG.trace("The reshard into table {} goes on", order.getTarget(), running);
    }
    return ended.getNow(answer(phase).build());
  }

  private ReshardAnswer.Builder answer(Phase reached) {
    return ReshardAnswer.newBuilder().setPhase(reached).setDoneKeys(doneKeys.get()).setTotalKeys(totalKeys);
  }

  void run() {
    Phase outcome = Phase.INTERRUPTED;
    String error;
    try {
      ended.complete(copy(table(order.getStart().getSource()), table(order.getTarget())));
      return;
    } catch (StorageException e) {
      outcome = e.kind() == StorageException.Kind.BROKEN ? Phase.FAILED : outcome;
      error = String.valueOf(e.getMessage());
    } catch (RefusalException e) {
      outcome = PERMANENT.contains(e.reply().code()) && !cancelled ? Phase.FAILED : outcome;
      error = e.reply().text();
    } catch (WalException | InterruptedException e) {
      error = String.valueOf(e.getMessage());
    } catch (RuntimeException | OutOfMemoryError bug) {
      LOG.error("The reshard into table {} has failed", order.getTarget(), bug);
      outcome = Phase.FAILED;
      error = "internal error; see the gateway's log";
    }
    LOG.info("Attempt {} of the reshard into table {} has ended: {}", number(), order.getTarget(), error);
    ended.complete(answer(outcome).setError(error).build());
  }

  private ReshardAnswer copy(Table source, Table target)
      throws StorageException, WalException, InterruptedException {
    AtomicLong sourcePin = new AtomicLong();
    try (TableReads sourceReads = parts.storage().open(source.id(), sourcePin::get)) {
      Copy copy = new Copy(source, target, sourceReads, sourcePin);
      copy.resume();
      copy.prepare();
      copy.finish(copy.followUntilStopped());
      return answer(Phase.FINISHED).setVerified(copy.mirror.checkpoint().verified()).build();
    }
  }

  private Table table(int id) throws StorageException {
    Table table = parts.topology().table(id);
    if (table == null || table.state() == TableState.DROPPING) {
      throw StorageException.unavailable("the gateway does not know table " + id);
    }
    return table;
  }

  private void checkNotCancelled() {
    if (cancelled) {
      throw new RefusalException("TRYAGAIN the copy was cancelled");
    }
  }

  /** For the calling thread. */
  private Runnable newPace() {
    Pacer pacer = parts.admission().pacer(WorkKind.COPY);
    return () -> {
      checkNotCancelled();
      pacer.checkpoint();
    };
  }

  private int walRecovery(Table table) {
    return WalGroup.Recovery.of(parts.topology().config(), table).number();
  }

  private Wal wal(Table table) {
    return parts.wal().group(requireNonNull(table.serverless()).walGroup());
  }

  private final class Copy {
    private final Table source;
    private final Table target;
    private final AtomicLong sourcePin;
    private final List<Integer> walRecoveries;
    private final TargetSlots slots;
    private final Optional<Checkpoint> stored;
    private final Mirror mirror;
    private final Runnable pace = newPace();
    private long savedNanos = System.nanoTime();

    Copy(Table source, Table target, TableReads reads, AtomicLong sourcePin) {
      this.source = source;
      this.target = target;
      this.sourcePin = sourcePin;
      walRecoveries = List.of(walRecovery(source), walRecovery(target));
      slots = new TargetSlots(target.slots(), target::slotOf, number(), (key, request) -> {
        Table now = parts.topology().table(target.id());
        if (now == null || now.state() != TableState.CREATING) {
          return Reply.error("TRYAGAIN the table is no longer being filled");
        }
        sentBytes.add(request.rawLength());
        return parts.router().callLeader(now, key, request, 2);
      });
      stored = Checkpoint.decode(slots.claim())
          .filter(found -> found.walRecovery() == walRecoveries.getFirst());
      mirror = new Mirror(
          new Mirror.Source(source.slots(), source::slotOf, reads,
              (from, end) -> parts.storage().changesWithElements(source.id(), from, end, LOG_PAGE)),
          slots, stored.orElse(Checkpoint.start(walRecoveries.getFirst(), 0)));
    }

    /** The end is read after the claim, so the first round covers all that an earlier attempt can have written. */
    void resume() throws StorageException, WalException {
      long end = sourceEnd();
      if (stored.isEmpty() || !mirror.resume(end, Attempt.this::checkNotCancelled)) {
        restart();
      }
    }

    private long sourceEnd() throws StorageException, WalException {
      checkNotCancelled();
      if (!walRecoveries.equals(List.of(walRecovery(source), walRecovery(target)))) {
        throw StorageException.unavailable("a WAL group was recovered");
      }
      sourcePin.accumulateAndGet(mirror.checkpoint().offset(), Math::max);
      return wal(source).extent(source.id()).end();
    }

    private void restart() throws StorageException, WalException {
      mirror.restart(sourceEnd());
      mirror.save();
    }

    /** Returns when a round of the log is short, and the object store has the copy. A recovery from the bucket then finds it whole. */
    void prepare() throws StorageException, WalException, InterruptedException {
      Duration bound = SHORT_ROUND;
      long copiedEnd = -1;
      while (true) {
        long started = System.nanoTime();
        if (!mirror.catchUp(sourceEnd(), Attempt.this::checkNotCancelled)) {
          restart();
          copiedEnd = -1;
        }
        boolean isShort = System.nanoTime() - started < bound.toNanos();
        if (!mirror.hasAllKeys()) {
          report(Phase.COPYING, slots.storedKeys(), mirror.snapshot().keys());
          mirror.copyKeys(STEP_BYTES, pace);
          mirror.save();
        } else if (order.getStart().getVerify() && !mirror.checkpoint().verified()) {
          verify();
        } else {
          report(Phase.CATCHING_UP, slots.storedKeys(), slots.storedKeys());
          Wal.Extent written = wal(target).extent(target.id());
          copiedEnd = copiedEnd < 0 ? written.end() : copiedEnd;
          if (isShort && written.start() >= copiedEnd) {
            return;
          }
          bound = isShort || bound.compareTo(LONGEST_ROUND) > 0 ? bound : bound.plus(bound.dividedBy(8));
          saveIfDue();
          Thread.sleep(ROUND_PAUSE_MS);
        }
      }
    }

    private void report(Phase now, long done, long total) {
      phase = now;
      doneKeys.set(done);
      totalKeys = total;
    }

    /** The write also wakes a target that was suspended, whose log would not be uploaded. */
    private void saveIfDue() {
      if (System.nanoTime() - savedNanos > SAVE_INTERVAL_NANOS) {
        mirror.save();
        savedNanos = System.nanoTime();
      }
    }

    private void verify() throws StorageException, WalException, InterruptedException {
      // Each key is read twice.
      report(Phase.VERIFYING, 0, 2 * slots.storedKeys());
      long end = wal(target).extent(target.id()).end();
      try (TableReads reads = parts.storage().open(target.id(), () -> end)) {
        mirror.verify(new Snapshot(reads, end), doneKeys::incrementAndGet, Attempt.this::newPace);
      }
      mirror.save();
    }

    /** Returns the epoch that the manager has reserved for the fence. */
    long followUntilStopped() throws StorageException, WalException, InterruptedException {
      phase = Phase.READY;
      ready.complete(phase);
      while (true) {
        try {
          return fenceEpoch.get(ROUND_PAUSE_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException stillServing) {
          follow(sourceEnd());
        }
      }
    }

    private void follow(long end) throws StorageException {
      if (!mirror.catchUp(end, Attempt.this::checkNotCancelled)) {
        throw StorageException.unavailable("the table was flushed, or its indexes have changed");
      }
    }

    /** A suspend does not stop a writer that is cut off from the manager. The fence does, so its end is the final one. */
    void finish(long epoch) throws StorageException, WalException, InterruptedException {
      Wal.Writer writer = new Wal.Writer(source.id(), 0, source.slots() - 1, epoch, number());
      Wal.Fenced fenced = wal(source).fence(writer);
      if (!fenced.released()) {
        Thread.sleep(CommitQueues.SUCCESSOR_WAIT);
      }
      wal(source).release(writer);
      // Fails after a recovery of either WAL group.
      sourceEnd();
      follow(fenced.extent().end());
      requireNoPreparedTransaction(mirror.snapshot());
      long keys = mirror.snapshot().keys();
      if (keys != slots.storedKeys()) {
        throw StorageException
            .broken("the copy has " + slots.storedKeys() + " keys, but the table has " + keys);
      }
      report(Phase.READY, keys, keys);
    }

    /** Its client may have been answered, and only the source's next writer can apply it. */
    private void requireNoPreparedTransaction(Snapshot last) throws StorageException, InterruptedException {
      try (ExecutorService readers = Executors.newFixedThreadPool(PARALLEL_READS,
          Thread.ofVirtual().factory())) {
        List<Future<Boolean>> prepared = new ArrayList<>();
        for (int slot = 0; slot < source.slots(); slot++) {
          int asked = slot;
          prepared.add(readers.submit(() -> last.has(asked, TransactionKeys.prepared())));
        }
        for (Future<Boolean> found : prepared) {
          if (found.get()) {
            throw StorageException.unavailable("a cross-slot transaction was unfinished at the switch");
          }
        }
      } catch (ExecutionException failed) {
        throw StorageException.from(requireNonNull(failed.getCause()));
      }
    }
  }
}
