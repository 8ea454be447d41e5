package io.pika.manager.jobs.backup;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeRole;
import io.pika.core.model.TableState;
import io.pika.core.rpc.BackupProto.BackupAnswer;
import io.pika.core.rpc.BackupProto.BackupAnswer.State;
import io.pika.core.rpc.BackupProto.BackupOrder;
import io.pika.core.rpc.BackupProto.MarkStore;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.DeploymentRequest;
import io.pika.manager.state.request.Request.Voter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a node write the marker that identifies the object store, and records its id. Each write has a new id, so of all the places that
 * nodes may take for the store, only one ever has the recorded marker.
 */
public final class StoreMarking implements Workers.Work<String> {
  private static final Logger LOG = LoggerFactory.getLogger(StoreMarking.class);
  private static final Duration NODE_POLL = Duration.ofMillis(200);
  /** For nodes that are starting. */
  private static final Duration NODE_WAIT = Duration.ofSeconds(10);
  /** Of tables, and of backups. Several, so that one damaged table does not disqualify the store. */
  private static final int MAX_USED_PREFIXES = 8;

  /** Processes that have no {@code object-store}. The setting changes only with a restart. */
  private final Set<Voter> withoutStore = ConcurrentHashMap.newKeySet();
  private volatile String loggedError = "";

  @Override
  public Set<String> due(Term term) {
    return isUnmarked(term) && candidates(term).findAny().isPresent() ? Set.of("marker") : Set.of();
  }

  private static boolean isUnmarked(Term term) {
    return term.state().config().featureLevel() >= FeatureLevel.SAFEGUARDS
        && term.state().config().objectStoreId().isEmpty();
  }

  private Stream<NodeRecord> candidates(Term term) {
    return users(term).filter(node -> !withoutStore.contains(process(node)));
  }

  /** Storage servers first. */
  private static Stream<NodeRecord> users(Term term) {
    return term.state().nodes().stream().filter(node -> node.has(NodeRole.STORAGE) || node.has(NodeRole.DATA))
        .sorted(Comparator.comparing((NodeRecord node) -> !node.has(NodeRole.STORAGE)));
  }

  private static Voter process(NodeRecord node) {
    return new Voter(node.id(), node.startedAtMs());
  }

  @Override
  public void attempt(Term term, String item) throws InterruptedException {
    withoutStore.retainAll(users(term).map(StoreMarking::process).toList());
    BackupNodes nodes = BackupNodes.forRequest(term);
    for (int node : awaitNodesWithStore(term, nodes)) {
      if (!isUnmarked(term)) {
        return;
      }
      MarkStore mark = newMarker().addAllUsedPrefixes(usedPrefixes(term)).build();
      BackupAnswer answer = nodes.on(node, BackupOrder.newBuilder().setMarkStore(mark));
      if (answer.getState() == State.DONE) {
        TaskContext.await(term.submit(new DeploymentRequest.RecordObjectStore(mark.getStoreId())));
        return;
      }
      if (loggedError.isEmpty()) {
        loggedError = BackupNodes.describe(node, answer);
        LOG.warn("cannot mark the object store, retrying: {}", loggedError);
      }
    }
  }

  /** Polls faster than a failed attempt is repeated, so that a new cluster is marked before its first table. */
  private List<Integer> awaitNodesWithStore(Term term, BackupNodes nodes) throws InterruptedException {
    long deadline = System.nanoTime() + NODE_WAIT.toNanos();
    while (candidates(term).findAny().isPresent() && System.nanoTime() - deadline < 0) {
      List<Integer> found = new ArrayList<>();
      for (NodeRecord node : candidates(term).filter(each -> isAlive(term, each)).toList()) {
        BackupAnswer answer = nodes.poll(node.id(), BackupOrder.getDefaultInstance());
        if (answer != null && answer.getState() == State.NO_OBJECT_STORE) {
          withoutStore.add(process(node));
        } else if (answer != null && answer.getState() == State.DONE) {
          found.add(node.id());
        }
      }
      if (!found.isEmpty()) {
        return found;
      }
      Thread.sleep(NODE_POLL);
    }
    return new ArrayList<>();
  }

  private static boolean isAlive(Term term, NodeRecord node) {
    return term.reports().of(node.id()).isAlive();
  }

  /** Where an upgraded cluster has certainly written: the descriptors of serverless tables, and the newest backups. */
  private static List<String> usedPrefixes(Term term) {
    Stream<String> tables = term.state().tables().values().stream()
        .filter(
            table -> table.isServerless() && table.state() == TableState.READY && !table.needsDescriptor())
        .map(table -> table.asServerless().storage().prefix());
    Stream<String> backups = TableBackups.all(term).stream().map(table -> table.status().getNewest())
        .filter(id -> !id.isEmpty()).map(id -> "backups/catalog/" + id + "/");
    return Stream.concat(tables.limit(MAX_USED_PREFIXES), backups.limit(MAX_USED_PREFIXES)).toList();
  }

  private static MarkStore.Builder newMarker() {
    return MarkStore.newBuilder().setStoreId(UUID.randomUUID().toString());
  }

  /**
   * Marks the store that the nodes have now, whatever it holds. The caller records the id.
   *
   * @return empty if a node finds the cluster's marker, so that the store is not lost
   */
  public static Optional<String> markReplacement(Term term) throws InterruptedException {
    BackupNodes nodes = BackupNodes.forRequest(term);
    String current = term.state().config().objectStoreId();
    List<Integer> withStore = new StoreMarking().awaitNodesWithStore(term, nodes);
    for (int node : withStore) {
      if (!current.isEmpty()
          && nodes.on(node, BackupOrder.newBuilder().setFindMarker(current)).getHasMarker()) {
        return Optional.empty();
      }
    }
    String error = "no node with an object store is running";
    for (int node : withStore) {
      MarkStore mark = newMarker().setUnconditional(true).build();
      BackupAnswer answer = nodes.on(node, BackupOrder.newBuilder().setMarkStore(mark));
      if (answer.getState() == State.DONE) {
        return Optional.of(mark.getStoreId());
      }
      error = BackupNodes.describe(node, answer);
    }
    throw NodeChannels.unavailable(error);
  }
}
