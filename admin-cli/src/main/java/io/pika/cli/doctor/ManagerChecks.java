package io.pika.cli.doctor;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.Bodies;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.show.Cells;
import io.pika.manager.rest.body.ClusterBody;
import io.pika.manager.rest.body.NodeBody;
import io.pika.manager.rest.body.TableBody;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** What the manager knows: leases of the nodes, its alerts, tables that are not served. */
public final class ManagerChecks {
  private final ManagerApi api;

  public ManagerChecks(ManagerApi api) {
    this.api = api;
  }

  public List<Finding> look() throws InterruptedException {
    List<Finding> findings = new ArrayList<>();
    try {
      List<NodeBody> nodes = api.nodes();
      findings.add(Finding.ok("manager", "answers at " + api.base()));
      for (NodeBody node : nodes) {
        NodeBody.Report report = node.report();
        if (node.isAlive() && (report == null || report.trouble().isEmpty())) {
          String keys = Cells.count(report == null ? 0 : report.keys(), "keys");
          findings.add(Finding.ok("node " + node.id(), "is alive and holds " + keys).labelled(node.label()));
        }
      }
      Bodies.list(api.get("/alerts").path("alerts"), ClusterBody.Alert.class)
          .forEach(alert -> findings.add(finding(alert, nodes)));
      findings.addAll(tables(Bodies.list(api.list("/tables", "tables").path("tables"), TableBody.class)));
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
  private static Finding finding(ClusterBody.Alert alert, List<NodeBody> nodes) {
    String subject = alert.node() != null
        ? "node " + alert.node()
        : alert.table() != null ? "table " + alert.table() : "cluster";
    Finding finding = alert.isError()
        ? Finding.fail(subject, alert.text(), alert.hint())
        : Finding.warn(subject, alert.text(), alert.hint());
    return nodes.stream().filter(node -> Objects.equals(node.id(), alert.node())).findFirst()
        .map(node -> finding.labelled(node.label())).orElse(finding);
  }

  private static List<Finding> tables(List<TableBody> tables) {
    List<Finding> findings = new ArrayList<>();
    int ready = 0;
    for (TableBody table : tables) {
      if (table.state().equals("ready")) {
        ready++;
      } else {
        findings.add(Finding.warn("tables", "table " + table.name() + " is " + table.state(),
            "./pika job list shows what it waits for"));
      }
    }
    findings.addFirst(Finding.ok("tables", ready + " ready"));
    return findings;
  }
}
