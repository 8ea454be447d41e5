package io.pika.cli.command.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What {@code top} shows of a cluster. */
class TopPageTest {
  @Test
  void clusterAndWhatIsWrongComeFirstThenTheBusiest() {
    List<String> lines = new TopPage(picture(2, 3), TopPage.Order.OPERATIONS).lines(80, 0);
    assertThat(lines.get(0)).isEqualTo("2 of 3 nodes alive, 3 tables, 1,000 keys, 7 clients; 1 alert");
    assertThat(lines.get(1)).isEqualTo("1,235 ops/s, p50 0.12 ms, p99 3.40 ms, memory 3.0 KiB, disk 30 B");
    assertThat(lines.get(2)).isEqualTo("! node 3 is?silent");
    assertThat(lines.get(3)).startsWith("* rebalance  [");
    assertThat(lines.stream().filter(line -> line.contains("127.0.0.1:")).map(String::strip))
        .satisfiesExactly(line -> assertThat(line).startsWith("2 "),
            line -> assertThat(line).startsWith("1 "));
    assertThat(lines.getLast()).endsWith("t1");
  }

  @Test
  void pageFitsIntoTheTerminalAndShowsNodesAndTables() {
    List<String> lines = new TopPage(picture(100, 100), TopPage.Order.NAME).lines(80, 23);
    assertThat(lines).hasSizeLessThanOrEqualTo(23).allMatch(line -> line.length() <= 80)
        .anyMatch(line -> line.contains("NODE")).anyMatch(line -> line.contains("TABLE"))
        .anyMatch(line -> line.endsWith("t1"));
    assertThat(new TopPage(picture(1, 100), TopPage.Order.NAME).lines(80, 23)).as("no line is left empty")
        .hasSize(23);
    assertThat(new TopPage(picture(100, 100), TopPage.Order.NAME).lines(20, 5))
        .allMatch(line -> line.length() <= 20);
  }

  private static JsonNode picture(int nodes, int tables) {
    List<String> allNodes = new ArrayList<>();
    IntStream.rangeClosed(1, nodes).forEach(id -> allNodes.add("""
        {"id": %d, "state": "alive", "host": "127.0.0.1", "clientPort": 9221, "operationsPerSecond": %d,
         "memoryUsedBytes": %d, "diskUsedBytes": %d}""".formatted(id, id, 1024 * id, 10 * id)));
    List<String> allTables = new ArrayList<>();
    IntStream.rangeClosed(1, tables).forEach(id -> allTables.add("""
        {"id": %d, "name": "t%d", "state": "ready", "operationsPerSecond": %d}""".formatted(id, id, id)));
    return JsonMapper.shared().readTree(
        """
            {"cluster": {"nodes": {"alive": 2, "suspect": 0, "dead": 1}, "tables": 3, "keys": 1000, "connections": 7,
               "operationsPerSecond": 1234.6, "latencyP50Us": 120, "latencyP99Us": 3400},
             "alerts": [{"severity": "error", "text": "node 3 is\\nsilent"}],
             "jobs": [{"id": 9, "kind": "rebalance", "status": "running"}, {"id": 8, "kind": "create-table", "status": "done"}],
             "nodes": [%s], "tables": [%s]}"""
            .formatted(String.join(",", allNodes), String.join(",", allTables)));
  }
}
