package io.pika.manager.control;

import io.pika.core.model.NodeRole;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.core.rpc.WithdrawOrder;
import io.pika.manager.state.cluster.NodeRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/**
 * Ends the leases of silent leaders early. A leader that has no answer from here goes on only while another node backs it; so all
 * others are asked to withdraw that, and say when they did it last. Who does not answer may have done it for as long as it has a lease
 * itself. See docs/internals/replication.md. Soft, and used by the loop of its term only.
 */
final class Withdrawals {
  private static final long ASKED_ANEW_NANOS = Duration.ofMillis(300).toNanos();

  private final NodeReports reports;
  private final NodeOrders orders;
  /** By silent leader, then by who was asked. */
  private final Map<Integer, Map<Integer, Question>> questions = new HashMap<>();

  /** An answer to any of the orders will do, as long as the first one was sent after the leader's last word. */
  private static final class Question {
    private final long firstNanos;
    private final CompletableFuture<OrderAnswer> answer = new CompletableFuture<>();
    private final CompletableFuture<Long> backedLastNanos;
    private long sentNanos;

    Question(long nowNanos, ToLongFunction<OrderAnswer> backedLast) {
      firstNanos = nowNanos;
      sentNanos = nowNanos - ASKED_ANEW_NANOS;
      backedLastNanos = answer.thenApply(backedLast::applyAsLong);
    }

    boolean isAnswered() { return backedLastNanos.isDone() && !backedLastNanos.isCompletedExceptionally(); }
  }

  Withdrawals(NodeReports reports, NodeOrders orders) {
    this.reports = reports;
    this.orders = orders;
  }

  /** Asks what has to be asked, and tells the reports what is known by now. */
  void look(Collection<Integer> leaders, Collection<NodeRecord> nodes) {
    questions.entrySet().removeIf(each -> {
      boolean isOver = !reports.needsBacking(each.getKey());
      if (isOver) {
        each.getValue().values().forEach(question -> question.answer.cancel(false));
      }
      return isOver;
    });
    for (int leader : leaders) {
      NodeReports.Report report = reports.report(leader);
      if (report != null && reports.needsBacking(leader)) {
        look(leader, report.heardNanos(), nodes);
      }
    }
  }

  private void look(int leader, long heardNanos, Collection<NodeRecord> nodes) {
    Map<Integer, Question> asked = questions.computeIfAbsent(leader, any -> new HashMap<>());
    long last = later(heardNanos, reports.forgottenMayBackUntil());
    for (NodeRecord node : nodes) {
      if (node.id() != leader && node.has(NodeRole.DATA)
          && reports.mayBackUntil(node.id()) - heardNanos > 0) {
        last = later(last, backedLast(asked, leader, node.id(), heardNanos));
      }
    }
    reports.backedLast(leader, heardNanos, last);
  }

  private long backedLast(Map<Integer, Question> asked, int leader, int node, long heardNanos) {
    long now = reports.nowNanos();
    Question question = asked.get(node);
    if (question == null || question.firstNanos - heardNanos < 0) {
      question = new Question(now, answer -> backedLast(answer, heardNanos));
      Question before = asked.put(node, question);
      if (before != null) {
        before.answer.cancel(false);
      }
    }
    if (question.isAnswered()) {
      return question.backedLastNanos.join();
    }
    if (now - question.sentNanos >= ASKED_ANEW_NANOS) {
      question.sentNanos = now;
      orders.question(node, Order.newBuilder()
          .setWithdraw(WithdrawOrder.newBuilder().setNode(leader).setForMs(reports.withdrawnForMs())),
          question.answer);
    }
    // While its grant runs it may be renewed without a gap, and then it goes on backing.
    long until = reports.mayBackUntil(node);
    return now - until > 0 ? until : reports.mayBackUntil(leader);
  }

  private long backedLast(OrderAnswer answer, long heardNanos) {
    if (!answer.hasWithdraw()) {
      throw new IllegalStateException(
          "the node did not report which peer leases it extends: " + answer.getRefusal());
    }
    return answer.getWithdraw().getBacked()
        ? reports.nowNanos() - Duration.ofMillis(answer.getWithdraw().getAgoMs()).toNanos()
        : heardNanos;
  }

  private static long later(long one, long other) {
    return one - other > 0 ? one : other;
  }
}
