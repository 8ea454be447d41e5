package io.pika.manager.rest.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.manager.rest.RestTestServer;
import io.pika.manager.rest.RestTestServer.Answer;
import io.pika.manager.rest.http.LoginCookie;
import io.pika.manager.rest.http.Tokens;
import io.pika.manager.state.access.LoginRecord;
import io.pika.manager.state.access.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Accounts, and logging in and out with them. */
final class SessionTest {
  private static final String PASSWORD = "four words are enough";

  private RestTestServer server;
  private String admin;

  @BeforeEach
  void start() throws Exception {
    server = new RestTestServer();
    admin = server.token(Role.ADMIN);
    assertThat(put("ann", "operator", PASSWORD).status()).isEqualTo(200);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void whoIsLoggedInMayWhatTheAccountMay() throws Exception {
    Answer login = login("ann", PASSWORD);
    assertThat(login.status()).isEqualTo(200);
    assertThat(login.json().path("role").asString()).isEqualTo("operator");
    assertThat(header(login, "Set-Cookie")).contains("HttpOnly", "SameSite=Strict", "Path=/")
        .doesNotContain("Secure");
    Map<String, String> browser = browser(login);
    Answer who = server.send(browser, "GET", "/api/v1/session", "");
    assertThat(who.json()).isEqualTo(login.json());
    assertThat(server.send(browser, "GET", "/api/v1/tokens", "").status()).isEqualTo(403);
    put("ann", "viewer", null);
    assertThat(server.send(browser, "POST", "/api/v1/tables/x/block", "").status()).isEqualTo(403);
    assertThat(server.send(browser, "DELETE", "/api/v1/session", "").status()).isEqualTo(200);
    assertThat(server.send(browser, "GET", "/api/v1/session", "").json().path("code").asString())
        .isEqualTo("session_over");
  }

  @Test
  void aTokenLogsInTooAndTakesItsLoginsWithIt() throws Exception {
    String token = server.token(Role.VIEWER);
    Answer login = server.send(Map.of(), "POST", "/api/v1/session", "{\"token\":\"" + token + "\"}");
    assertThat(login.json().path("token").asString()).isEqualTo("of_viewer");
    Map<String, String> browser = browser(login);
    assertThat(server.send(browser, "GET", "/api/v1/tables", "").status()).isEqualTo(200);
    assertThat(server.call(admin, "DELETE", "/api/v1/tokens/2", "").status()).isEqualTo(200);
    assertThat(server.send(browser, "GET", "/api/v1/tables", "").status()).isEqualTo(401);
  }

  @Test
  void aBrowsersRequestsHaveToComeFromTheConsole() throws Exception {
    Map<String, String> browser = browser(login("ann", PASSWORD));
    Map<String, String> without = new TreeMap<>(browser);
    without.remove(LoginCookie.CSRF_HEADER);
    assertThat(server.send(without, "GET", "/api/v1/tables", "").status()).isEqualTo(200);
    Answer refused = server.send(without, "POST", "/api/v1/tables", "{\"name\":\"shop\"}");
    assertThat(refused.status()).isEqualTo(403);
    assertThat(refused.json().path("code").asString()).isEqualTo("csrf");
    for (Map<String, String> page : List.of(Map.of("Origin", "http://evil.example"),
        Map.of("Origin", "null"), Map.of("Sec-Fetch-Site", "same-site"))) {
      Map<String, String> elsewhere = new TreeMap<>(browser);
      elsewhere.putAll(page);
      assertThat(server.send(elsewhere, "GET", "/api/v1/tables", "").json().path("code").asString())
          .isEqualTo("other_origin");
      assertThat(server.send(page, "POST", "/api/v1/session", "{\"account\":\"ann\",\"password\":\"x\"}")
          .json().path("code").asString()).isEqualTo("other_origin");
    }
    browser.put("Origin", "http://127.0.0.1:" + server.rest.port());
    assertThat(server.send(browser, "GET", "/api/v1/tables", "").status()).isEqualTo(200);
  }

  @Test
  void wrongPasswordsAndUnknownAccountsAreAnsweredAlikeAndSlowedDown() throws Exception {
    Answer wrong = login("ann", "something else");
    assertThat(wrong.status()).isEqualTo(401);
    assertThat(login("nobody", "something else").json()).isEqualTo(wrong.json());
    for (String name : List.of("ann", "nobody")) {
      Answer last = wrong;
      for (int i = 0; i < 10; i++) {
        last = login(name, "something else");
      }
      assertThat(last.status()).as(name).isEqualTo(429);
      assertThat(last.json().path("code").asString()).isEqualTo("too_many_attempts");
      assertThat(Integer.parseInt(header(last, "Retry-After"))).isBetween(1, 45);
    }
    assertThat(login("ann", PASSWORD).status()).isEqualTo(429);
    server.nowMs.addAndGet(45_000);
    assertThat(login("ann", PASSWORD).status()).isEqualTo(200);
  }

  @Test
  void aLoginEndsUnusedAfterAnHourAndInAnyCaseAfterHalfADay() throws Exception {
    Map<String, String> idle = browser(login("ann", PASSWORD));
    Map<String, String> busy = browser(login("ann", PASSWORD));
    long begun = server.nowMs.get();
    String id = Tokens.hash(Objects.requireNonNull(busy.get("Cookie")).replaceFirst(".*=", ""));
    while (server.send(busy, "GET", "/api/v1/session", "").status() == 200) {
      Awaitility.await().until(() -> !isDue(id));
      server.nowMs.addAndGet(Duration.ofMinutes(40).toMillis());
    }
    assertThat(Duration.ofMillis(server.nowMs.get() - begun)).isBetween(LoginRecord.LONGEST,
        LoginRecord.LONGEST.plusHours(1));
    assertThat(server.send(idle, "GET", "/api/v1/session", "").status()).isEqualTo(401);
    login("ann", PASSWORD);
    assertThat(server.term().state().access().logins()).as("those that are over were cleared").hasSize(1);
  }

  @Test
  void whoLogsInAgainOrIsLoggedOutIsNobodyFromBefore() throws Exception {
    Map<String, String> first = browser(login("ann", PASSWORD));
    Answer again = server.send(first, "POST", "/api/v1/session",
        "{\"account\":\"ann\",\"password\":\"" + PASSWORD + "\"}");
    assertThat(server.send(first, "GET", "/api/v1/session", "").status()).isEqualTo(401);
    assertThat(server.send(browser(again), "GET", "/api/v1/session", "").status()).isEqualTo(200);
    assertThat(server.call(admin, "DELETE", "/api/v1/accounts/ann/sessions", "").status()).isEqualTo(200);
    assertThat(server.send(browser(again), "GET", "/api/v1/session", "").status()).isEqualTo(401);
  }

  @Test
  void anotherPasswordEndsAllOtherLogins() throws Exception {
    Map<String, String> here = browser(login("ann", PASSWORD));
    Map<String, String> elsewhere = browser(login("ann", PASSWORD));
    String change = "{\"password\":\"%s\",\"newPassword\":\"%s\"}";
    assertThat(
        server.send(here, "PUT", "/api/v1/session/password", change.formatted("wrong", "quite another one"))
            .status())
        .isEqualTo(401);
    assertThat(server.send(here, "PUT", "/api/v1/session/password", change.formatted(PASSWORD, "short"))
        .json().path("code").asString()).isEqualTo("weak_password");
    assertThat(server.send(here, "PUT", "/api/v1/session/password",
        change.formatted(PASSWORD, "quite another one")).status()).isEqualTo(200);
    assertThat(server.send(here, "GET", "/api/v1/session", "").status()).isEqualTo(200);
    assertThat(server.send(elsewhere, "GET", "/api/v1/session", "").status()).isEqualTo(401);
    assertThat(login("ann", PASSWORD).status()).isEqualTo(401);
    assertThat(login("ann", "quite another one").status()).isEqualTo(200);
    put("ann", "operator", "set by an administrator");
    assertThat(server.send(here, "GET", "/api/v1/session", "").status()).isEqualTo(401);
  }

  @Test
  void accountsAreChangedOnlyAsTheyWereSeen() throws Exception {
    Answer seen = server.call(admin, "GET", "/api/v1/accounts/ann", "");
    assertThat(seen.response().body()).doesNotContain("pbkdf2").doesNotContain("password");
    String version = header(seen, "ETag");
    put("ann", "viewer", null);
    Map<String, String> late = Map.of("Authorization", "Bearer " + admin, "If-Match", version);
    assertThat(server.send(late, "PUT", "/api/v1/accounts/ann", "{\"role\":\"admin\"}").status())
        .isEqualTo(412);
    assertThat(server.send(late, "DELETE", "/api/v1/accounts/ann", "").status()).isEqualTo(412);
    Map<String, String> anew = Map.of("Authorization", "Bearer " + admin, "If-None-Match", "*");
    assertThat(server.send(anew, "PUT", "/api/v1/accounts/ann", "{\"role\":\"admin\"}").status())
        .isEqualTo(412);
    assertThat(server.call(admin, "GET", "/api/v1/accounts", "").json().path("accounts").get(0).path("role")
        .asString()).isEqualTo("viewer");
    assertThat(server.call(admin, "DELETE", "/api/v1/accounts/ann", "").status()).isEqualTo(200);
    assertThat(login("ann", PASSWORD).status()).isEqualTo(401);
    assertThat(put("ann", "viewer", null).json().path("code").asString()).isEqualTo("password_missing");
  }

  /** That it was used is written down beside the request. */
  private boolean isDue(String id) {
    LoginRecord login = server.term().state().access().login(id);
    return login != null && login.isDue(server.nowMs.get());
  }

  private Answer put(String account, String role, @Nullable String password)
      throws Exception {
    String secret = password == null ? "" : ",\"password\":\"" + password + "\"";
    return server.call(admin, "PUT", "/api/v1/accounts/" + account,
        "{\"role\":\"" + role + "\"" + secret + "}");
  }

  private Answer login(String account, String password) throws Exception {
    return server.send(Map.of(), "POST", "/api/v1/session",
        "{\"account\":\"" + account + "\",\"password\":\"" + password + "\"}");
  }

  /** What a browser and the console's scripts send from then on. */
  private static Map<String, String> browser(Answer login) {
    Map<String, String> headers = new TreeMap<>();
    headers.put("Cookie", header(login, "Set-Cookie").replaceFirst(";.*", ""));
    headers.put(LoginCookie.CSRF_HEADER, login.json().path("csrf").asString());
    return headers;
  }

  private static String header(Answer answer, String name) {
    return answer.response().headers().firstValue(name).orElse("");
  }
}
