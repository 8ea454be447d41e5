package io.pika.manager.rest.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.manager.rest.RestTestServer;
import io.pika.manager.rest.RestTestServer.Answer;
import io.pika.manager.state.access.Role;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Who changed what: every change that people ask for, with what was before and no secrets. */
final class AuditTest {
  private RestTestServer server;
  private String admin;

  @BeforeEach
  void start() throws Exception {
    server = new RestTestServer();
    admin = server.token(Role.ADMIN);
    server.node(1);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void tellsWhoChangedWhatFromWhatToWhat() throws Exception {
    order("POST", "/api/v1/tables?wait=10", "{\"name\":\"shop\",\"slots\":4,\"password\":\"first-secret\"}");
    order("PUT", "/api/v1/tables/shop/cross-slot", "{\"crossSlot\":\"serve\"}");
    order("PUT", "/api/v1/tables/shop/password", "{\"password\":\"second-secret\"}");
    order("PUT", "/api/v1/tables/shop/users/ann",
        "{\"rules\":[\"~app:*\",\"+@read\"],\"password\":\"anns-secret\"}");
    order("PUT", "/api/v1/tables/shop/users/ann", "{\"rules\":[\"~*\"]}");
    order("POST", "/api/v1/tables/shop/accept-loss", "");
    order("POST", "/api/v1/tokens", "{\"name\":\"ci\",\"role\":\"viewer\"}");
    order("PUT", "/api/v1/accounts/bob", "{\"role\":\"viewer\",\"password\":\"four words are enough\"}");
    Answer all = server.call(admin, "GET", "/api/v1/audit", "");
    assertThat(all.json().path("entries").valueStream().map(AuditTest::line)).containsExactly(
        "put-account account bob {} -> {password=set, role=viewer}",
        "create-token token ci {} -> {expiresAt=never, id=2, role=viewer}",
        "accept-loss table shop {} -> {}",
        "change-attachments user ann of table shop {ann=on ~app:* +@read} -> {ann=on ~*}",
        "change-attachments user ann of table shop {} -> {ann=on ~app:* +@read}",
        "set-password table shop {password=set} -> {job=3, password=another}",
        "set-cross-slot table shop {crossSlot=atomic} -> {crossSlot=serve, job=2}",
        "create-table table shop {} -> {acks=0, blocked=false, crossSlot=atomic, job=1, name=shop, password=set,"
            + " replicas=1, slots=4, state=creating}");
    JsonNode newest = all.json().path("entries").get(0);
    assertThat(newest.path("by").asString()).isEqualTo("token of_admin");
    assertThat(newest.path("from").asString()).isEqualTo("127.0.0.1");
    assertThat(newest.path("outcome").asString()).isEqualTo("done");
    assertThat(all.response().body()).doesNotContain("secret", "pbkdf2", "four words");
  }

  private static String line(JsonNode entry) {
    return entry.path("action").asString() + " " + entry.path("subject").asString() + " "
        + facts(entry.path("before")) + " -> " + facts(entry.path("after"));
  }

  private static String facts(JsonNode json) {
    return json.properties().stream().map(each -> each.getKey() + "=" + each.getValue().asString()).toList()
        .toString().replace('[', '{').replace(']', '}');
  }

  @Test
  void comesInPagesAndBySubjectAndAccount() throws Exception {
    for (String name : List.of("a", "b", "c")) {
      order("PUT", "/api/v1/accounts/" + name,
          "{\"role\":\"viewer\",\"password\":\"four words are enough\"}");
    }
    JsonNode page = server.call(admin, "GET", "/api/v1/audit?limit=2", "").json();
    assertThat(page.path("entries").size()).isEqualTo(2);
    JsonNode last = server.call(admin, "GET", "/api/v1/audit?before=" + page.path("next").asString(), "")
        .json();
    assertThat(last.path("entries").size()).isEqualTo(1);
    assertThat(last.has("next")).isFalse();
    assertThat(server.call(admin, "GET", "/api/v1/audit?subject=b", "").json().path("entries").size())
        .isEqualTo(1);
    assertThat(server.call(admin, "GET", "/api/v1/audit?account=b", "").json().path("entries").size())
        .isZero();
  }

  @Test
  void whatWasRefusedOrRepeatedChangedNothingButLoginsThatWereRefusedAreTold() throws Exception {
    order("PUT", "/api/v1/accounts/ann", "{\"role\":\"viewer\",\"password\":\"four words are enough\"}");
    server.call(admin, "PUT", "/api/v1/accounts/ann", "{\"role\":\"viewer\",\"password\":\"short\"}");
    server.call(admin, "DELETE", "/api/v1/tables/nothing", "");
    assertThat(server.term().state().access().audit(Long.MAX_VALUE)).hasSize(1);
    for (int i = 0; i < 60; i++) {
      server.send(Map.of(), "POST", "/api/v1/session",
          "{\"account\":\"" + (i == 0 ? "ann" : "x" + i) + "\",\"password\":\"wrong\"}");
    }
    Awaitility.await().until(() -> server.term().state().access().audit(Long.MAX_VALUE).size() == 21);
    JsonNode first = server.call(admin, "GET", "/api/v1/audit?subject=ann&limit=1", "").json();
    assertThat(line(first.path("entries").get(0))).isEqualTo("begin-login account ann {} -> {}");
    assertThat(first.path("entries").get(0).path("outcome").asString()).isEqualTo("refused: wrong password");
    server.nowMs.addAndGet(60_000);
    server.send(Map.of(), "POST", "/api/v1/session", "{\"token\":\"pika_wrong\"}");
    Awaitility.await().until(() -> server.term().state().access().audit(Long.MAX_VALUE).size() == 22);
    assertThat(
        server.call(admin, "GET", "/api/v1/audit?limit=1", "").json().path("entries").get(0).path("outcome")
            .asString())
        .isEqualTo("refused: no such token, after 40 unrecorded refusals");
  }

  @Test
  void whoLogsInIsNamed() throws Exception {
    order("PUT", "/api/v1/accounts/ann", "{\"role\":\"viewer\",\"password\":\"four words are enough\"}");
    server.send(Map.of(), "POST", "/api/v1/session",
        "{\"account\":\"ann\",\"password\":\"four words are enough\"}");
    JsonNode login = server.call(admin, "GET", "/api/v1/audit?account=ann", "").json().path("entries").get(0);
    assertThat(line(login)).isEqualTo("begin-login account ann {} -> {}");
  }

  private void order(String method, String path, String body) throws Exception {
    assertThat(server.call(admin, method, path, body).status()).as("%s %s", method, path).isBetween(200, 202);
  }
}
