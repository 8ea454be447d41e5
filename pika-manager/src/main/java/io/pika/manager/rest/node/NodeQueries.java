package io.pika.manager.rest.node;

import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.manager.control.Term;
import io.pika.manager.rest.http.ApiError;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Questions of people that only nodes can answer. Nothing comes of them. */
final class NodeQueries {
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private NodeQueries() {}

  /**
   * What several nodes answer.
   *
   * @param byNode in the order of their ids
   * @param silent those that did not answer in time
   */
  record Answers(Map<Integer, OrderAnswer> byNode, List<Integer> silent) {}

  static OrderAnswer one(Term term, int node, Order question) throws InterruptedException {
    OrderAnswer answer = term.orders().question(node, question.toBuilder(), PATIENCE);
    if (answer == null) {
      throw silent("node " + node + " did not respond");
    }
    if (!answer.getRefusal().isEmpty()) {
      throw new ApiError(503, "node_refused", "node " + node + ": " + answer.getRefusal(),
          "upgrade the node if it runs an older version");
    }
    return answer;
  }

  /** All at the same time; an error only if none answers. */
  static Answers all(Term term, Collection<Integer> nodes, Order question) throws InterruptedException {
    Map<Integer, OrderAnswer> answers = new ConcurrentHashMap<>();
    List<Thread> asking = nodes.stream().map(node -> Thread.ofVirtual().start(() -> {
      try {
        answers.put(node, one(term, node, question));
      } catch (ApiError | InterruptedException silent) {
        // it is among the silent ones then
      }
    })).toList();
    for (Thread each : asking) {
      each.join();
    }
    if (answers.isEmpty() && !nodes.isEmpty()) {
      throw silent("no node responded");
    }
    return new Answers(new TreeMap<>(answers),
        nodes.stream().filter(node -> !answers.containsKey(node)).sorted().toList());
  }

  private static ApiError silent(String message) {
    return new ApiError(503, "node_silent", message, "try again when the node is running");
  }
}
