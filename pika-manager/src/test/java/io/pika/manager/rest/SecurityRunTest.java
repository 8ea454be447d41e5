package io.pika.manager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.manager.rest.RestTestServer.Answer;
import io.pika.manager.rest.http.LoginCookie;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Every route, asked by those who must not get in. What came of it is docs/generated/security-routes.md; after a change of routes
 * {@code ./pika test pika-manager -Dtest=SecurityRunTest -Dsurefire.failIfNoSpecifiedTests=false -Dpika.write-docs=true} writes it anew.
 */
final class SecurityRunTest {
  private static final String MARK = "<!-- From here on made from what the manager answers. -->\n\n";
  private static final String LET_IN = "allowed";

  private static RestTestServer server;
  private static final Map<String, Map<String, String>> INTRUDERS = new LinkedHashMap<>();

  @BeforeAll
  static void start() throws Exception {
    server = new RestTestServer();
    String admin = server.token(Role.ADMIN);
    String expired = server
        .call(admin, "POST", "/api/v1/tokens", "{\"name\":\"old\",\"role\":\"admin\",\"days\":1}")
        .json().path("token").asString();
    server.nowMs.addAndGet(2 * 86_400_000L);
    Answer login = server.send(Map.of(), "POST", "/api/v1/session", "{\"token\":\"" + admin + "\"}");
    String cookie = login.response().headers().firstValue("Set-Cookie").orElseThrow().replaceFirst(";.*", "");
    String csrf = login.json().path("csrf").asString();
    INTRUDERS.put("No token", Map.of());
    INTRUDERS.put("Expired token", Map.of("Authorization", "Bearer " + expired));
    INTRUDERS.put("Viewer token", Map.of("Authorization", "Bearer " + server.token(Role.VIEWER)));
    INTRUDERS.put("Admin cookie, cross-origin",
        Map.of("Cookie", cookie, LoginCookie.CSRF_HEADER, csrf, "Origin", "https://evil.example"));
    INTRUDERS.put("Admin cookie, no `X-Pika-Csrf`", Map.of("Cookie", cookie));
    server.call(admin, "POST", "/api/v1/tenants", "{\"name\":\"acme\"}");
    INTRUDERS.put("Tenant admin token", Map.of("Authorization", "Bearer " + server
        .call(admin, "POST", "/api/v1/tokens", "{\"name\":\"acme/ci\",\"role\":\"admin\"}").json()
        .path("token").asString()));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void whoMayNotGetsNothingFromAnyRoute() throws Exception {
    List<String> rows = new ArrayList<>();
    rows.add("| Route | Role | " + String.join(" | ", INTRUDERS.keySet()) + " |");
    rows.add("|---|---|" + "---|".repeat(INTRUDERS.size()));
    List<Route> routes = new ArrayList<>(server.rest.routes());
    routes.sort(Comparator.comparing(Route::path).thenComparing(route -> route.method().name()));
    for (Route route : routes) {
      Map<String, String> answers = answers(route.method().name(),
          route.path().replaceAll("\\{[a-z]+\\}", "999")
              + (route.path().endsWith("/history") ? "?table=999" : ""));
      check(route, List.copyOf(answers.values()));
      rows.add("| `" + route.method().name() + " " + route.path() + "` | "
          + (route.role() == null ? "–" : Views.word(route.role())) + " | "
          + String.join(" | ", answers.values()) + " |");
    }
    for (String path : List.of("/", "/api/docs", "/api/openapi.yaml", "/health", "/metrics", "/ready")) {
      rows.add("| `GET " + path + "` | " + (path.equals("/metrics") ? "viewer" : "–") + " | "
          + String.join(" | ", answers("GET", path).values()) + " |");
    }
    compare(String.join("\n", rows) + "\n");
  }

  private static Map<String, String> answers(String method, String path) throws Exception {
    Map<String, String> answers = new LinkedHashMap<>();
    for (Map.Entry<String, Map<String, String>> intruder : INTRUDERS.entrySet()) {
      Answer answer = server.send(new TreeMap<>(intruder.getValue()), method, path, "");
      boolean refused = answer.status() == 401 || answer.status() == 403;
      answers.put(intruder.getKey(),
          refused ? answer.status() + " " + answer.json().path("code").asString() : LET_IN);
    }
    return answers;
  }

  /** Besides the comparison with the page, which somebody could write anew without a look at it. */
  private static void check(Route route, List<String> answers) {
    Role role = route.role();
    boolean reads = route.method().name().equals("GET");
    assertThat(answers.get(0).equals(LET_IN)).as("%s without a token", route).isEqualTo(role == null);
    assertThat(answers.get(1).equals(LET_IN)).as("%s with an expired one", route).isEqualTo(role == null);
    assertThat(answers.get(2).equals(LET_IN)).as("%s with a viewer's", route)
        .isEqualTo(role == null || role == Role.VIEWER);
    assertThat(answers.get(3)).as("%s from another site", route).isEqualTo("403 other_origin");
    assertThat(answers.get(4).equals(LET_IN)).as("%s without the header", route)
        .isEqualTo(role == null || reads);
    assertThat(answers.get(5).equals(LET_IN)).as("%s as a tenant", route)
        .isEqualTo(role == null || route.audience() == Route.Audience.OPERATORS_AND_TENANTS);
  }

  private static void compare(String table) throws IOException {
    Path page = Path.of("").toAbsolutePath();
    while (!Files.exists(page.resolve("mvnw"))) {
      page = Objects.requireNonNull(page.getParent(), "the tests run inside the project");
    }
    page = page.resolve("docs/generated/security-routes.md");
    String text = Files.readString(page);
    String wanted = text.substring(0, text.indexOf(MARK)) + MARK + table;
    if (Boolean.getBoolean("pika.write-docs")) {
      Files.writeString(page, wanted);
    }
    assertThat(Files.readString(page)).as("docs/generated/security-routes.md; see the head of this test")
        .isEqualTo(wanted);
  }
}
