package io.pika.cli.doctor;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.Bodies;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.api.StoreRead;
import io.pika.cli.show.Cells;
import io.pika.manager.rest.body.ClusterBody;
import io.pika.manager.rest.body.NodeBody;
import io.pika.manager.rest.body.ServerlessBody;
import io.pika.manager.rest.body.TableBody;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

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
      List<ServerlessBody.Storage> storage = List.of();
      if (nodes.stream().anyMatch(node -> node.roles().contains("storage"))) {
        ServerlessBody serverless = api.get("/serverless", ServerlessBody.class);
        findings.add(wal(serverless.walGroups()));
        storage = serverless.storage();
        findings.add(objectStore(storage));
      }
      List<TableBody> tables = Bodies.list(api.list("/tables", "tables").path("tables"), TableBody.class);
      findings.addAll(tables(tables));
      findings.addAll(SizingChecks.look(storage, tables));
    } catch (ApiException trouble) {
      findings.add(Finding.fail("manager", String.valueOf(trouble.getMessage()), switch (trouble.kind()) {
        case UNREACHABLE, BROKEN -> "if it should be running, see ./pika logs manager";
        case NOT_PERMITTED -> "give a valid token with --token-file or PIKA_TOKEN";
        case REFUSED, FAILED -> "./pika logs manager";
      }));
    }
    return findings;
  }

  /** Checked directly, because the alerts fire only after a fault has lasted for a while. */
  private static Finding wal(List<ServerlessBody.WalGroup> groups) {
    String advice = "./pika serverless shows the groups and their members";
    if (groups.isEmpty()) {
      return Finding.fail("WAL", "there is no WAL group, so no serverless table can be created", advice);
    }
    List<ServerlessBody.WalGroup> unhealthy = groups.stream()
        .filter(group -> !group.state().equals("healthy"))
        .toList();
    if (unhealthy.isEmpty()) {
      return Finding.ok("WAL", "every group has a leader and all its members");
    }
    String message = unhealthy.stream().map(group -> "group " + group.id() + " is " + group.state())
        .collect(Collectors.joining(", "));
    return unhealthy.stream().allMatch(group -> group.state().equals("degraded"))
        ? Finding.warn("WAL", message, advice)
        : Finding.fail("WAL", message, advice);
  }

  private Finding objectStore(List<ServerlessBody.Storage> servers)
      throws ApiException, InterruptedException {
    List<ServerlessBody.Storage> checked = servers.stream()
        .filter(server -> server.state().equals("alive") && !server.objectStore().isEmpty()).toList();
    if (checked.isEmpty()) {
      return Finding.fail("store", "no storage server has checked the object store",
          "if one has just started, run this again; otherwise see ./pika logs");
    }
    String reported = checked.stream().map(ServerlessBody.Storage::error).filter(each -> !each.isEmpty())
        .findFirst().orElse("");
    String error = reported.isEmpty() ? StoreRead.error(api) : reported;
    return error.isEmpty()
        ? Finding.ok("store", checked.getFirst().objectStore() + " has passed its check, and answers reads")
        : Finding.fail("store", error, "check the mount, or the bucket, endpoint and credentials");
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
