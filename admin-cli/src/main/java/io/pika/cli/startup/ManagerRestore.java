package io.pika.cli.startup;

import io.pika.cli.api.ApiException;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalCluster;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.Member;
import io.pika.cli.show.Progress;
import io.pika.cli.show.Screen;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Restores the metadata of a local cluster, and brings the cluster up. */
public final class ManagerRestore {
  /** Runs the manager's restore with the manager's settings as arguments, and returns its exit code. */
  public interface Tool {
    int run(List<String> settings) throws IOException, InterruptedException;
  }

  private ManagerRestore() {}

  /** Returns the tool's exit code. After a failure the nodes keep running, for the next attempt. */
  public static int run(LocalCluster cluster, Screen screen, Duration timeout, Tool tool)
      throws IOException, LocalTrouble, ApiException, InterruptedException {
    ClusterDir.Description description = cluster.dir().description().orElseThrow(() -> new LocalTrouble(
        "there is no cluster in " + cluster.dir().root() + "; for a deployed manager, give its --config"));
    if (description.isStandalone()) {
      throw new LocalTrouble(
          "a standalone server's metadata cannot be restored in place; run ./pika up --standalone --recover"
              + " on an empty directory, with the same object store and master key");
    }
    try (LocalCluster.Hold _ = cluster.hold()) {
      List<Member.Fixed> stopped = new ArrayList<>(cluster.missing(description));
      if (!stopped.containsAll(description.managers())) {
        throw new LocalTrouble("a manager is running; a restore is for one whose metadata is lost");
      }
      cluster.checkPorts(stopped, description.ports());
      stopped.removeAll(description.managers());
      for (Member node : stopped) {
        cluster.start(node, description);
      }
      int exitCode = tool.run(cluster.arguments(new Member.Manager(), description));
      if (exitCode == 0) {
        try (Progress progress = new Progress(screen)) {
          new Startup(cluster, progress, timeout).run(description)
              .forEach(warning -> screen.hint("warning: " + warning));
        }
      }
      return exitCode;
    }
  }
}
