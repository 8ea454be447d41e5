package io.pika.tests.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import java.util.ArrayList;
import java.util.List;

/** Runs the program behind {@code pika meta} with the settings of a test cluster's manager. */
final class MetaCommand {
  private static final List<String> SETTINGS = List.of("dir", "rpc-port", "cluster-secret-file",
      "master-key-file");

  private final Member manager;
  private int runs;

  MetaCommand(Member manager) {
    this.manager = manager;
  }

  /** Returns what it printed. */
  String run(int expectedExitCode, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    SETTINGS.forEach(setting -> all.addAll(List.of("--set", setting + "=" + manager.setting(setting))));
    try (JavaProcess tool = JavaProcess.start("meta", manager.dir().resolveSibling("meta-" + ++runs + ".log"),
        "io.pika.manager.MetadataMain", List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"), all)) {
      assertThat(tool.awaitExit(ServerlessCluster.TIMEOUT.multipliedBy(3))).as("%s", tool.log())
          .isEqualTo(expectedExitCode);
      return tool.log();
    }
  }
}
