package io.pika.cli.startup;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.api.StoreRead;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.Member;
import io.pika.cli.show.Progress;
import io.pika.manager.rest.body.NodeBody;
import io.pika.manager.rest.body.ServerlessBody;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Waits until the manager reports that a part of the cluster is usable. */
final class Readiness {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
  /** Longer than the retry intervals of the provisioner and the storage servers, so that the error is not a stale one. */
  private static final Duration LASTING_ERROR = Duration.ofSeconds(30);
  /** For a store that answers, but lacks a required behavior. Longer than the interval of its checks. */
  private static final Duration LASTING_REFUSAL = Duration.ofSeconds(8);
  private static final Pattern CREDENTIAL_ERROR = Pattern.compile("credentials|access denied|role could not");

  /** @param error the cause that the manager names; empty if there is none */
  private record State(boolean ready, String error) {}

  private interface Check {
    State run() throws ApiException, InterruptedException;
  }

  private final ManagerApi api;
  private final Progress progress;
  private final long deadline;

  Readiness(ManagerApi api, Progress progress, Duration timeout) {
    this.api = api;
    this.progress = progress;
    this.deadline = System.nanoTime() + timeout.toNanos();
  }

  /** Also waits until a wiped node has taken its predecessor's place in every group. */
  void awaitWal(int minMembers) throws LocalTrouble, ApiException, InterruptedException {
    await("the WAL", () -> {
      List<ServerlessBody.WalGroup> groups = status().walGroups();
      return new State(!groups.isEmpty()
          && groups.stream()
              .allMatch(group -> group.state().equals("healthy") && group.members().size() >= minMembers),
          firstError(groups.stream().map(ServerlessBody.WalGroup::error)));
    });
  }

  void awaitStorage() throws LocalTrouble, ApiException, InterruptedException {
    await("storage", this::storage);
  }

  /** Waits for the storage servers' first check, and returns why the object store cannot be used; empty if it can. */
  String storeError() throws ApiException, InterruptedException {
    State state = storage();
    while (!state.ready() && state.error().isEmpty() && System.nanoTime() - deadline < 0) {
      progress.waiting("waiting for storage");
      Thread.sleep(POLL_INTERVAL);
      state = storage();
    }
    return state.error();
  }

  /** Waits until storage works or its credentials are rejected. Any other error may date from an outage that has ended. */
  boolean storeRejectsCredentials() throws LocalTrouble, ApiException, InterruptedException {
    return !poll("storage", this::storage, state -> CREDENTIAL_ERROR.matcher(state.error()).find()).ready();
  }

  /** A server names its object store only once it has checked it. */
  private State storage() throws ApiException, InterruptedException {
    List<ServerlessBody.Storage> servers = liveStorage(status()).toList();
    String reported = firstError(servers.stream().map(ServerlessBody.Storage::error));
    if (!reported.isEmpty() || servers.isEmpty()
        || servers.stream().anyMatch(server -> server.objectStore().isEmpty())) {
      return new State(false, reported);
    }
    String error = StoreRead.error(api);
    return new State(error.isEmpty(), error);
  }

  void awaitPool() throws LocalTrouble, ApiException, InterruptedException {
    await("the compute pool", () -> {
      ServerlessBody.Pool pool = status().pool();
      return new State(pool.idle() >= Math.min(pool.target(), pool.max() - pool.assigned()), pool.error());
    });
  }

  /**
   * Waits until the manager counts every node as alive. One that it refuses still answers on its own ports.
   *
   * @return the problems that the nodes report
   */
  List<String> awaitNodes(ClusterDir.Description cluster)
      throws LocalTrouble, ApiException, InterruptedException {
    await(cluster.isStandalone() ? "the server" : "the cluster", () -> {
      List<NodeBody> alive = api.nodes().stream().filter(NodeBody::isAlive).toList();
      List<String> absent = cluster.isStandalone()
          ? Stream.of("gateway", "compute")
              .filter(role -> alive.stream().noneMatch(node -> node.roles().contains(role))).toList()
          : cluster.members().stream().filter(Member.Numbered.class::isInstance)
              .filter(member -> alive.stream()
                  .noneMatch(node -> node.name().equals(member.name()) || cluster.isNodeOf(member, node)))
              .map(Member::name).toList();
      return new State(absent.isEmpty(),
          absent.isEmpty() ? "" : "the manager gets no heartbeats from " + String.join(", ", absent));
    });
    List<String> problems = new ArrayList<>();
    for (NodeBody node : api.nodes()) {
      NodeBody.Report report = node.report();
      if (node.isAlive() && report != null && !report.trouble().isEmpty()) {
        problems.add(node.label() + " reports: " + report.trouble());
      }
    }
    return problems;
  }

  boolean reportsStoreError(String nodeName) throws ApiException, InterruptedException {
    return liveStorage(status()).anyMatch(each -> each.name().equals(nodeName) && !each.error().isEmpty());
  }

  private ServerlessBody status() throws ApiException, InterruptedException {
    return api.get("/serverless", ServerlessBody.class);
  }

  private void await(String part, Check check)
      throws LocalTrouble, ApiException, InterruptedException {
    poll(part, check, _ -> false);
    progress.done(part + " is ready");
  }

  /** Returns the first state that is ready or final. */
  private State poll(String part, Check check, Predicate<State> isFinal)
      throws LocalTrouble, ApiException, InterruptedException {
    long lastWithoutError = System.nanoTime();
    State state = check.run();
    for (; !state.ready() && !isFinal.test(state); state = check.run()) {
      long now = System.nanoTime();
      if (state.error().isEmpty()) {
        lastWithoutError = now;
      }
      String cause = state.error().isEmpty() ? "" : ": " + state.error();
      Duration grace = state.error().contains("cannot be used:") ? LASTING_REFUSAL : LASTING_ERROR;
      if (now - deadline > 0 || now - lastWithoutError > grace.toNanos()) {
        throw new LocalTrouble(part + " is not ready" + cause,
            List.of(
                "The processes keep running. See ./pika doctor and ./pika logs, then run ./pika up again."));
      }
      progress.waiting("waiting for " + part);
      Thread.sleep(state.error().isEmpty() ? POLL_INTERVAL : RETRY_INTERVAL);
    }
    return state;
  }

  private static Stream<ServerlessBody.Storage> liveStorage(ServerlessBody view) {
    return view.storage().stream().filter(server -> server.state().equals("alive"));
  }

  private static String firstError(Stream<String> errors) {
    return errors.filter(error -> !error.isEmpty()).findFirst().orElse("");
  }
}
