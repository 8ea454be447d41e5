package io.pika.manager.control;

import io.pika.core.rpc.EndOrder;
import io.pika.core.rpc.HandOverOrder;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.core.rpc.PositionsOrder;
import io.pika.core.rpc.ReplicaPosition;
import io.pika.core.rpc.SlotsAsked;
import io.pika.manager.plan.Ballot;
import io.pika.manager.plan.Failover.Asked;
import io.pika.manager.plan.HandOver;
import io.pika.manager.state.request.LeadershipRequest;
import io.pika.manager.state.request.LeadershipRequest.SlotSpan;
import io.pika.manager.state.request.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lines to nodes, and what they answered. One order to a node at a time; one that is not answered is sent anew. Soft:
 * answers are of a process, and are gone with this one. Thread-safe.
 */
public final class NodeOrders implements Ballot {
  private static final Logger LOG = LoggerFactory.getLogger(NodeOrders.class);
  /** So that an answer is a message of some hundred kilobytes. */
  static final int SLOTS_AN_ORDER = 4096;
  private static final long WORTH_WAITING_NANOS = Duration.ofMillis(500).toNanos();
  private static final long SENT_ANEW_NANOS = Duration.ofSeconds(2).toNanos();
  /** Requests wait meanwhile: rather later than for long. Where followers are slow, twice as long each time. */
  private static final int FIRST_PATIENCE_MS = 40;
  private static final long FULL_LINE_POLL_MS = 5;
  private static final int LONGEST_PATIENCE_MS = 320;
  /** Slots that a process is given to lead at once: few at first, while it is not warm, then twice as many each time. */
  static final int FIRST_PORTION = 1;
  static final int LARGEST_PORTION = 64;
  /** Clients that have waited for one portion catch up before the next one: else their waits add up. */
  private static final long BETWEEN_PORTIONS_NANOS = Duration.ofMillis(50).toNanos();
  /** After one that came to nothing. */
  private static final long NEXT_HAND_OVER_NANOS = Duration.ofMillis(500).toNanos();

  private final Map<Integer, Attendant> attendants = new HashMap<>();
  private final Map<Long, CompletableFuture<OrderAnswer>> questions = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;
  private final int firstPortion;
  private long lastId;

  /** Where orders to one process go; must not block, and may drop what cannot be sent. */
  public interface Line {
    void send(Order order);

    /** Whether an order would be dropped now, because earlier ones have not left. */
    default boolean isFull() {
      return false;
    }

    /** The term is over; the node opens another line, to whoever leads then. */
    void end();
  }

  private static final class Attendant {
    private final long process;
    private @Nullable Line line;
    private @Nullable Order unanswered;
    private long sentNanos;
    /** What the unanswered order is about, when it is to hand over. */
    private @Nullable HandOver handOver;
    /** What is to be handed over after that. */
    private @Nullable HandOver rest;
    /** How many slots it is given at once, the next time. */
    private int portion;
    private long noHandOverUntilNanos;
    private int patienceMs = FIRST_PATIENCE_MS;
    private boolean isEnding;
    private final Map<Slot, Promise> promises = new HashMap<>();

    Attendant(long process, int portion, long nowNanos) {
      this.process = process;
      this.portion = portion;
      this.noHandOverUntilNanos = nowNanos;
    }
  }

  private record Slot(int table, int slot) {}

  private record Promise(long epoch, Answer answer) {}

  /** @param firstPortion of slots that a process is given to lead */
  NodeOrders(LongSupplier nanoTime, int firstPortion) {
    this.nanoTime = nanoTime;
    this.firstPortion = firstPortion;
  }

  /** A line is open; it replaces an earlier one of the node. What was asked on that one is asked again. */
  public synchronized void attends(int node, long process, Line line) {
    Attendant known = attendants.get(node);
    Attendant attendant = known != null && known.process == process
        ? known
        : new Attendant(process, firstPortion, nanoTime.getAsLong());
    attendant.line = line;
    attendant.unanswered = null;
    attendants.put(node, attendant);
  }

  /** The line is closed; nothing happens when there is another one by now. */
  public synchronized void left(int node, Line line) {
    Attendant attendant = attendants.get(node);
    if (attendant != null && attendant.line == line) {
      attendant.line = null;
      attendant.unanswered = null;
    }
  }

  /** Whether the node had a control stream in this term and has none now. */
  synchronized boolean hasDisconnected(int node) {
    Attendant attendant = attendants.get(node);
    return attendant != null && attendant.line == null;
  }

  public synchronized void ask(int node, List<Asked> slots) {
    Attendant attendant = attendants.get(node);
    if (attendant == null || attendant.line == null) {
      return;
    }
    PositionsOrder.Builder positions = PositionsOrder.newBuilder();
    int left = SLOTS_AN_ORDER;
    for (Asked asked : slots) {
      int to = Math.min(asked.to(), asked.from() + left - 1);
      if (to >= asked.from()) {
        positions.addSlots(SlotsAsked.newBuilder().setTable(asked.table()).setFrom(asked.from()).setTo(to)
            .setEpoch(asked.epoch()));
        left -= to - asked.from() + 1;
      }
    }
    send(attendant, attendant.line, Order.newBuilder().setPositions(positions), null);
  }

  private void send(Attendant attendant, Line line, Order.Builder order, @Nullable HandOver handOver) {
    Order numbered = order.setId(++lastId).build();
    attendant.unanswered = numbered;
    attendant.handOver = handOver;
    attendant.sentNanos = nanoTime.getAsLong();
    line.send(numbered);
  }

  /**
   * Has a leader let go of slots, if it can be asked now; else it is planned again. In portions, since requests for all slots of one wait
   * until it is decided who leads them.
   */
  synchronized void handOver(HandOver whole) {
    int leader = whole.leader().node();
    Attendant attendant = attendants.get(leader);
    if (attendant == null || attendant.line == null || !canBeAsked(leader, whole.leader().process())
        || nanoTime.getAsLong() - attendant.noHandOverUntilNanos < 0) {
      return;
    }
    Attendant heir = attendants.get(whole.heir().node());
    int portion = heir == null ? firstPortion : heir.portion;
    if (heir != null) {
      heir.portion = Math.min(2 * portion, LARGEST_PORTION);
    }
    HandOver handOver = whole.first(portion);
    attendant.rest = whole.after(portion);
    HandOverOrder.Builder order = HandOverOrder.newBuilder().setHeir(handOver.heir().node())
        .setPatienceMs(attendant.patienceMs);
    handOver.slots().forEach(slots -> order.addSlots(SlotsAsked.newBuilder().setTable(handOver.table())
        .setFrom(slots.from()).setTo(slots.to()).setEpoch(handOver.epoch())));
    send(attendant, attendant.line, Order.newBuilder().setHandOver(order), handOver);
  }

  /**
   * The next portions, where it is time. To be called again and again, after the answers to the last ones were decided about.
   */
  synchronized void goOn() {
    for (Attendant attendant : attendants.values()) {
      HandOver rest = attendant.rest;
      if (rest != null && attendant.unanswered == null
          && nanoTime.getAsLong() - attendant.noHandOverUntilNanos >= 0) {
        attendant.rest = null;
        handOver(rest);
      }
    }
  }

  /**
   * Takes the answer of a leader that was to let go of slots.
   *
   * @return what is to be decided now, at once: nobody serves these slots; null: nothing was let go of, or it was no such answer
   */
  public synchronized LeadershipRequest.@Nullable HandOver handedOver(int node, long process,
      OrderAnswer answer) {
    Attendant attendant = attendants.get(node);
    if (attendant == null || attendant.unanswered == null || attendant.process != process
        || attendant.unanswered.getId() != answer.getId() || attendant.handOver == null) {
      return null;
    }
    HandOver asked = attendant.handOver;
    attendant.unanswered = null;
    attendant.handOver = null;
    List<SlotSpan> letGo = answer.getHandOver().getLetGoList().stream()
        .filter(slots -> slots.getTable() == asked.table() && slots.getEpoch() == asked.epoch())
        .map(slots -> new SlotSpan(slots.getFrom(), slots.getTo())).toList();
    String why = answer.getRefusal() + answer.getHandOver().getWhy();
    attendant.noHandOverUntilNanos = nanoTime.getAsLong() + BETWEEN_PORTIONS_NANOS;
    attendant.patienceMs = why.isEmpty()
        ? FIRST_PATIENCE_MS
        : Math.min(2 * attendant.patienceMs, LONGEST_PATIENCE_MS);
    if (!why.isEmpty()) {
      LOG.info("node {} did not transfer the leadership of all requested slots; retrying: {}", node, why);
      attendant.noHandOverUntilNanos = nanoTime.getAsLong() + NEXT_HAND_OVER_NANOS;
      attendant.rest = null;
    }
    return letGo.isEmpty()
        ? null
        : new LeadershipRequest.HandOver(asked.table(), letGo, asked.epoch(), asked.leader(), asked.heir());
  }

  /** Asks a node something that changes nothing, and waits for the answer; null: there is none in time. */
  public @Nullable OrderAnswer question(int node, Order.Builder question, Duration patience)
      throws InterruptedException {
    CompletableFuture<OrderAnswer> answer = new CompletableFuture<>();
    long deadline = System.nanoTime() + patience.toNanos();
    if (!questionWhenNotFull(node, question, answer, deadline)) {
      return null;
    }
    try {
      return answer.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException silent) {
      return null;
    } finally {
      answer.cancel(false);
    }
  }

  /** A question is sent only once, so it waits while a large one before it fills the line. */
  private synchronized boolean questionWhenNotFull(int node, Order.Builder question,
      CompletableFuture<OrderAnswer> answer, long deadlineNanos) throws InterruptedException {
    while (attendants.get(node) instanceof Attendant attendant && attendant.line != null
        && attendant.line.isFull() && deadlineNanos - System.nanoTime() > 0) {
      wait(FULL_LINE_POLL_MS);
    }
    return question(node, question, answer);
  }

  /**
   * The same without waiting; false: the node cannot be asked now. It may be asked several times for one answer.
   *
   * @param answer to be cancelled by who does not want it any more
   */
  synchronized boolean question(int node, Order.Builder question, CompletableFuture<OrderAnswer> answer) {
    Attendant attendant = attendants.get(node);
    if (attendant == null || attendant.line == null) {
      return false;
    }
    long id = ++lastId;
    questions.put(id, answer);
    answer.whenComplete((any, failure) -> questions.remove(id));
    attendant.line.send(question.setId(id).build());
    return true;
  }

  /** Says whether it was new. An answer to an order that was sent anew since is none: the later one will come, too. */
  public synchronized boolean answered(int node, long process, OrderAnswer answer) {
    CompletableFuture<OrderAnswer> question = questions.get(answer.getId());
    if (question != null) {
      question.complete(answer);
      return false;
    }
    Attendant attendant = attendants.get(node);
    Order order = attendant == null ? null : attendant.unanswered;
    if (attendant == null || order == null || attendant.process != process
        || order.getId() != answer.getId()) {
      return false;
    }
    if (!answer.getRefusal().isEmpty()) {
      LOG.warn("node {} did not report its log positions: {}; retrying", node, answer.getRefusal());
      return false;
    }
    attendant.unanswered = null;
    List<Slot> slots = new ArrayList<>();
    List<Long> epochs = new ArrayList<>();
    for (SlotsAsked asked : order.getPositions().getSlotsList()) {
      for (int slot = asked.getFrom(); slot <= asked.getTo(); slot++) {
        slots.add(new Slot(asked.getTable(), slot));
        epochs.add(asked.getEpoch());
      }
    }
    List<ReplicaPosition> positions = answer.getPositions().getPositionsList();
    for (int i = 0; i < Math.min(slots.size(), positions.size()); i++) {
      ReplicaPosition position = positions.get(i);
      if (slots.get(i).equals(new Slot(position.getTable(), position.getSlot()))) {
        attendant.promises.put(slots.get(i), new Promise(epochs.get(i), new Answer(position.getEpoch(),
            position.getIndex(), position.getDigest(), position.getInCopy(), position.getRefused())));
      }
    }
    return true;
  }

  synchronized void close() {
    attendants.values().forEach(attendant -> {
      if (attendant.line != null) {
        attendant.line.end();
      }
    });
    attendants.clear();
  }

  /** Makes a running election ask the replicas of a table again. */
  public synchronized void forgetAnswers(int table) {
    attendants.values()
        .forEach(attendant -> attendant.promises.keySet().removeIf(slot -> slot.table() == table));
  }

  /** All elections are over. */
  synchronized void forgetAnswers() {
    attendants.values().forEach(attendant -> attendant.promises.clear());
  }

  /** Has a process end; said again while it is there and the planner asks. */
  synchronized void restart(Request.Voter told) {
    Attendant attendant = attendants.get(told.node());
    long now = nanoTime.getAsLong();
    if (attendant == null || attendant.line == null || attendant.process != told.process()
        || attendant.isEnding && now - attendant.sentNanos < SENT_ANEW_NANOS) {
      return;
    }
    LOG.info("asking node {} to restart", told.node());
    attendant.isEnding = true;
    attendant.sentNanos = now;
    attendant.line
        .send(Order.newBuilder().setId(++lastId).setEnd(EndOrder.newBuilder().setAgain(true)).build());
  }

  /** A node that was removed is told so, and ends. One that does not hear it is refused from now on. */
  synchronized void dismiss(int node) {
    Attendant attendant = attendants.remove(node);
    if (attendant != null && attendant.line != null) {
      attendant.line.send(Order.newBuilder().setId(++lastId).setEnd(EndOrder.getDefaultInstance()).build());
    }
  }

  @Override
  public synchronized @Nullable Answer answer(int node, long process, int table, int slot, long epoch) {
    Attendant attendant = attendants.get(node);
    Promise promise = attendant == null || attendant.process != process
        ? null
        : attendant.promises.get(new Slot(table, slot));
    return promise == null || promise.epoch() != epoch ? null : promise.answer();
  }

  @Override
  public synchronized boolean canBeAsked(int node, long process) {
    Attendant attendant = attendants.get(node);
    return attendant != null && attendant.process == process && attendant.line != null
        && (attendant.unanswered == null || nanoTime.getAsLong() - attendant.sentNanos > SENT_ANEW_NANOS);
  }

  @Override
  public synchronized boolean owesAnAnswer(int node) {
    Attendant attendant = attendants.get(node);
    return attendant != null && attendant.line != null && attendant.unanswered != null
        && nanoTime.getAsLong() - attendant.sentNanos <= WORTH_WAITING_NANOS;
  }
}
