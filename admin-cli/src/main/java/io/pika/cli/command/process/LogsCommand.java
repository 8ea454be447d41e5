package io.pika.cli.command.process;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Surroundings;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.LogFollower;
import io.pika.cli.local.Member;
import io.pika.cli.show.Screen;
import io.pika.core.process.LogTail;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "logs", mixinStandardHelpOptions = true, description = {
    "Show the logs of the local cluster."}, footer = {"", "Examples:",
        "  ./pika logs                 # the last lines of every log",
        "  ./pika logs node-1 -n 200",
        "  ./pika logs manager -f      # follow until Ctrl-C"})
public final class LogsCommand implements Callable<Integer> {
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(250);

  private final Surroundings surroundings;

  @Parameters(paramLabel = "PROCESS", arity = "0..1", description = "manager, node-1, gateway-1, compute-1, ... Default: all.") private @Nullable String name;

  @Option(names = {"-n",
      "--lines"}, paramLabel = "N", defaultValue = "20", description = "Lines per process. Default: ${DEFAULT-VALUE}.") private int lines;

  @Option(names = {"-f",
      "--follow"}, description = "Keep printing new lines.") private boolean follow;

  @Option(names = "--dir", paramLabel = "DIR", description = "Local cluster directory. Default: PIKA_DIR, else .pika in the checkout, or ~/.pika for a package.") private @Nullable Path dir;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public LogsCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, LocalTrouble, InterruptedException {
    ClusterDir local = surroundings.dir(dir);
    ClusterDir.Description description = local.description()
        .orElseThrow(
            () -> new LocalTrouble("there is no cluster in " + local.root() + "; ./pika up creates one"));
    List<Member> all = new ArrayList<>(description.members());
    all.addAll(local.computeMembers());
    List<Member> chosen = all.stream().filter(each -> name == null || each.name().equals(name)).toList();
    if (chosen.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "there is no process " + name + "; there are "
          + all.stream().map(Member::name).collect(Collectors.joining(", ")));
    }
    Screen screen = surroundings.screen();
    Map<Member, LogFollower> followers = new LinkedHashMap<>();
    for (Member member : chosen) {
      followers.put(member, LogFollower.atEnd(local.log(member)));
      for (String line : LogTail.read(local.log(member), lines)) {
        screen.say(labelled(chosen, member, line));
      }
    }
    while (follow) {
      if (name == null) {
        for (Member member : local.computeMembers()) {
          if (!followers.containsKey(member)) {
            followers.put(member, LogFollower.atStart(local.log(member)));
          }
        }
      }
      for (Map.Entry<Member, LogFollower> each : followers.entrySet()) {
        for (String line : each.getValue().next()) {
          screen.say(labelled(chosen, each.getKey(), line));
        }
      }
      Thread.sleep(BETWEEN_LOOKS);
    }
    return ExitCode.OK;
  }

  private static String labelled(List<Member> chosen, Member member, String line) {
    return chosen.size() == 1 ? line : member.name() + " | " + line;
  }
}
