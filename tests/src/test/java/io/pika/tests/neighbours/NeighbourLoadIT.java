package io.pika.tests.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Pause;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Soak;
import io.pika.tests.neighbours.Cell.Goal;
import io.pika.tests.neighbours.Clients.Way;
import io.pika.tests.neighbours.Deployment.Kind;
import io.pika.tests.neighbours.QuietTenant.Period;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** No load of heavy tenants ends a process, takes it beyond its {@code memory}, or causes an error for a quiet tenant. */
@Soak
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads the peak RSS from /proc")
class NeighbourLoadIT {
  private static final Predicate<String> SELECTED = Pattern.compile(System.getProperty("pika.cells", ""))
      .asPredicate();
  private static final int ALONE_MS = 3000;

  private final Deployment deployment;
  private final List<Cell> cells = Stream.concat(Cells.matrix().stream(), Cells.scenarios().stream())
      .filter(cell -> SELECTED.test(cell.name())).toList();
  private final List<Tenant> heavy = new ArrayList<>();
  @SuppressWarnings("NullAway.Init") // These three are set when the deployment has started.
  private Tenant quietTenant;
  @SuppressWarnings("NullAway.Init") private Report report;
  @SuppressWarnings("NullAway.Init") private Load load;

  NeighbourLoadIT(@TempDir Path temporary) {
    this.deployment = new Deployment(temporary);
  }

  @Test
  void standalone() throws Exception {
    soak(Kind.STANDALONE);
  }

  @Test
  void cluster() throws Exception {
    soak(Kind.CLUSTER);
  }

  private void soak(Kind kind) throws Exception {
    assertThat(!cells.isEmpty() || SELECTED.test(ConnectionLeak.NAME)).as("pika.cells selects a cell")
        .isTrue();
    report = new Report(Path.of("target", "neighbours-" + kind + ".txt"));
    try {
      deployment.start(kind);
      createTenants();
      report.print("processes: " + deployment.watchProcesses());
      loadData();
      load = new Load(deployment, heavy);
      try (QuietTenant quiet = new QuietTenant(quietTenant)) {
        quiet.start();
        measure(quiet);
      }
    } finally {
      deployment.stop(Path.of("target", "neighbours-" + kind + "-logs"));
    }
    assertThat(report.failures()).isEmpty();
  }

  private void createTenants() throws IOException {
    try (AdminApi api = deployment.openApi()) {
      quietTenant = Tenant.create(api, "quiet");
      for (int i = 1; i <= Cells.MAX_TENANTS; i++) {
        heavy.add(Tenant.create(api, "heavy-" + i));
      }
      JsonNode expected = api.get(quietTenant.tablePath()).good().get("serverless");
      assertThat(expected.get("runsOn").asString()).isEqualTo("shared");
      for (Tenant tenant : heavy) {
        assertThat(api.get(tenant.tablePath()).good().get("serverless").get("computeNode"))
            .as("the node of " + tenant.name()).isEqualTo(expected.get("computeNode"));
      }
    }
  }

  private void loadData() throws IOException {
    for (int i = 0; i < heavy.size(); i++) {
      Set<Dataset> needed = new HashSet<>(Set.of(Dataset.VALUE_1_MB));
      for (Cell cell : cells) {
        if (i < cell.tenants()) {
          needed.addAll(cell.data());
        }
      }
      for (Dataset data : needed.stream().sorted().toList()) {
        data.load(heavy.get(i));
      }
    }
  }

  private void measure(QuietTenant quiet) throws IOException {
    Cell warmUp = Cells.warmUp();
    Load.Result warm = load.run(warmUp, warmUp.clients().get());
    assertThat(warm.reachedGoal()).as("every way in serves every tenant: %s", warm.summary()).isTrue();
    // Lets the compilers finish.
    Pause.millis(ALONE_MS / 2);
    report.phase(warmUp.name(), quiet.endPeriod(deployment), deployment.takePeaks(), "");
    Pause.millis(ALONE_MS);
    Period alone = quiet.endPeriod(deployment);
    report.phase("alone", alone, deployment.takePeaks(), "");
    String running = "";
    try {
      for (Cell cell : cells) {
        running = cell.name();
        run(cell, quiet);
      }
      if (SELECTED.test(ConnectionLeak.NAME)) {
        running = ConnectionLeak.NAME;
        leakConnections(quiet);
      }
    } catch (AssertionError ended) {
      report.fail(running, String.valueOf(ended.getMessage()));
    } finally {
      report.summarize(alone.latencies());
    }
  }

  private void run(Cell cell, QuietTenant quiet) throws IOException {
    List<Clients> clients = cell.clients().get();
    if (cell.name().equals(Cells.LARGE_SETS)) {
      quiet.setLargeValues();
    }
    Load.Result result = load.run(cell, clients);
    if (!result.reachedGoal()) {
      report.fail(cell.name(), "a client was not " + (cell.goal() == Goal.SERVED ? "served" : "answered"));
    }
    finish(cell.name(), Cells.recovery(clients.getFirst().way(), cell.tenants()), quiet,
        result.millis() + " ms: " + result.summary());
  }

  private void leakConnections(QuietTenant quiet) throws IOException {
    String summary;
    try (ConnectionLeak leak = new ConnectionLeak()) {
      summary = leak.fill(heavy.getFirst());
      try (RespConnection client = quietTenant.connect()) {
        RespValue reply = client.call("GET", "small");
        if (reply.isError()) {
          report.fail(ConnectionLeak.NAME, "the quiet tenant's new connection got " + reply);
        }
      } catch (IOException refused) {
        report.fail(ConnectionLeak.NAME, "the quiet tenant cannot connect: " + refused.getMessage());
      }
    }
    finish(ConnectionLeak.NAME, Cells.recovery(Way.RESP, 1), quiet, summary);
  }

  private void finish(String name, Cell recovery, QuietTenant quiet, String summary) throws IOException {
    Load.Result recovered = load.run(recovery, recovery.clients().get());
    if (!recovered.reachedGoal()) {
      report.fail(name, "a heavy tenant is not served afterwards: " + recovered.summary());
    }
    report.cell(name, quiet.endPeriod(deployment), deployment.takePeaks(),
        summary + " | served again after " + recovered.millis() + " ms");
  }
}
