package io.pika.node.engine.executor;

import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.log.LogException;
import io.pika.node.store.Store;
import io.pika.node.store.api.Notification;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets out what batches came to when what they saw is safe: in this node's log, where the table asks for it at followers too, and
 * under a lease, for whose renewal it waits if need be. Until then nobody is told anything, not even of what was only read.
 */
public final class DelayedReplies {
  private static final Logger LOG = LoggerFactory.getLogger(DelayedReplies.class);

  private final Store store;
  private final Leadership leadership;
  private final Followers followers;
  private volatile Consumer<Notification> listener = announcement -> {};

  /** What a batch came to in one slot that followers must have. */
  private static final class Share {
    final long position;
    final List<Notification> announcements = new ArrayList<>();
    final List<SlotTask> tasks = new ArrayList<>();
    final List<Reply> replies = new ArrayList<>();

    long epoch;

    Share(long position) {
      this.position = position;
    }

    void add(SlotTask task, Reply reply) {
      epoch = Math.max(epoch, task.epoch());
      tasks.add(task);
      replies.add(reply);
    }
  }

  DelayedReplies(Store store, Leadership leadership, Followers followers) {
    this.store = store;
    this.leadership = leadership;
    this.followers = followers;
  }

  void listen(Consumer<Notification> told) {
    listener = told;
  }

  /** @param tasks those that were executed */
  void tell(List<SlotTask> tasks, Execution.Executed executed) {
    if (!store.log().isSafe(executed.position()) || !executed.mustBeKept().isEmpty()) {
      tellOfWaiting(tasks, executed.replies());
    }
    store.log().whenSafe(executed.position(), failure -> {
      if (failure == null && !executed.mustBeKept().isEmpty()) {
        tellByShares(tasks, executed);
        return;
      }
      Reply.Err unknown = failure == null ? null : SlotExecutor.misconf(failure);
      announce(executed.announcements(), failure);
      @Nullable Reply[] replies = executed.replies();
      for (int i = 0; i < replies.length; i++) {
        Reply reply = replies[i];
        if (reply != null && reply != BlockedClients.PARKED) {
          answer(tasks.get(i), reply, unknown, executed.lease());
        }
      }
      executed.served().forEach(waiter -> answer(waiter.task, BlockedClients.reply(waiter), unknown,
          executed.lease()));
    });
  }

  private static void tellOfWaiting(List<SlotTask> tasks, @Nullable Reply[] replies) {
    for (int i = 0; i < replies.length; i++) {
      Reply reply = replies[i];
      if (reply != null && reply != BlockedClients.PARKED) {
        tasks.get(i).reply().waits(reply);
      }
    }
  }

  /** The fast path refuses nothing, so it leaves a slot that lacks followers to the general path. */
  boolean admitsFastPath(int table, int slot) {
    return !followers.areAsked() || followers.isWritable(table, slot);
  }

  /** Whether replies that wait for no follower may leave at once. */
  public boolean areSafe(long position, long lease) {
    return store.log().isSafe(position) && leadership.holds(lease);
  }

  /** The first step of the commit wait: this node's log. */
  public void whenLogged(long position, Followers.Kept then) {
    store.log().whenSafe(position,
        failure -> then.settled(failure == null ? null : SlotExecutor.misconf(failure)));
  }

  /** The second step: the slot's followers, its raft group or the WAL. */
  public void whenCommitted(int table, int slot, long epoch, long position, Followers.Kept then) {
    followers.whenKept(table, slot, slot, epoch, position, then);
  }

  /** The last step. If the lease has run out since the commands ran, its renewal tells whether the slots are still led here. */
  public void whenLeased(long lease, int table, int[] slots, Followers.Kept then) {
    if (leadership.holds(lease)
        || Arrays.stream(slots).noneMatch(slot -> leadership.needsLease(table, slot))) {
      then.settled(null);
      return;
    }
    leadership.confirm(lease, table, slots, hasLed -> then.settled(hasLed ? null : SlotExecutor.NO_LEASE));
  }

  /** What followers need not have is told at once, whoever shares a batch with it. */
  private void tellByShares(List<SlotTask> tasks, Execution.Executed executed) {
    Map<Slot, Share> shares = new HashMap<>();
    executed.mustBeKept().forEach((slot, position) -> shares.put(slot, new Share(position)));
    Share rest = new Share(0);
    for (Notification each : executed.announcements()) {
      shares.getOrDefault(new Slot(each.table(), each.slot()), rest).announcements.add(each);
    }
    @Nullable Reply[] replies = executed.replies();
    for (int i = 0; i < replies.length; i++) {
      Reply reply = replies[i];
      if (reply != null && reply != BlockedClients.PARKED) {
        Share share = executed.refusals().get(i) ? rest : shares.getOrDefault(Slot.of(tasks.get(i)), rest);
        share.add(tasks.get(i), reply);
      }
    }
    executed.served().forEach(
        waiter -> shares.getOrDefault(Slot.of(waiter.task), rest).add(waiter.task,
            BlockedClients.reply(waiter)));
    settle(rest, executed.lease(), null);
    shares.forEach((slot, share) -> whenCommitted(slot.table(), slot.slot(), share.epoch,
        share.position,
        unknown -> settle(share, executed.lease(), unknown)));
  }

  private void settle(Share share, long lease, Reply.@Nullable Err unknown) {
    if (unknown == null) {
      announce(share.announcements, null);
    }
    for (int i = 0; i < share.replies.size(); i++) {
      answer(share.tasks.get(i), share.replies.get(i), unknown, lease);
    }
  }

  private void answer(SlotTask task, Reply reply, Reply.@Nullable Err unknown, long lease) {
    if (unknown != null || leadership.holds(lease)) {
      deliver(task, reply, unknown);
    } else {
      whenLeased(lease, task.table(), new int[]{task.slot()}, lost -> deliver(task, reply, lost));
    }
  }

  private static void deliver(SlotTask task, Reply reply, Reply.@Nullable Err instead) {
    if (instead != null) {
      reply.release();
    }
    tellOne(task, instead == null ? reply : instead.forCommand(task.request().command()));
  }

  /** What was announced in one slot. */
  void announce(int table, int slot, List<Notification> announcements, long position) {
    if (announcements.isEmpty()) {
      return;
    }
    store.log().whenSafe(position, failure -> {
      if (failure == null && followers.mustHave(table, slot, position)) {
        followers.whenKept(table, slot, slot, position, unknown -> {
          if (unknown == null) {
            announce(announcements, null);
          }
        });
      } else {
        announce(announcements, failure);
      }
    });
  }

  private void announce(List<Notification> announcements, @Nullable LogException failure) {
    if (failure != null || announcements.isEmpty()) {
      return;
    }
    try {
      announcements.forEach(listener);
    } catch (RuntimeException | Error e) {
      LOG.error("Cannot deliver keyspace events and messages", e);
    }
  }

  /** The reply of a command over a part of a table, when all that it may have seen is safe. */
  public void tell(RangeTask task, Reply reply, long lease) {
    long position = store.log().endPosition();
    store.log().whenSafe(position, failure -> {
      if (failure != null) {
        task.reply().done(SlotExecutor.misconf(failure));
      } else if (followers.areAsked()) {
        followers.whenKept(task.table(), task.from(), task.to(), task.epoch(), position,
            unknown -> answer(task, reply, unknown, lease));
      } else {
        answer(task, reply, null, lease);
      }
    });
  }

  /** How many followers have all that there is now. */
  public void count(RangeTask task, int atLeast, long timeoutMs) {
    long position = store.log().endPosition();
    store.log().whenSafe(position, failure -> {
      if (failure != null) {
        task.reply().done(SlotExecutor.misconf(failure));
      } else {
        followers.whenFollowed(task.table(), task.from(), task.to(), position, atLeast, timeoutMs,
            count -> counted(task, count));
      }
    });
  }

  private static void counted(RangeTask task, int followers) {
    if (followers == Followers.NOT_LED_HERE) {
      task.reply().refused(Verdict.NOT_LEADER);
    } else {
      task.reply().done(Reply.of(followers));
    }
  }

  private void answer(RangeTask task, Reply reply, Reply.@Nullable Err unknown, long lease) {
    if (unknown != null) {
      task.reply().done(unknown);
    } else if (followers.isSharedLog()
        && leadership.check(task.table(), task.from(), task.epoch()) == Verdict.WRONG_EPOCH) {
      // The position was read after the command ran, so a later activation of the table may have confirmed it.
      task.reply().done(SlotExecutor.NO_LEASE);
    } else if (leadership.holds(lease)) {
      task.reply().done(reply);
    } else {
      whenLeased(lease, task.table(), IntStream.rangeClosed(task.from(), task.to()).toArray(),
          lost -> task.reply().done(Objects.requireNonNullElse(lost, reply)));
    }
  }

  /** One receiver that fails does not take the others' replies with it. */
  static void tellOne(SlotTask task, Reply reply) {
    try {
      task.reply().done(reply);
    } catch (RuntimeException | Error e) {
      LOG.error("Cannot deliver the reply to {}", task.request(), e);
    }
  }
}
