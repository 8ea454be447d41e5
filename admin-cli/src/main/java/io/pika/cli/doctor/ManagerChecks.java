package io.pika.cli.doctor;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.show.Cells;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** What the manager knows: leases of the nodes, its alerts, tables that are not served. */
public final class ManagerChecks {
  private final ManagerApi api;

  public ManagerChecks(ManagerApi api) {
    this.api = api;
  }

  public List<Finding> look() throws InterruptedException {
    List<Finding> findings = new ArrayList<>();
    try {
      JsonNode nodes = api.get("/nodes").path("nodes");
      findings.add(Finding.ok("manager", "answers at " + api.base()));
      nodes.forEach(node -> {
        if (node.path("state").asString("").equals("alive") && node.path("trouble").asString("").isEmpty()) {
          findings.add(Finding.ok("node " + node.path("id").asString(),
              "is alive and holds " + Cells.count(node.path("keys").asLong(0), "keys"))
              .labelled(Cells.nodeName(node)));
        }
      });
      api.get("/alerts").path("alerts").forEach(alert -> findings.add(named(finding(alert), alert, nodes)));
      findings.addAll(tables(api.list("/tables", "tables").path("tables")));
    } catch (ApiException trouble) {
      findings.add(Finding.fail("manager", String.valueOf(trouble.getMessage()), switch (trouble.kind()) {
        case UNREACHABLE, BROKEN -> "if it should be running, see ./pika logs manager";
        case NOT_PERMITTED -> "give a valid token with --token-file or PIKA_TOKEN";
        case REFUSED, FAILED -> "./pika logs manager";
      }));
    }
    return findings;
  }

  /** What the manager finds wrong is judged there, for the console and for alarms, too. */
  private static Finding finding(JsonNode alert) {
    String subject = alert.has("node")
        ? "node " + alert.path("node").asString()
        : alert.has("table") ? "table " + alert.path("table").asString() : "cluster";
    String text = alert.path("text").asString("");
    String hint = alert.path("hint").asString("");
    return alert.path("severity").asString("").equals("error")
        ? Finding.fail(subject, text, hint)
        : Finding.warn(subject, text, hint);
  }

  private static Finding named(Finding finding, JsonNode alert, JsonNode nodes) {
    return nodes.valueStream().filter(node -> node.path("id").equals(alert.path("node"))).findFirst()
        .map(node -> finding.labelled(Cells.nodeName(node))).orElse(finding);
  }

  private static List<Finding> tables(JsonNode tables) {
    List<Finding> findings = new ArrayList<>();
    int ready = 0;
    for (JsonNode table : tables) {
      String state = table.path("state").asString("");
      if (state.equals("ready")) {
        ready++;
      } else {
        findings.add(Finding.warn("tables", "table " + table.path("name").asString() + " is " + state,
            "./pika job list shows what it waits for"));
      }
    }
    findings.addFirst(Finding.ok("tables", ready + " ready"));
    return findings;
  }
}
