package io.pika.node.engine.fastpath;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.node.engine.executor.DelayedReplies;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.executor.StripeGates;
import io.pika.node.engine.executor.StripeSet;
import io.pika.node.engine.replay.FrameReplies;
import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.task.Slot;
import io.pika.node.log.LogException;
import io.pika.node.store.Batch;
import io.pika.node.store.ColdKeys;
import io.pika.node.store.Overwritten;
import io.pika.node.store.Store;
import io.pika.node.store.StringsInPlace;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.RequestUnits;
import io.pika.proxy.protocol.StreakFrame;
import io.pika.proxy.protocol.StreakRequests;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs streaks, those of several clients as one batch of the store: from the bytes of requests to the bytes of replies, without an object for a
 * command. Locks, records and what replies wait for are as with the {@link SlotExecutor}.
 *
 * <p>It knows one way out of everything else: the streak ends before that command, which has done nothing and goes the general way with all behind
 * it. So it refuses nothing, and waits for nothing but the disk, before it begins. For one event loop; a hot path. See docs/internals/engine.md.
 */
public final class FastPathExecutor implements FastPath {
  private static final Logger LOG = LoggerFactory.getLogger(FastPathExecutor.class);
  /** Fewer keys in front of other commands are better off in one batch with those. */
  private static final int LEAST_OF_MORE = 8;
  /** Of one streak: it ends behind the command that makes them longer. */
  private static final int REPLY_BYTES = 256 << 10;
  /** So many batches work with the same objects. Not all: to store a reference costs several times as much once G1 takes an object for old. */
  private static final int BATCHES_ALIKE = 64;

  private final int self;
  private final Waits waits;
  private final SlotExecutor general;
  private final Store store;
  private final Leadership leadership;
  private final StreakRequests requests = new StreakRequests();
  private final Overwritten overwritten = new Overwritten();
  private final StripeSet wanted = new StripeSet();
  private final int[] slots = new int[StreakRequests.MOST];
  private final long[] epochs = new long[StreakRequests.MOST];
  /** In the first row of a request. */
  private final int[] replyEnds = new int[StreakRequests.MOST];
  private final List<FastPathBatch> streaks = new ArrayList<>();
  private final List<Reading> readings = new ArrayList<>();
  /** Null: nothing has run yet, or the last batch was taken back. */
  private @Nullable FastPathCommands commands;
  private int batchesLeft;

  /** What one thread reads from the disk, and who waits for it. */
  private record Reading(ColdKeys keys, List<FastPathBatch> streaks) {}

  /** What a run may wait for. */
  public enum Waits {
    /** Locks of short commands, and a storage server in this process. */
    SHORT, NONE
  }

  /** @param self this node's id */
  public FastPathExecutor(int self, SlotExecutor general) {
    this(self, general, Waits.SHORT);
  }

  public FastPathExecutor(int self, SlotExecutor general, Waits waits) {
    this.waits = waits;
    this.self = self;
    this.general = general;
    this.store = general.store();
    this.leadership = general.leadership();
  }

  @Override
  public boolean hasRoom() {
    return requests.hasRoom() && requests.size() < SlotExecutor.MAX_TASKS;
  }

  @Override
  public @Nullable FastPathBatch add(Table table, int protocol, ByteBuf in, StreakRequests.Filter filter,
      IntFunction<ByteBuf> buffers,
      FastPathBatch.@Nullable Waiter waiter) {
    int from = requests.size();
    int to = from;
    requests.open(in);
    int count = 0;
    for (; requests.next() && filter.admits(requests, to) && route(table, to); count++) {
      to = requests.size();
    }
    requests
        .keep(from == to || to - from < LEAST_OF_MORE && bytes(from, to) < in.readableBytes() ? from : to);
    return requests.size() == from
        ? null
        : added(table.id(), protocol, buffers.apply(count), from, waiter);
  }

  @Override
  public @Nullable FastPathBatch addForwarded(int table, int protocol, ByteBuf frame,
      IntFunction<ByteBuf> buffers) {
    int from = requests.size();
    int to = from;
    int count = 0;
    int rows = StreakFrame.rows(frame);
    requests.open(StreakFrame.requests(frame));
    for (; requests.next() && requests.size() - from <= rows; count++) {
      for (; to < requests.size(); to++) {
        slots[to] = StreakFrame.slot(frame, to - from);
        epochs[to] = StreakFrame.epoch(frame, to - from);
      }
    }
    requests.keep(to);
    return to == from ? null : added(table, protocol, buffers.apply(count), from, null);
  }

  private FastPathBatch added(int table, int protocol, ByteBuf replies, int from,
      FastPathBatch.@Nullable Waiter waiter) {
    FastPathBatch added = new FastPathBatch(table, protocol, replies, from, requests.size(), waiter);
    for (int row = from; row < requests.size() && !added.mayWrite; row++) {
      added.mayWrite = requests.command(row).spec().mayWrite();
    }
    streaks.add(added);
    return added;
  }

  /** Whether all keys of the newest request are led here. */
  private boolean route(Table table, int request) {
    for (int row = request; row < requests.size(); row++) {
      slots[row] = table.slotOf(requests.bytes(), requests.keyFrom(row), requests.keyTo(row));
      SlotRange range = table.range(slots[row]);
      epochs[row] = range.epoch();
      if (range.leader() != self) {
        return false;
      }
    }
    return true;
  }

  private int bytes(int from, int to) {
    return requests.from(to) - requests.from(from);
  }

  @Override
  public void run() {
    boolean ran = false;
    try {
      ran = !streaks.isEmpty() && lockAndRun();
      for (Reading reading : readings) {
        begin(reading);
      }
    } finally {
      endAll(ran);
    }
  }

  @Override
  public void discard() {
    endAll(false);
  }

  private void endAll(boolean ran) {
    for (FastPathBatch streak : streaks) {
      streak.to = ran ? streak.to : streak.from;
      end(streak);
    }
    streaks.clear();
    readings.clear();
    requests.keep(0);
  }

  private boolean lockAndRun() {
    for (FastPathBatch streak : streaks) {
      for (int i = streak.from; i < streak.to; i++) {
        wanted.add(store.locks().stripe(streak.table(), slots[i]));
      }
    }
    int[] stripes = wanted.takeAscending();
    boolean mayWrite = general.room().isThere();
    if (waits == Waits.NONE
        ? !general.gates().tryLock(stripes)
        : general.gates().lock(stripes) != StripeGates.OPEN) {
      return false;
    }
    try {
      return runLocked(mayWrite);
    } finally {
      store.locks().unlock(stripes);
    }
  }

  /** False: nothing has happened. */
  private boolean runLocked(boolean mayWrite) {
    long lease = leadership.lease();
    FastPathCommands running = commandsFor(requests.size());
    StringsInPlace strings = running.strings();
    Batch batch = strings.open(requests.size());
    if (waits == Waits.NONE) {
      strings.useOnlyCaches();
    }
    boolean done = false;
    try {
      batch.expect(requests.size(), bytes(0, requests.size()));
      for (FastPathBatch streak : streaks) {
        enter(streak, strings, mayWrite);
      }
      if (strings.lookAhead()) {
        setAsideCold(strings);
      }
      for (FastPathBatch streak : streaks) {
        run(streak, running, batch);
      }
      long position = batch.commit();
      done = true;
      planWaits(strings, position, lease);
    } catch (LogException | StoreException | TableGoneException | TooMuchWorkException
        | CacheMissException e) {
      LOG.debug("Streaks go the general way, which tells what is wrong: {}", e.getMessage());
    } catch (RuntimeException | OutOfMemoryError bug) {
      LOG.error("Internal error in the fast path; its commands fall back to the general path", bug);
    } finally {
      if (done) {
        strings.close();
      } else {
        commands = null;
        batch.undo();
      }
    }
    return done;
  }

  /** The records are in the log, so a failure here must neither run the commands again nor release their replies. */
  private void planWaits(StringsInPlace strings, long position, long lease) {
    Followers followers = general.followers();
    boolean isSafe = general.answers().areSafe(position, lease);
    for (FastPathBatch streak : streaks) {
      streak.pending = followers.areAsked() ? PendingCommits.of(streak, strings, followers) : null;
      streak.isSafe = isSafe && streak.pending == null;
      streak.position = position;
      streak.lease = lease;
    }
  }

  /** Records inherited from an earlier leader are left to the general path, which confirms them. */
  private boolean admits(Batch batch, int table, int slot, long epoch) {
    return general.needsNothingMore(batch, table, slot, epoch)
        && !general.oneSlot().isUnconfirmed(batch, table, slot, epoch);
  }

  private FastPathCommands commandsFor(int keys) {
    if (commands == null || --batchesLeft == 0 || !commands.strings().hasRoomFor(keys)) {
      batchesLeft = BATCHES_ALIKE;
      commands = new FastPathCommands(requests, slots,
          new StringsInPlace(store, requests.bytes(), 2 * keys, this::admits, overwritten));
    }
    return commands;
  }

  private void enter(FastPathBatch streak, StringsInPlace strings, boolean mayWrite) {
    int table = streak.table();
    for (int i = streak.from; i < streak.to; i++) {
      Command command = requests.command(i);
      if (!mayWrite && command.spec().mayWrite() || !strings.enter(i, table, slots[i], epochs[i])) {
        streak.to = requests.first(i);
        return;
      }
      strings.add(i, requests.keyFrom(i), requests.keyTo(i), FastPathCommands.reads(command));
    }
  }

  /** Those that need the disk do not run now. Their keys are read together, as far as one thread should. */
  private void setAsideCold(StringsInPlace strings) {
    Reading next = new Reading(new ColdKeys(store), new ArrayList<>());
    for (FastPathBatch streak : streaks) {
      if (streak.waiter != null && strings.addCold(streak.from, streak.to, next.keys)) {
        streak.to = streak.from;
        if (next.streaks.isEmpty()) {
          readings.add(next);
        }
        next.streaks.add(streak);
        next = next.keys.areEnough() ? new Reading(new ColdKeys(store), new ArrayList<>()) : next;
      }
    }
  }

  private void begin(Reading reading) {
    List<FastPathBatch.Waiter> waiters = new ArrayList<>(reading.streaks.size());
    reading.streaks.forEach(streak -> waiters.add(streak.waiter));
    boolean isBegun = general.readAhead(reading.keys, waiters.getFirst(),
        () -> waiters.forEach(FastPathBatch.Waiter::keysRead));
    reading.streaks.forEach(streak -> streak.waits = isBegun);
  }

  private void run(FastPathBatch streak, FastPathCommands running, Batch batch) {
    int next = streak.from;
    FrameReplies stored = streak.tag == null || next == streak.to
        ? null
        : new FrameReplies(general.replies(), streak.tag, new Slot(streak.table(), slots[next]), epochs[next],
            batch, streak.replies, span(streak));
    int writes = running.strings().writes();
    while (next < streak.to && streak.replies.writerIndex() < REPLY_BYTES
        && (stored == null || !stored.isFenced()) && running.run(next, streak.protocol, streak.replies)) {
      if (stored == null) {
        batch.endIfBegun();
      } else if (writes == running.strings().writes()) {
        stored.read(slots[next]);
      } else {
        writes = running.strings().writes();
        stored.wrote(slots[next]);
      }
      replyEnds[next] = streak.replies.writerIndex();
      next += requests.rows(next);
    }
    if (stored != null) {
      stored.end(slots[streak.from]);
    }
    streak.to = next;
  }

  private FrameReplies.Span span(FastPathBatch streak) {
    for (int row = streak.from + 1; row < streak.to; row++) {
      if (slots[row] != slots[streak.from]) {
        return FrameReplies.Span.SEVERAL_SLOTS;
      }
    }
    return FrameReplies.Span.ONE_SLOT;
  }

  /** It gets what is to be known of it when the columns are another one's. */
  private void end(FastPathBatch streak) {
    if (streak.to == streak.from) {
      streak.replies.release();
      return;
    }
    streak.requestBytes = bytes(streak.from, streak.to);
    streak.slots = Arrays.copyOfRange(slots, streak.from, streak.to);
    int count = 0;
    for (int row = streak.from; row < streak.to; row += requests.rows(row)) {
      count++;
    }
    streak.commands = new Command[count];
    streak.replyEnds = new int[count];
    if (streak.pending != null) {
      streak.rowEnds = new int[count];
    }
    for (int i = 0, row = streak.from; i < count; i++, row += requests.rows(row)) {
      streak.commands[i] = requests.command(row);
      streak.replyEnds[i] = replyEnds[row];
      if (streak.pending != null) {
        streak.rowEnds[i] = row + requests.rows(row) - streak.from;
      }
      long replyBytes = replyEnds[row] - (i == 0 ? 0L : streak.replyEnds[i - 1]);
      streak.lastRequestUnits = RequestUnits.of(streak.commands[i],
          bytes(row, row + requests.rows(row)) + replyBytes);
      streak.requestUnits += streak.lastRequestUnits;
    }
    general.hotKeys().saw(streak.table(), streak.slots, streak.from, requests);
  }

  @Override
  public void whenSafe(FastPathBatch streak, Consumer<Reply.@Nullable Err> then) {
    if (streak.position < 0) {
      then.accept(streak.settle(SlotExecutor.INTERNAL));
      return;
    }
    DelayedReplies answers = general.answers();
    Runnable committed = () -> answers.whenLeased(streak.lease, streak.table(), streak.slots,
        lost -> then.accept(streak.settle(lost)));
    answers.whenLogged(streak.position, error -> {
      if (error != null) {
        then.accept(streak.settle(error));
      } else if (streak.pending == null) {
        committed.run();
      } else {
        streak.pending.await(answers, committed);
      }
    });
  }
}
