package io.pika.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Metrics are what running processes say: docs/generated/metrics.md has them all, and rules and boards in etc name no others. Run with
 * {@code -Dpika.write-docs=true} it writes the tables of that page anew.
 */
@ExtendWith(SharedCluster.class)
@SharedCluster.Exclusive
class MetricsIT {
  private static final Path PAGE = Path.of("../docs/generated/metrics.md");
  private static final Pattern HELP = Pattern.compile("(?m)^# HELP (pika_\\w+) (.*)$");
  private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (pika_\\w+) (\\w+)$");
  private static final Pattern NAME = Pattern.compile("\\bpika_\\w+");
  private static final String TABLE = "metrics";

  private static String ofNode = "";
  private static String ofManager = "";

  /** Some metrics are there only once there is something to count. */
  @BeforeAll
  static void scrape(TestCluster cluster) throws Exception {
    cluster.createTable(TABLE, 4, "secret");
    Member node = cluster.node(1);
    try (RespConnection client = TestCluster.connect(node, TABLE, "secret")) {
      client.call("SET", "a", "1");
      client.call("LPUSH", "a", "1");
    }
    TestCluster.await("the table is among the metrics", Duration.ofSeconds(30),
        () -> {
          ofNode = node.says("/metrics");
          return ofNode.contains("pika_table_keys{table=\"" + TABLE + "\"}");
        });
    managerSays(cluster);
    ofManager = managerSays(cluster);
  }

  private static String managerSays(TestCluster cluster) throws IOException, InterruptedException {
    URI metrics = URI.create("http://127.0.0.1:" + cluster.manager().setting("port") + "/metrics");
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(
          HttpRequest.newBuilder(metrics).header("Authorization", "Bearer " + cluster.adminToken()).build(),
          HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  @Test
  void aNodeTellsOfItsCollectorsPauses() {
    assertThat(ofNode).contains("jvm_gc_pause_seconds_count{gc=", "jvm_gc_pause_seconds_sum{gc=");
  }

  private static Set<String> names(String metrics) {
    Set<String> names = new TreeSet<>();
    for (Matcher each = TYPE.matcher(metrics); each.find();) {
      names.add(each.group(1));
    }
    return names;
  }

  private static String table(String metrics) {
    Map<String, String> types = new TreeMap<>();
    for (Matcher each = TYPE.matcher(metrics); each.find();) {
      types.put(each.group(1), each.group(2));
    }
    Map<String, String> rows = new TreeMap<>();
    for (Matcher each = HELP.matcher(metrics); each.find();) {
      rows.put(each.group(1),
          "| `" + each.group(1) + "` | " + types.get(each.group(1)) + " | " + each.group(2) + " |\n");
    }
    return "| Metric | Type | Meaning |\n|---|---|---|\n" + String.join("", rows.values());
  }

  private static String replaced(String page, String part, String table) {
    String begin = "<!-- " + part + ": written by MetricsIT -->\n";
    int from = page.indexOf(begin) + begin.length();
    return page.substring(0, from) + table + page.substring(page.indexOf("<!-- end -->", from));
  }

  @Test
  void thePageHasEveryMetric() throws IOException {
    String page = Files.readString(PAGE);
    String wanted = replaced(replaced(page, "node", table(ofNode)), "manager", table(ofManager));
    if (Boolean.getBoolean("pika.write-docs")) {
      Files.writeString(PAGE, wanted);
    }
    assertThat(Files.readString(PAGE)).as("%s; see the head of this test", PAGE).isEqualTo(wanted);
  }

  @Test
  void everyMetricSaysWhatItMeansAndEndsAsItsTypeAsksFor() {
    for (String metrics : Set.of(ofNode, ofManager)) {
      Matcher type = TYPE.matcher(metrics);
      while (type.find()) {
        assertThat(metrics).contains("# HELP " + type.group(1) + " ");
        assertThat(type.group(1).endsWith("_total")).as(type.group())
            .isEqualTo(type.group(2).equals("counter"));
      }
    }
  }

  @Test
  void rulesAndBoardsNameOnlyMetricsThatExist() throws IOException {
    Set<String> known = names(ofNode);
    known.addAll(names(ofManager));
    Set<String> unknown = new TreeSet<>();
    try (Stream<Path> files = Stream.of(Path.of("../etc/prometheus/alerts.yml"),
        Path.of("../etc/grafana/pika.json"))) {
      for (Path file : files.toList()) {
        for (Matcher each = NAME.matcher(Files.readString(file)); each.find();) {
          if (!known.contains(each.group())
              && !known.contains(each.group().replaceFirst("_(bucket|count|sum)$", ""))) {
            unknown.add(file.getFileName() + ": " + each.group());
          }
        }
      }
    }
    assertThat(unknown).isEmpty();
  }

  @Test
  void theBoardIsJsonAndItsPanelsHaveTheirOwnPlaces() throws IOException {
    JsonNode board = JsonMapper.shared().readTree(Files.readString(Path.of("../etc/grafana/pika.json")));
    Set<String> places = new TreeSet<>();
    board.path("panels").forEach(panel -> assertThat(places.add(panel.path("gridPos").path("x") + " "
        + panel.path("gridPos").path("y"))).as(panel.path("title").asString()).isTrue());
    assertThat(places).hasSizeGreaterThan(10);
  }
}
