package io.pika.cli.local;

import io.pika.cli.show.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Starts the processes of a cluster on this machine again, once each, as they end: there nobody else does it. Meanwhile nobody else may
 * start or stop them.
 */
public final class Revival implements AutoCloseable {
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);

  private final LocalCluster cluster;
  private final ClusterDir.Description description;
  private final LocalCluster.Hold hold;
  private final Consumer<String> say;
  private final List<Member> waiting;
  private final Thread thread;

  private Revival(LocalCluster cluster, ClusterDir.Description description, Consumer<String> say)
      throws IOException, LocalTrouble {
    this.cluster = cluster;
    this.description = description;
    this.say = say;
    if (description.serverless() != null) {
      cluster.writeComputeCommand(Member.Compute.ANY, description);
    }
    this.hold = cluster.hold();
    this.waiting = new ArrayList<>(description.members());
    waiting.removeAll(cluster.missing(description));
    this.thread = Thread.ofVirtual().name("revival").start(this::run);
  }

  /** Empty where there is no cluster in the directory. @param say told of what was started, and of trouble */
  public static Optional<Revival> of(LocalCluster cluster, Consumer<String> say)
      throws IOException, LocalTrouble {
    Optional<ClusterDir.Description> description = cluster.dir().description();
    return description.isEmpty()
        ? Optional.empty()
        : Optional.of(new Revival(cluster, description.get(), say));
  }

  /**
  * Restarts the managers that still have their old process. The REST API restarts only leaders, and a successor may lead before the previous
  * leader has exited.
  */
  public synchronized void restartRemainingManagers(Progress progress, Duration timeout)
      throws IOException, LocalTrouble, InterruptedException {
    try (Bringup bringup = new Bringup(cluster, description, progress, timeout)) {
      for (Member.Manager manager : description.managers()) {
        if (waiting.remove(manager)) {
          bringup.restart(manager);
        }
      }
      bringup.keep();
    }
  }

  private synchronized void startExited() throws IOException {
    for (Member member : List.copyOf(waiting)) {
      if (cluster.running(member).isEmpty()) {
        waiting.remove(member);
        cluster.start(member, description);
      }
    }
  }

  private void run() {
    try {
      while (true) {
        startExited();
        Thread.sleep(BETWEEN_LOOKS);
      }
    } catch (InterruptedException done) {
      Thread.currentThread().interrupt();
    } catch (IOException trouble) {
      say.accept("cannot restart a process: " + trouble.getMessage() + "; run ./pika up to start it");
    }
  }

  @Override
  public void close() throws IOException {
    thread.interrupt();
    hold.close();
  }
}
