package io.pika.manager.jobs.backup;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeRole;
import io.pika.core.rpc.BackupProto.BackupAnswer;
import io.pika.core.rpc.BackupProto.BackupAnswer.State;
import io.pika.core.rpc.BackupProto.BackupOrder;
import io.pika.core.rpc.BackupProto.SlotSet;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.rules.FeatureLevels;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs backup operations on nodes. They travel on the control stream, because data nodes have no service port. Calls block, and throw
 * {@link TaskFailure} or a retryable {@link StatusRuntimeException}.
 */
public final class BackupNodes {
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration RECONNECT_PAUSE = Duration.ofMillis(100);
  private static final String SET_OBJECT_STORE = "set object-store on all data and storage nodes and restart them";

  /** Hears every answer of a node, including the last. */
  interface Listener {
    Listener NONE = (_, _) -> {};

    void answered(int node, BackupAnswer answer) throws InterruptedException;
  }

  private final Term term;
  private final Duration timeout;

  private BackupNodes(Term term, Duration timeout) {
    this.term = term;
    this.timeout = timeout;
  }

  /** For a caller who waits for the answer. */
  public static BackupNodes forRequest(Term term) {
    return new BackupNodes(term, Duration.ofSeconds(15));
  }

  static BackupNodes forJob(Term term) {
    return new BackupNodes(term, Duration.ofDays(7));
  }

  static BackupOrder.Builder order(String backup) {
    return BackupOrder.newBuilder().setBackup(backup);
  }

  /** Why the cluster can have no backups; empty if it can. */
  public Optional<Refusal> refusal() throws InterruptedException {
    if (term.state().config().featureLevel() < FeatureLevel.SERVERLESS) {
      return Optional.of(FeatureLevels.notFinalized("backups"));
    }
    boolean answered = false;
    for (int node : candidates()) {
      BackupAnswer answer = poll(node, BackupOrder.getDefaultInstance());
      if (answer != null && answer.getState() != State.NO_OBJECT_STORE) {
        return Optional.empty();
      }
      answered |= answer != null;
    }
    return answered
        ? Optional.of(Refusal.conflict("no_object_store", "backups need an object store", SET_OBJECT_STORE))
        : Optional.empty();
  }

  private List<Integer> candidates() {
    return term.state().nodes().stream().filter(node -> node.has(NodeRole.DATA) || node.has(NodeRole.STORAGE))
        .map(NodeRecord::id).filter(node -> term.reports().of(node).isAlive()).toList();
  }

  public BackupAnswer onAny(BackupOrder.Builder order) throws InterruptedException {
    return onAny(order, Listener.NONE);
  }

  /** For operations that need only the object store. */
  BackupAnswer onAny(BackupOrder.Builder order, Listener listener) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    String error = "no node with an object store is running";
    for (int node : candidates()) {
      BackupAnswer answer = await(node, order, listener, deadline);
      if (answer.getState() == State.UNAVAILABLE) {
        error = describe(node, answer);
      } else if (answer.getState() != State.NO_OBJECT_STORE) {
        return check(node, answer);
      }
      if (System.nanoTime() - deadline > 0) {
        break;
      }
    }
    throw NodeChannels.unavailable(error);
  }

  /** Returns the node's last answer, also if that is a failure. */
  BackupAnswer on(int node, BackupOrder.Builder order) throws InterruptedException {
    return await(node, order, Listener.NONE, System.nanoTime() + timeout.toNanos());
  }

  /** Runs each node's share in parallel, and returns the last answers, including failures. */
  Map<Integer, BackupAnswer> onEach(Map<Integer, SlotSet> shares,
      Function<SlotSet, BackupOrder.Builder> order, Listener listener)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      Map<Integer, Future<BackupAnswer>> calls = new TreeMap<>();
      shares.forEach((node, share) -> calls.put(node,
          threads.submit(() -> await(node, order.apply(share), listener, deadline))));
      Map<Integer, BackupAnswer> answers = new TreeMap<>();
      for (Map.Entry<Integer, Future<BackupAnswer>> call : calls.entrySet()) {
        answers.put(call.getKey(), call.getValue().get());
      }
      return answers;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } finally {
      threads.shutdownNow();
    }
  }

  private BackupAnswer await(int node, BackupOrder.Builder operation, Listener listener, long deadline)
      throws InterruptedException {
    BackupOrder order = operation.setId(UUID.randomUUID().toString()).build();
    long heardNanos = System.nanoTime();
    while (System.nanoTime() - deadline < 0) {
      BackupAnswer answer = poll(node, order);
      if (answer != null) {
        listener.answered(node, answer);
        if (answer.getState() != State.RUNNING) {
          return answer;
        }
        heardNanos = System.nanoTime();
      } else if (term.reports().of(node).isAlive()
          && System.nanoTime() - heardNanos < SILENCE_TIMEOUT.toNanos()) {
        Thread.sleep(RECONNECT_PAUSE);
      } else {
        return unavailable("it does not answer");
      }
    }
    return unavailable("the object store did not answer in time");
  }

  @Nullable
  BackupAnswer poll(int node, BackupOrder order) throws InterruptedException {
    OrderAnswer answer = term.orders().question(node, Order.newBuilder().setBackup(order), POLL_TIMEOUT);
    if (answer == null) {
      return null;
    }
    return answer.hasBackup() ? answer.getBackup() : unavailable(answer.getRefusal());
  }

  private static BackupAnswer unavailable(String error) {
    return BackupAnswer.newBuilder().setState(State.UNAVAILABLE).setError(error).build();
  }

  /** Throws unless the operation succeeded. */
  static BackupAnswer check(int node, BackupAnswer answer) {
    return switch (answer.getState()) {
      case DONE -> answer;
      case UNAVAILABLE, RUNNING -> throw NodeChannels.unavailable(describe(node, answer));
      case NO_OBJECT_STORE ->
        throw new TaskFailure("node " + node + " has no object store; " + SET_OBJECT_STORE);
      case BROKEN, GAP, UNRECOGNIZED -> throw new TaskFailure(describe(node, answer));
    };
  }

  static String describe(int node, BackupAnswer answer) {
    return "node " + node + ": " + answer.getError();
  }

  /** Shows the sum of the nodes' progress on a job. */
  static Listener progress(TaskContext job, String unit) {
    Map<Integer, BackupAnswer> latest = new HashMap<>();
    return (node, answer) -> {
      synchronized (latest) {
        latest.put(node, answer);
        job.progress(latest.values().stream().mapToLong(BackupAnswer::getDone).sum(),
            latest.values().stream().mapToLong(BackupAnswer::getTotal).sum(),
            answer.getUnit().isEmpty() ? unit : answer.getUnit());
      }
    };
  }
}
