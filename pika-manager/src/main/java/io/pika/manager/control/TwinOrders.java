package io.pika.manager.control;

import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.core.rpc.ReplicaPosition;
import io.pika.core.rpc.TwinsAnswer;
import io.pika.core.rpc.TwinsOrder;
import io.pika.manager.plan.Observations;
import io.pika.manager.plan.Observed;
import io.pika.manager.plan.TwinsSaid;
import io.pika.manager.plan.TwinsWanted;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Has nodes make the slots that tables are to get, asks them again and again how far they are, and remembers what they said last. Soft: whoever
 * leads next asks anew. Used by the loop of its term only.
 */
final class TwinOrders {
  /** While slots are closed a node answers when it is done, at the latest after so long: clients wait. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);
  private static final long SILENT_NANOS = PATIENCE.plusMillis(500).toNanos();
  private static final long ASKED_ANEW_NANOS = Duration.ofMillis(100).toNanos();

  private final NodeOrders orders;
  private final LongSupplier nanoTime;
  private final Runnable whenAnswered;
  private final Map<Integer, Question> questions = new HashMap<>();
  private final Map<TwinsWanted, TwinsSaid> said = new HashMap<>();

  private record Question(TwinsWanted wanted, long sentNanos, CompletableFuture<OrderAnswer> answer) {}

  TwinOrders(NodeOrders orders, LongSupplier nanoTime, Runnable whenAnswered) {
    this.orders = orders;
    this.nanoTime = nanoTime;
    this.whenAnswered = whenAnswered;
  }

  /** What nodes say, with what they say of new slots. */
  Observations with(Observations others) {
    for (Question question : questions.values()) {
      if (question.answer.isDone()) {
        said.put(question.wanted, said(question.answer.join()));
      }
    }
    return new Observations() {
      @Override
      public Observed of(int node) {
        return others.of(node);
      }

      @Override
      public @Nullable TwinsSaid twins(TwinsWanted wanted) {
        return said.get(wanted);
      }
    };
  }

  /** @param wanted by the newest plan, answered or not; what was said of others is forgotten */
  void ask(List<TwinsWanted> wanted) {
    said.keySet().retainAll(wanted);
    questions.values().removeIf(question -> {
      boolean isOver = !wanted.contains(question.wanted)
          || nanoTime.getAsLong() - question.sentNanos > (question.answer
              .isDone() ? ASKED_ANEW_NANOS : SILENT_NANOS);
      if (isOver) {
        question.answer.cancel(false);
      }
      return isOver;
    });
    wanted.stream().filter(order -> !questions.containsKey(order.node())).forEach(this::ask);
  }

  private void ask(TwinsWanted wanted) {
    CompletableFuture<OrderAnswer> answer = new CompletableFuture<>();
    boolean isAsked = orders.question(wanted.node(), Order.newBuilder().setTwins(TwinsOrder.newBuilder()
        .setTable(wanted.table()).setFrom(wanted.from()).setTo(wanted.to()).setMerge(wanted.merge())
        .setClosedVersion(wanted.closedVersion()).setPatienceMs((int) PATIENCE.toMillis())), answer);
    if (isAsked) {
      questions.put(wanted.node(), new Question(wanted, nanoTime.getAsLong(), answer));
      answer.thenRun(whenAnswered);
    }
  }

  private static TwinsSaid said(OrderAnswer answer) {
    TwinsAnswer twins = answer.getTwins();
    Map<Integer, TwinsSaid.Whole> whole = new HashMap<>();
    for (ReplicaPosition each : twins.getWholeList()) {
      whole.put(each.getSlot(), new TwinsSaid.Whole(each.getEpoch(), each.getIndex(), each.getDigest()));
    }
    return new TwinsSaid(twins.getInStep(), whole, answer.getRefusal() + twins.getWhy(), twins.getFailed());
  }
}
