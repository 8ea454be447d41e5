package io.pika.manager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.Commit;
import io.pika.manager.rest.RestTestServer.Answer;
import io.pika.manager.rest.TenantFixture.Client;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.http.Tokens;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.TenantRecord;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends every route of the route table as tenant acme to two clusters. In one, acme is the only tenant. In the other, tenant rival and
 * the default tenant have created one of everything before it. Equal answers show that no name, id, count or error reveals them.
 */
@Timeout(600)
final class TenantIsolationTest {
  private static final Pattern PARAMETER = Pattern.compile("\\{(\\w+)}");
  /** By the last segment of the path. A new route that needs a body fails its positive control until it has one here. */
  private static final Map<String, String> BODIES = Map.ofEntries(Map.entry("tables", "{'name':'NAME'}"),
      Map.entry("rename", "{'name':'NAME'}"), Map.entry("branches", "{'name':'NAME'}"),
      Map.entry("restore", "{'name':'NAME'}"), Map.entry("reset", "{'keepAs':'NAME'}"),
      Map.entry("query", "{'commands':[['GET','k']]}"), Map.entry("commands", "{'commands':[['DEL','k']]}"),
      Map.entry("access-tokens", "{'name':'NAME'}"), Map.entry("scaling", "{}"),
      Map.entry("reshard", "{'slots':8}"),
      Map.entry("ttl", "{'ttl':'1d'}"), Map.entry("eviction", "{'eviction':'allkeys-lru'}"),
      Map.entry("tokens", "{'name':'NAME','role':'admin'}"),
      Map.entry("password", "{'password':'new password'}"),
      Map.entry("cross-slot", "{'crossSlot':'serve'}"), Map.entry("suspend-after", "{'suspendAfter':'1m'}"),
      Map.entry("read-consistency", "{'readConsistency':'session'}"),
      Map.entry("retention", "{'retention':'1h'}"), Map.entry("backup-policy", "{'every':'1d'}"),
      Map.entry("{user}", "{'rules':['+set']}"), Map.entry("{account}", "{'role':'viewer'}"),
      Map.entry("{tenant}", "{'allowList':['192.0.2.0/24']}"));
  /** The positive controls that reach their subject and are then refused for its state. */
  private static final Map<String, String> OWN_REFUSALS = Map.of(
      "POST /jobs/{job}/cancel", "job_over", "DELETE /session", "no_session", "PUT /session/password",
      "no_account");
  private static final List<String> FOREIGN_NAMES = List.of("rival/secret", "default/hidden", "hidden",
      "secret");

  private final TenantFixture alone = new TenantFixture();
  private final TenantFixture shared = new TenantFixture();
  private final Client acmeAlone;
  private final Client acmeShared;
  private final Client rival;

  TenantIsolationTest() throws Exception {
    rival = shared.createTenant("rival");
    shared.populate("rival/secret");
    shared.populate("hidden");
    shared.exhaustAllowance("rival/secret");
    acmeAlone = alone.createTenant("acme");
    acmeShared = shared.createTenant("acme");
    alone.populate("acme/orders");
    shared.populate("acme/orders");
    alone.exhaustAllowance("acme/orders");
    shared.exhaustAllowance("acme/orders");
  }

  @AfterEach
  void stop() {
    alone.close();
    shared.close();
  }

  @Test
  void noRouteReadsChangesOrRevealsAnythingOfOthers() throws Exception {
    List<Object> before = foreignState();
    Map<String, List<String>> foreign = foreignParameters();
    for (Route route : routes()) {
      if (route.audience() == Route.Audience.OPERATORS) {
        checkForbidden(route, foreign);
        continue;
      }
      for (String path : foreignPaths(route, foreign)) {
        assertThat(compare(route, _ -> path, "stolen").status()).as("%s %s", route.method(), path).isIn(400,
            404);
      }
      checkQueries(route);
    }
    for (String name : FOREIGN_NAMES) {
      String path = "/backups/orders/restore";
      String body = "{'replace':'" + name + "'}";
      assertThat(text(acmeShared.call("POST", path, body)))
          .isEqualTo(text(acmeAlone.call("POST", path, body))).matches("40[04] .*");
    }
    for (Route route : routes()) {
      if (route.audience() != Route.Audience.OPERATORS) {
        checkOwn(route);
      }
    }
    for (String list : List.of("/jobs", "/occurrences", "/backups", "/tables",
        "/tables/orders-branch/branches")) {
      assertThat(normalize(acmeShared.get(list).toString()))
          .isEqualTo(normalize(acmeAlone.get(list).toString()));
    }
    assertThat(shared.server.call(acmeShared.token, "GET", "/metrics", "").status()).isEqualTo(403);
    assertThat(foreignState()).isEqualTo(before);
  }

  /** Reads come first and deletions last, the parts before the whole. */
  private List<Route> routes() {
    return shared.server.rest.routes().stream().filter(route -> route.role() != null)
        .sorted(Comparator
            .comparingInt(
                (Route route) -> List.of("GET", "POST", "PUT", "DELETE").indexOf(route.method().name()))
            .thenComparing(Route::path, Comparator.reverseOrder()))
        .toList();
  }

  private void checkForbidden(Route route, Map<String, List<String>> foreign) throws Exception {
    for (String path : List.of(fill(route, name -> foreign.getOrDefault(name, List.of("1")).getFirst()),
        ownPath(route, shared))) {
      assertThat(compare(route, _ -> path, "stolen").status()).as("%s %s", route.method(), path)
          .isEqualTo(403);
    }
  }

  /** Tries foreign names in each filter that the route knows. */
  private void checkQueries(Route route) throws Exception {
    if (!route.method().name().equals("GET")) {
      return;
    }
    for (String filter : List.of("table", "tenant", "prefix", "after", "node")) {
      for (String value : List.of("rival", "default", "rival%2Fsecret", "hidden", "2")) {
        Answer answer = compare(route, cluster -> ownPath(route, cluster) + "?" + filter + "=" + value, "");
        if (answer.json().path("code").asString().equals("unknown_parameter")) {
          break;
        }
      }
    }
  }

  private void checkOwn(Route route) throws Exception {
    // A reshard needs a gateway, which these clusters lack.
    Function<TenantFixture, String> path = cluster -> ownPath(route, cluster)
        + Map.of("history", "?table=orders", "reshard", "?dry-run=true").getOrDefault(lastSegment(route), "");
    if (body(route, "NAME").contains("NAME")) {
      for (String name : List.of("rival/secret", "rival/new", "default/new")) {
        assertThat(compare(route, path, name).status()).as("%s as %s", route.path(), name)
            .isEqualTo(isInPlace(route) ? 404 : 400);
      }
    }
    if (lastSegment(route).equals("wake")) {
      alone.addCompute();
      shared.addCompute();
    }
    // The names that others use are free in this tenant.
    String name = Map
        .of("rename", "orders", "branches", "secret", "restore", isInPlace(route) ? "orders-branch" : "rival",
            "reset", "more")
        .getOrDefault(lastSegment(route), "hidden");
    Answer answer = compare(route, path, name);
    String key = route.method().name() + " " + relative(route);
    assertThat(answer.json().path("code").asString()).as("%s: %s", key, answer.json())
        .isEqualTo(OWN_REFUSALS.getOrDefault(key, ""));
    assertThat(answer.json().path("status").asString()).as(key).isIn("", "done");
    if (route.method().name().equals("GET")) {
      assertThat(answer.response().body()).as(key).doesNotContain("shop", "node-1", "s3://", "acme/ci");
    }
  }

  private Answer compare(Route route, Function<TenantFixture, String> path, String name) throws Exception {
    String sharedPath = path.apply(shared);
    Answer expected = send(alone, acmeAlone, route, path.apply(alone), name);
    Answer actual = send(shared, acmeShared, route, sharedPath, name);
    assertThat(text(actual)).as("%s %s", route.method(), sharedPath).isEqualTo(text(expected));
    return actual;
  }

  /** For a job, returns its final state. */
  private static Answer send(TenantFixture cluster, Client client, Route route, String path, String name)
      throws Exception {
    Answer answer = client.call(route.method().name(), path, body(route, name));
    Optional<String> job = answer.response().headers().firstValue("Location");
    if (job.isEmpty()) {
      return answer;
    }
    cluster.settle();
    return cluster.server.call(client.token, "GET", job.get(), "");
  }

  private static String text(Answer answer) {
    String body = answer.json() instanceof ObjectNode json && json.has("token") && json.has("id")
        ? json.deepCopy().without(List.of("token", "id")).toString()
        : answer.response().body();
    return normalize(answer.status() + " " + answer.response().headers().firstValue("ETag") + " " + body);
  }

  /** Removes what is random: the end of a backup id, and ETags that are hashes. A counter in an ETag stays. */
  private static String normalize(String text) {
    return text.replaceAll("(\\d{8}-\\d{6})-\\p{XDigit}{8}", "$1").replaceAll("pikat?_[\\w-]+", "SECRET")
        .replaceAll("test-\\p{XDigit}{12}", "test-RANDOM")
        .replaceAll("\"\\d{7,}\\\\?\"", "HASH");
  }

  private static String body(Route route, String name) {
    if (!Set.of("POST", "PUT").contains(route.method().name())) {
      return "";
    }
    if (isInPlace(route)) {
      return "{'from':'NAME','keepAs':'kept'}".replace("NAME", name);
    }
    return relative(route).equals("/session/password")
        ? "{'password':'old','newPassword':'new'}"
        : BODIES.getOrDefault(lastSegment(route), "").replace("NAME", name);
  }

  private static boolean isInPlace(Route route) {
    return relative(route).equals("/tables/{table}/restore");
  }

  private Map<String, List<String>> foreignParameters() throws Exception {
    List<String> names = FOREIGN_NAMES.stream().map(name -> name.replace("/", "%2F")).toList();
    List<String> tables = new ArrayList<>(names);
    List<String> backups = new ArrayList<>(names);
    List<String> tokens = new ArrayList<>(List.of("1"));
    List<String> jobs = new ArrayList<>();
    for (String name : List.of("rival%2Fsecret", "hidden")) {
      tables.add(shared.operator.get("/tables/" + name).get("id").asString());
      backups.add(shared.operator.get("/backups/" + name).get("id").asString());
      jobs.add(shared.operator.get("/jobs?table=" + name).at("/jobs/0/id").asString());
      shared.operator.get("/accounts/" + name);
    }
    shared.state().tokensOf("rival").forEach(token -> tokens.add(Integer.toString(token.id())));
    tokens
        .addAll(shared.server.call(rival.token, "GET", "/api/v1/tokens", "").json().findValuesAsString("id"));
    return Map.of("table", tables, "backup", backups, "token", tokens, "job", jobs, "account", names,
        "tenant", List.of("rival", "default", "1"));
  }

  /** The first parameter of a path selects the owner. */
  private static List<String> foreignPaths(Route route, Map<String, List<String>> foreign) {
    Matcher first = PARAMETER.matcher(route.path());
    if (!first.find()) {
      return List.of();
    }
    return Objects.requireNonNull(foreign.get(first.group(1)), "add foreign values for " + route.path())
        .stream()
        .map(value -> fill(route, name -> name.equals(first.group(1)) ? value : "app")).toList();
  }

  private static String ownPath(Route route, TenantFixture cluster) {
    return fill(route, parameter -> switch (parameter) {
      case "table" -> Set.of("reset", "ttl").contains(lastSegment(route)) ? "orders-branch" : "orders";
      case "account" -> "orders";
      case "tenant" -> "acme";
      case "user" -> "app";
      case "token" -> Integer.toString(HexFormat.fromHexDigits(Tokens.hash("acme/orders"), 0, 7));
      case "backup" -> cluster.backups.values().stream().map(Commit::getBackup)
          .filter(backup -> backup.getTableName().equals("acme/orders")).map(Backup::getId).sorted()
          .findFirst().orElseThrow();
      default -> "1";
    });
  }

  private static String fill(Route route, UnaryOperator<String> values) {
    return PARAMETER.matcher(relative(route)).replaceAll(parameter -> values.apply(parameter.group(1)));
  }

  private static String relative(Route route) {
    return route.path().substring("/api/v1".length());
  }

  private static String lastSegment(Route route) {
    return route.path().substring(route.path().lastIndexOf('/') + 1);
  }

  private List<Object> foreignState() {
    ClusterState state = shared.state();
    List<Object> records = new ArrayList<>(
        List.of(state.nodes(), state.config(), List.copyOf(state.tenants().keySet())));
    for (String name : List.of("default", "rival")) {
      TenantRecord tenant = Objects.requireNonNull(state.tenant(name));
      records.addAll(
          List.of(tenant, state.tablesOf(tenant.id()), state.tokensOf(name), state.access().accountsOf(name),
              state.jobs().stream().filter(job -> job.origin().owner().tenant() == tenant.id()).toList()));
    }
    records.add(shared.backups.values().stream()
        .filter(each -> !each.getBackup().getTableName().startsWith("acme/")).collect(Collectors.toSet()));
    return records;
  }

  @Test
  void theEventStreamCarriesOnlyTheTenantsOwnEvents() throws Exception {
    HttpClient http = HttpClient.newHttpClient();
    try (BufferedReader quiet = events(http, alone, acmeAlone);
        BufferedReader busy = events(http, shared, acmeShared)) {
      String lastTable = "\"name\":\"orders-branch\"";
      assertThat(readUntil(busy, lastTable)).isEqualTo(readUntil(quiet, lastTable))
          .contains("event: occurrence", "event: table", "budget-exhausted", "alert-began");

      shared.populate("rival/more");
      shared.populate("hidden-too");
      acmeShared.ok("POST", "/tables", "{'name':'later'}");
      assertThat(readUntil(busy, "\"name\":\"later\"")).doesNotContain("rival", "more", "hidden",
          "event: node", "event: cluster");

      shared.operator.ok("DELETE", "/tenants/acme?force=true", "");
      assertThat(busy.lines()).as("the stream ends with its tenant")
          .noneMatch(line -> line.contains("rival"));
    } finally {
      http.shutdownNow();
    }
  }

  private static BufferedReader events(HttpClient http, TenantFixture cluster, Client client)
      throws Exception {
    HttpRequest request = HttpRequest
        .newBuilder(URI.create("http://127.0.0.1:" + cluster.server.rest.port() + "/api/v1/events"))
        .header("Authorization", "Bearer " + client.token).header("Last-Event-ID", "0").build();
    return new BufferedReader(new InputStreamReader(
        http.send(request, HttpResponse.BodyHandlers.ofInputStream()).body(), StandardCharsets.UTF_8));
  }

  private static String readUntil(BufferedReader stream, String wanted) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.indexOf(wanted) < 0) {
      text.append(Objects.requireNonNull(stream.readLine(), "the stream ended before " + wanted))
          .append('\n');
    }
    return text.toString();
  }
}
