package io.pika.cli.command.monitoring;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.doctor.Finding;
import io.pika.cli.doctor.MachineChecks;
import io.pika.cli.doctor.ManagerChecks;
import io.pika.cli.doctor.ProcessChecks;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalCluster;
import io.pika.cli.local.Member;
import io.pika.cli.local.Ports;
import io.pika.cli.show.Cells;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

@Command(name = "doctor", mixinStandardHelpOptions = true, description = {
    "Check the machine, processes, manager and nodes for problems.",
    "Each check prints ok, warn or fail, with a suggested fix. Exits with 1 if a check fails."}, footer = {
        "", "Examples:", "  ./pika doctor", "  ./pika doctor --manager http://10.0.0.1:9300 --token-file t"})
public final class DoctorCommand implements Callable<Integer> {
  private static final int DEFAULT_NODES = 3;

  private final Surroundings surroundings;

  @Mixin private final ManagerOptions manager = new ManagerOptions();

  @Mixin private final OutputOptions output = new OutputOptions();

  public DoctorCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Screen screen = output.screen(surroundings);
    LocalCluster cluster = surroundings.cluster(surroundings.dir(manager.dir));
    Optional<ClusterDir.Description> local = cluster.dir().description();
    List<Finding> findings = new ArrayList<>();
    List<Member> nodes = cluster
        .members(local.orElse(new ClusterDir.Description(DEFAULT_NODES, Ports.DEFAULT_BASE))).stream()
        .filter(member -> !(member instanceof Member.Manager)).toList();
    findings.addAll(new MachineChecks(cluster.dir(), cluster.programs(), InstantSource.system())
        .look(nodes));
    if (local.isPresent()) {
      findings.addAll(new ProcessChecks(cluster, local.get()).look());
    }
    findings.addAll(new ManagerChecks(manager.api(surroundings)).look());
    show(screen, findings);
    return findings.stream().anyMatch(each -> each.level() == Finding.Level.FAIL)
        ? ExitCode.FAILED
        : ExitCode.OK;
  }

  private static void show(Screen screen, List<Finding> findings) {
    if (screen.form() == OutputForm.JSON) {
      ArrayNode all = JsonMapper.shared().createArrayNode();
      findings.forEach(finding -> all.add(finding.json()));
      screen.json(all);
      return;
    }
    for (Finding finding : findings) {
      screen.say(
          String.format("%-4s  %-11s %s", finding.level().name().toLowerCase(Locale.ROOT), finding.label(),
              finding.message()));
      if (!finding.advice().isEmpty()) {
        screen.say("                  -> " + finding.advice());
      }
    }
    long failed = findings.stream().filter(each -> each.level() == Finding.Level.FAIL).count();
    long warned = findings.stream().filter(each -> each.level() == Finding.Level.WARN).count();
    screen.say(failed + " failed, " + Cells.count(warned, "warnings") + ", "
        + (findings.size() - failed - warned) + " ok");
  }
}
