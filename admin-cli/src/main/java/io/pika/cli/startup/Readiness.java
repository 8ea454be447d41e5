package io.pika.cli.startup;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.show.Progress;
import io.pika.manager.rest.body.ServerlessBody;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Waits until the manager reports that a part of the serverless stack is usable. */
final class ServerlessReadiness {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  /** Longer than the retry intervals of the provisioner and the storage servers, so that the error is not a stale one. */
  private static final Duration LASTING_ERROR = Duration.ofSeconds(30);

  /** @param error the cause that the manager names; empty if there is none */
  private record State(boolean ready, String error) {}

  private final ManagerApi api;
  private final Progress progress;
  private final long deadline;

  ServerlessReadiness(ManagerApi api, Progress progress, Duration timeout) {
    this.api = api;
    this.progress = progress;
    this.deadline = System.nanoTime() + timeout.toNanos();
  }

  /** Also waits until a wiped node has taken its predecessor's place in every group. */
  void awaitWal(int minMembers) throws LocalTrouble, ApiException, InterruptedException {
    await("the WAL", view -> new State(
        !view.walGroups().isEmpty()
            && view.walGroups().stream()
                .allMatch(group -> group.state().equals("healthy") && group.members().size() >= minMembers),
        firstError(view.walGroups().stream().map(ServerlessBody.WalGroup::error))));
  }

  void awaitStorage() throws LocalTrouble, ApiException, InterruptedException {
    await("storage", view -> {
      String error = firstError(liveStorage(view).map(ServerlessBody.Storage::error));
      return new State(error.isEmpty() && liveStorage(view).findAny().isPresent(), error);
    });
  }

  void awaitPool() throws LocalTrouble, ApiException, InterruptedException {
    await("the compute pool", view -> {
      ServerlessBody.Pool pool = view.pool();
      return new State(pool.idle() >= Math.min(pool.target(), pool.max() - pool.assigned()), pool.error());
    });
  }

  boolean reportsStoreError(String nodeName) throws ApiException, InterruptedException {
    return liveStorage(status()).anyMatch(each -> each.name().equals(nodeName) && !each.error().isEmpty());
  }

  private ServerlessBody status() throws ApiException, InterruptedException {
    return api.get("/serverless", ServerlessBody.class);
  }

  private void await(String part, Function<ServerlessBody, State> check)
      throws LocalTrouble, ApiException, InterruptedException {
    long lastWithoutError = System.nanoTime();
    for (State state = check.apply(status()); !state.ready(); state = check.apply(status())) {
      long now = System.nanoTime();
      if (state.error().isEmpty()) {
        lastWithoutError = now;
      }
      String cause = state.error().isEmpty() ? "" : ": " + state.error();
      if (now - deadline > 0 || now - lastWithoutError > LASTING_ERROR.toNanos()) {
        throw new LocalTrouble(part + " is not ready" + cause,
            List.of(
                "The cluster keeps running. See ./pika serverless and ./pika logs, then run ./pika up again."));
      }
      progress.waiting("waiting for " + part);
      Thread.sleep(POLL_INTERVAL);
    }
    progress.done(part + " is ready");
  }

  private static Stream<ServerlessBody.Storage> liveStorage(ServerlessBody view) {
    return view.storage().stream().filter(server -> server.state().equals("alive"));
  }

  private static String firstError(Stream<String> errors) {
    return errors.filter(error -> !error.isEmpty()).findFirst().orElse("");
  }
}
