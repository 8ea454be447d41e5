package io.pika.node.replica;

import io.pika.node.copy.Contents;
import io.pika.node.log.LogException;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.NodeLog;
import io.pika.node.log.position.SlotPosition;
import io.pika.node.replica.Message.Reason;
import io.pika.node.replica.Message.Refusal;
import io.pika.node.replica.Message.Wish;
import io.pika.node.store.transfer.ReplicaApplier;
import io.pika.node.store.transfer.ReplicaApplier.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower's side of one connection to a node that leads: which slots it follows there, and what becomes of what it is sent. One
 * thread, but for the counts.
 */
final class FollowerStream {
  private static final Logger LOG = LoggerFactory.getLogger(FollowerStream.class);
  private static final int WISHES_AT_ONCE = 1024;
  /** Slots that are copied in order are handed over as ranges, and their files do not fall inside those of their neighbors. */
  private static final Comparator<Refusal> BY_SLOT = Comparator
      .<Refusal>comparingInt(each -> each.slot().table())
      .thenComparingInt(each -> each.slot().slot());

  private final int leader;
  private final NodeLog log;
  private final Slots slots;
  private final ReplicaApplier.Fence fence;
  private final Copies copies;
  private final Counting counting;
  private final Consumer<Message> out;
  private final Map<Slot, Followed> followed = new HashMap<>();
  /**
   * End of what this node's log has of all that the leader has heard of. An acknowledgement says that this is safe: it speaks
   * for all messages before, and for what the slots had when they were asked for.
   */
  private long told;
  /** Number of the last {@link Message.Ask}, and when it was asked. */
  private long asked;
  private long askedNanos;
  private volatile UpToDate upToDate = new UpToDate(0, Map.of());
  private volatile int needCopy;
  private volatile int following;
  private volatile long records;

  private enum State {
    FOLLOWS,
    /** Not led there yet, or the stream has lost its order: asked for again. */
    RETRY, NEEDS_COPY
  }

  /** @param asked what had been asked last when the slot was asked for: answers to later questions are about it, too */
  private record Followed(long epoch, State state, long asked) {
    Followed(long epoch, State state) {
      this(epoch, state, 0);
    }

    boolean isInStream(long atEpoch) {
      return state == State.FOLLOWS && epoch == atEpoch;
    }
  }

  /** These slots, by the epochs of their leader, had at that moment all that there was. */
  private record UpToDate(long nanos, Map<Slot, Long> epochs) {}

  /** Says what there is of a slot. */
  interface Counting {
    /** Nobody is told anything. */
    Counting NONE = (slot, index, then) -> then.accept(null);

    /**
     * Looks at once, and counts later.
     *
     * @param index of the newest record that the slot must have
     * @param then any thread may call it; null: that cannot be said now
     */
    void count(Slot slot, long index, Consumer<@Nullable Contents> then);
  }

  /**
   * @param log of this node
   * @param out any thread may call it
   */
  FollowerStream(int leader, NodeLog log, Slots slots, ReplicaApplier.Fence fence, Copies copies,
      Consumer<Message> out) {
    this(leader, log, slots, fence, copies, Counting.NONE, out);
  }

  FollowerStream(int leader, NodeLog log, Slots slots, ReplicaApplier.Fence fence, Copies copies,
      Counting counting, Consumer<Message> out) {
    this.leader = leader;
    this.log = log;
    this.slots = slots;
    this.fence = fence;
    this.copies = copies;
    this.counting = counting;
    this.out = out;
  }

  /** @param epochs of all slots that are to be followed there, as this node knows them */
  void want(Map<Slot, Long> epochs) {
    List<Slot> gone = followed.keySet().stream().filter(slot -> !epochs.containsKey(slot)).toList();
    if (!gone.isEmpty()) {
      gone.forEach(followed::remove);
      out.accept(new Message.Unsubscribe(gone));
    }
    Map<Slot, Long> fresh = new HashMap<>();
    epochs.forEach((slot, epoch) -> {
      Followed known = followed.get(slot);
      if (known == null || known.epoch != epoch) {
        fresh.put(slot, epoch);
      }
    });
    subscribe(fresh);
  }

  /** Asks again for what was refused and may not be now. To be called now and then. */
  void retry() {
    Map<Slot, Long> again = new HashMap<>();
    followed.forEach((slot, known) -> {
      if (known.state == State.RETRY) {
        again.put(slot, known.epoch);
      }
    });
    subscribe(again);
  }

  /** A slot has been made whole. */
  void copied(Slot slot) {
    Followed known = followed.get(slot);
    if (known != null && known.state == State.NEEDS_COPY) {
      subscribe(Map.of(slot, known.epoch));
    }
  }

  private void subscribe(Map<Slot, Long> epochs) {
    List<Wish> wishes = new ArrayList<>();
    epochs.forEach((slot, epoch) -> {
      if (!slots.isWhole(slot)) {
        needsCopy(slot, epoch, Reason.IN_COPY, 0);
        return;
      }
      if (copies.isComing(slot, epoch)) {
        // It would take the place of records that were acknowledged meanwhile.
        followed.put(slot, new Followed(epoch, State.NEEDS_COPY));
        return;
      }
      SlotPosition here = slots.position(slot);
      told = Math.max(told, here.logEnd());
      followed.put(slot, new Followed(epoch, State.FOLLOWS, asked));
      wishes.add(new Wish(slot, epoch, here.newest(), here.digest(), here.history()));
    });
    for (int from = 0; from < wishes.size(); from += WISHES_AT_ONCE) {
      out.accept(new Message.Subscribe(
          List.copyOf(wishes.subList(from, Math.min(wishes.size(), from + WISHES_AT_ONCE)))));
    }
    count();
  }

  /** @throws LogException this node's log or disk does not take it: the connection must be given up */
  void receive(Message message) throws LogException {
    switch (message) {
      case Message.Records part -> take(part);
      case Message.TurnDown turnDown -> turnDown.refusals().stream().sorted(BY_SLOT).forEach(this::refused);
      case Message.Compare(Slot slot, long epoch, long index) -> compare(slot, epoch, index);
      case Message.UpToDate(long number, List<Slot> late) -> answered(number, late);
      case Message.Subscribe _,Message.Unsubscribe _,Message.Acknowledge _,Message.Compared _,Message.Ask _ ->
        throw new IllegalArgumentException("a leader sent a message that only a follower may send");
    }
    count();
  }

  private void compare(Slot slot, long epoch, long index) {
    Consumer<@Nullable Contents> answer = contents -> out.accept(new Message.Compared(slot, index, contents));
    Followed known = followed.get(slot);
    if (known != null && known.isInStream(epoch)) {
      counting.count(slot, index, answer);
    } else {
      answer.accept(null);
    }
  }

  /** Asks whether all that there is now has come; {@link #has} says when it has. */
  void ask(long nowNanos) {
    asked++;
    askedNanos = nowNanos;
    out.accept(new Message.Ask(asked));
  }

  private void answered(long number, List<Slot> late) {
    if (number != asked) {
      return;
    }
    Map<Slot, Long> epochs = new HashMap<>();
    followed.forEach((slot, known) -> {
      if (known.state == State.FOLLOWS && known.asked < number) {
        epochs.put(slot, known.epoch);
      }
    });
    late.forEach(epochs::remove);
    upToDate = new UpToDate(askedNanos, epochs);
  }

  /** Whether the slot has all that its leader of that epoch had at some moment since. Any thread. */
  boolean has(Slot slot, long epoch, long sinceNanos) {
    UpToDate known = upToDate;
    return known.nanos - sinceNanos >= 0 && Long.valueOf(epoch).equals(known.epochs.get(slot));
  }

  private void refused(Refusal refusal) {
    Followed known = followed.get(refusal.slot());
    if (known == null || known.epoch != refusal.epoch() || known.state != State.FOLLOWS) {
      return;
    }
    if (refusal.reason() == Reason.NOT_LED) {
      followed.put(refusal.slot(), new Followed(known.epoch, State.RETRY));
    } else {
      needsCopy(refusal.slot(), known.epoch, refusal.reason(), refusal.common());
    }
  }

  private void needsCopy(Slot slot, long epoch, Reason reason, long common) {
    followed.put(slot, new Followed(epoch, State.NEEDS_COPY));
    copies.needed(new Copies.Need(slot, leader, epoch, reason, common));
  }

  private void take(Message.Records part) throws LogException {
    List<ReplicaApplier.End> ends = part.ends().stream().filter(this::isFollowed).toList();
    ReplicaApplier.Result result = slots.take(part.records(), ends, fence);
    List<Slot> left = new ArrayList<>();
    for (int i = 0; i < ends.size(); i++) {
      Outcome outcome = result.outcomes().get(i);
      if (outcome != Outcome.TAKEN) {
        left.add(ends.get(i).slot());
        notTaken(ends.get(i), outcome);
      }
    }
    records += ends.size() - left.size();
    if (!left.isEmpty()) {
      // Before the acknowledgement, which then says nothing of them.
      out.accept(new Message.Unsubscribe(left));
    }
    told = Math.max(told, result.position());
    log.whenSafe(told, failure -> {
      if (failure == null) {
        out.accept(new Message.Acknowledge(part.number()));
      }
    });
  }

  /** What is still on the way of a slot that was let go of meanwhile is nobody's. */
  private boolean isFollowed(ReplicaApplier.End end) {
    Followed known = followed.get(end.slot());
    return known != null && known.isInStream(end.epoch());
  }

  private void notTaken(ReplicaApplier.End end, Outcome outcome) {
    switch (outcome) {
      case TAKEN -> throw new IllegalArgumentException("it was taken");
      case STALE -> followed.put(end.slot(), new Followed(end.epoch(), State.RETRY));
      case OUT_OF_ORDER -> {
        LOG.warn("Node {} sent records of table {} slot {} out of order; requesting them again",
            leader,
            end.slot().table(), end.slot().slot());
        followed.put(end.slot(), new Followed(end.epoch(), State.RETRY));
      }
      case DIFFERENT -> needsCopy(end.slot(), end.epoch(), Reason.DIFFERENT, 0);
    }
  }

  private void count() {
    int copy = 0;
    int follows = 0;
    for (Followed each : followed.values()) {
      copy += each.state == State.NEEDS_COPY ? 1 : 0;
      follows += each.state == State.FOLLOWS ? 1 : 0;
    }
    needCopy = copy;
    following = follows;
  }

  /** Slots that are in this leader's stream. Any thread. */
  int following() {
    return following;
  }

  /** Slots that can only be copied. Any thread. */
  int needCopy() {
    return needCopy;
  }

  /** Parts of messages that were taken. Any thread. */
  long taken() {
    return records;
  }
}
