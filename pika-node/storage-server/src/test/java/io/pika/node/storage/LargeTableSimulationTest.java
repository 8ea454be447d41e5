package io.pika.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The figures go to {@code target/large-table-simulation.txt}. Other runs: {@code -Dpika.large.gigabytes=10000 -Dpika.large.folds=1000
 * -Dpika.large.seed=2}.
 */
class LargeTableSimulationTest {
  private static final String SMALL_GIGABYTES = "10";
  private static final String LARGE_GIGABYTES = System.getProperty("pika.large.gigabytes", "1000");

  @TempDir Path directory;

  @Test
  void aTerabyteCostsAtMostTwiceWhatTenGigabytesCost() throws Exception {
    simulate();
    Map<String, Double> small = figures(SMALL_GIGABYTES);
    Map<String, Double> large = figures(LARGE_GIGABYTES);

    StringBuilder table = new StringBuilder();
    small.forEach((name, value) -> table
        .append(String.format(Locale.ROOT, "%-32s %10.2f %10.2f%n", name, value, large.get(name))));
    Files.writeString(Path.of("target", "large-table-simulation.txt"), table);
    assertThat(small).hasSize(8)
        .allSatisfy((name, value) -> assertThat(large.get(name)).as(name).isPositive()
            .isLessThanOrEqualTo(2 * value));
    assertThat(large.get("largest merge, MB")).isLessThanOrEqualTo(128);
    assertThat(large.get("heap, MB")).isLessThan(4);
    assertThat(large.get("requests per deleted object")).isLessThan(1);
  }

  /** With these options, a collection leaves only what is reachable. */
  private void simulate() throws Exception {
    Path log = directory.resolve("log");
    Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        // The names of the store's objects take most of it.
        "-Xmx" + (1000 + Long.parseLong(LARGE_GIGABYTES) / 2) + "m",
        "-XX:+UseSerialGC", "-XX:MarkSweepDeadRatio=0", "-XX:SoftRefLRUPolicyMSPerMB=0",
        "-XX:TieredStopAtLevel=" + (Long.parseLong(LARGE_GIGABYTES) > 1000 ? 4 : 1),
        "--enable-native-access=ALL-UNNAMED", "-cp", System.getProperty("java.class.path"),
        LargeTableSimulation.class.getName(),
        directory.toString(), System.getProperty("pika.large.folds", "120"),
        System.getProperty("pika.large.seed", "1"),
        SMALL_GIGABYTES, LARGE_GIGABYTES).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertThat(process.waitFor(Duration.ofMinutes(15))).as("the simulation has ended").isTrue();
      assertThat(process.exitValue()).as("%s", Files.readString(log)).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  private Map<String, Double> figures(String gigabytes) throws IOException {
    Map<String, Double> figures = new TreeMap<>();
    for (String line : Files.readAllLines(directory.resolve(gigabytes + ".txt"))) {
      int split = line.indexOf('=');
      figures.put(line.substring(0, split), Double.valueOf(line.substring(split + 1)));
    }
    return figures;
  }
}
