package io.pika.cli.command.process;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Surroundings;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalCluster;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.Member;
import io.pika.cli.local.StoreSetup;
import io.pika.cli.show.Progress;
import io.pika.cli.show.Screen;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "down", mixinStandardHelpOptions = true, description = {
    "Stop the local cluster or some of its processes.",
    "Data is kept unless you give --purge. A process that does not stop in time is killed; it recovers acknowledged writes from its log."}, footer = {
        "", "Examples:",
        "  ./pika down               # stop all processes",
        "  ./pika down node-2        # stop one; ./pika up restarts it",
        "  ./pika down node-2 --kill  simulate a crash",
        "  ./pika down --purge       # stop and delete the cluster"})
public final class DownCommand implements Callable<Integer> {
  private final Surroundings surroundings;

  @Parameters(paramLabel = "PROCESS", arity = "0..*", description = "manager, node-1, gateway-1, compute-1, ... Default: all. A running manager replaces a stopped compute node.") private List<String> names = List
      .of();

  @Option(names = "--dir", paramLabel = "DIR", description = "Local cluster directory. Default: PIKA_DIR, else .pika in the checkout, or ~/.pika for a package.") private @Nullable Path dir;

  @Option(names = "--purge", description = "Also delete data, logs, settings and the backups in the default object store, after confirmation.") private boolean purge;

  @Option(names = {"-y", "--yes"}, description = "Do not ask for confirmation.") private boolean yes;

  @Option(names = "--kill", description = "Send SIGKILL instead of SIGTERM.") private boolean kill;

  @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "30", description = "Time to wait before killing a process. Default: ${DEFAULT-VALUE}.") private int timeoutSeconds;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public DownCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, LocalTrouble, InterruptedException {
    LocalCluster cluster = surroundings.cluster(surroundings.dir(dir));
    Screen screen = surroundings.screen();
    Optional<ClusterDir.Description> description = Files.isDirectory(cluster.dir().root())
        ? cluster.dir().description()
        : Optional.empty();
    if (description.isEmpty()) {
      screen.hint("there is no cluster in " + cluster.dir().root());
      return ExitCode.OK;
    }
    cluster.refuseForeground();
    List<Member> chosen = names.isEmpty()
        ? List.copyOf(description.get().members())
        : named(cluster.members(description.get()));
    if (purge && !names.isEmpty()) {
      throw usage("--purge deletes the whole cluster and cannot be combined with process names");
    }
    if (purge && !confirmed(cluster)) {
      screen.hint("nothing was stopped or deleted");
      return ExitCode.FAILED;
    }
    try (LocalCluster.Hold _ = cluster.hold()) {
      stop(cluster, chosen);
      if (names.isEmpty()) {
        // Listed only now: until the manager has stopped, it starts new ones.
        stop(cluster, cluster.runningCompute());
      }
      if (purge) {
        cluster.dir().purge();
        screen.hint("deleted " + cluster.dir().root());
        description.map(ClusterDir.Description::etcd)
            .ifPresent(etcd -> screen.hint("its metadata remains in etcd; to delete it: etcdctl --endpoints "
                + etcd.endpoints() + " del --prefix " + etcd.prefix()));
        description.map(ClusterDir.Description::store)
            .filter(setup -> !setup.equals(StoreSetup.DEFAULT))
            .ifPresent(setup -> screen
                .hint("the objects in " + setup.location(cluster.dir()) + " were not deleted"));
        if (cluster.dir().masterKey().exists()) {
          screen.hint("kept " + cluster.dir().masterKey().path()
              + ", which decrypts the objects outside the directory");
        }
      } else if (names.isEmpty()) {
        screen.hint("data stays in " + cluster.dir().root() + "; ./pika up starts it again");
      }
    }
    return ExitCode.OK;
  }

  private List<Member> named(List<Member> all) {
    List<Member> chosen = new ArrayList<>();
    for (String name : names) {
      chosen.add(all.stream().filter(each -> each.name().equals(name)).findFirst()
          .orElseThrow(() -> usage("there is no process " + name + "; there are "
              + all.stream().map(Member::name).collect(Collectors.joining(", ")))));
    }
    return chosen;
  }

  /** Nodes first and all at once: they tell the manager that they go. */
  private void stop(LocalCluster cluster, List<Member> members) throws IOException, InterruptedException {
    List<Member> order = new ArrayList<>(
        members.stream().filter(member -> !(member instanceof Member.Manager)).toList());
    Map<Member, ProcessHandle> running = new HashMap<>();
    for (Member member : members) {
      cluster.running(member).ifPresent(process -> running.put(member, process));
    }
    for (Member node : order) {
      ProcessHandle process = running.get(node);
      if (process != null && !kill) {
        process.destroy();
      }
    }
    members.stream().filter(Member.Manager.class::isInstance).forEach(order::add);
    try (Progress progress = new Progress(surroundings.screen())) {
      for (Member member : order) {
        progress.waiting("waiting for " + member.name() + " to stop");
        LocalCluster.Ending ending = kill
            ? cluster.kill(member)
            : cluster.stop(member, Duration.ofSeconds(timeoutSeconds));
        switch (ending) {
          case STOPPED -> progress.done(member.name() + " stopped");
          case KILLED -> progress.done(member.name() + " was killed"
              + (kill ? "" : ": it did not stop within " + timeoutSeconds + " s"));
          case NOT_RUNNING ->
            progress.done(member.name() + (running.containsKey(member) ? " stopped" : " was not running"));
        }
      }
    }
  }

  private boolean confirmed(LocalCluster cluster) throws IOException {
    if (yes) {
      return true;
    }
    Screen screen = surroundings.screen();
    screen.hint(
        "This deletes the cluster in " + cluster.dir().root() + " with all its data. Type yes to continue:");
    String answer = new BufferedReader(new InputStreamReader(surroundings.in(), StandardCharsets.UTF_8))
        .readLine();
    return answer != null && answer.strip().toLowerCase(Locale.ROOT).equals("yes");
  }

  private ParameterException usage(String problem) {
    return new ParameterException(spec.commandLine(), problem);
  }
}
