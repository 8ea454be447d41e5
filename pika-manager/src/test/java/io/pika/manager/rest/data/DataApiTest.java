package io.pika.manager.rest.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.LoginToken;
import io.pika.core.rpc.ClientEndpoint;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.manager.rest.TenantFixture;
import io.pika.manager.state.access.Role;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class DataApiTest {
  private final TenantFixture cluster = new TenantFixture();
  private final TenantFixture.Client acme = cluster.createTenant("acme");

  DataApiTest() throws Exception {
    acme.ok("POST", "/tables", "{'name':'orders'}");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void theAuditLogHasEveryWriteAndOneReadWithoutArguments() throws Exception {
    for (String route : List.of("query", "query", "commands", "commands")) {
      assertThat(acme.ok("POST", "/tables/orders/" + route, "{'commands':[['set','card','4111'],['a b']]}")
          .at("/results/0/result").asString())
          .isEqualTo((route.equals("query") ? "read" : "wrote") + " acme/orders");
    }
    JsonNode audit = cluster.operator.get("/audit?limit=4");
    assertThat(audit.findValuesAsString("action")).startsWith("run-commands", "run-commands", "read-data")
        .containsOnlyOnce("read-data");
    assertThat(audit.toString()).contains("sent SET, ?").doesNotContain("card", "4111");
  }

  @Test
  void viewersSeeNoDataAndBadBodiesAreRefused() throws Exception {
    assertThat(cluster.server.call(cluster.server.token(Role.VIEWER), "POST", "/api/v1/tables/shop/query",
        "{\"commands\":[[\"GET\",\"k\"]]}").status()).isEqualTo(403);
    for (String body : List.of("{'commands':[]}", "{'commands':[[]]}", "{'commands':['GET']}",
        "{'commands':[[1]]}",
        "{'commands':[['!']],'base64':true}")) {
      acme.refused("POST", "/tables/orders/commands", body, "invalid_field");
    }
    acme.refused("POST", "/tables/orders/commands", "{'commands':[['" + "x".repeat(2 << 20) + "']]}",
        "body_too_large");
  }

  @Test
  void connectionDetailsUseTheTenantsHostAndTheAnnouncedPorts() throws Exception {
    cluster.server.term().heard(4,
        HeartbeatRequest.newBuilder().setNodeId(4).setStartedAtMs(1).setAppliedVersion(Long.MAX_VALUE)
            .setServes(true)
            .setEndpoint(ClientEndpoint.newBuilder().setHost("lb").setPort(6379).setTls(true)
                .setTenantDomain("db.example").setHttpPort(443).setHttpTls(true))
            .build());
    assertThat(acme.get("/tenants/acme").path("url").asString())
        .isEqualTo("rediss://acme:PASSWORD@acme.db.example:6379");
    assertThat(cluster.operator.get("/tables/shop/connection").path("url").asString())
        .isEqualTo("rediss://shop:PASSWORD@lb:6379");

    JsonNode made = acme.ok("POST", "/tables/orders/access-tokens", "{'name':'web'}");

    String password = made.path("password").asString();
    assertThat(made.path("tokenScope").asString()).isEqualTo("table");
    assertThat(made.path("httpUrl").asString()).isEqualTo("https://acme.db.example:443");
    assertThat(made.path("url").asString())
        .isEqualTo("rediss://acme%2Fweb%4016:" + password + "@acme.db.example:6379");
    assertThat(LoginToken.decode(made.path("token").asString().getBytes(StandardCharsets.UTF_8)).orElseThrow()
        .user())
        .isEqualTo("acme/web@16");
    assertThat(acme.get("/tables/orders/users").toString()).contains("web").doesNotContain(password);
    acme.refused("POST", "/tables/orders/access-tokens", "{'name':'web'}", "user_exists");
  }

  @Test
  void aTenantAndItsDatabaseNumbersHaveConnectionDetails() throws Exception {
    for (TenantFixture.Client client : List.of(cluster.operator, acme)) {
      String url = client.get("/tenants/acme").path("url").asString();
      assertThat(client.get("/tables/acme/connection").path("url").asString()).isEqualTo(url);
      assertThat(client.get("/tables/acme%2F3/connection").path("url").asString()).isEqualTo(url + "/3");
      assertThat(client.get("/tables/acme%2Fdb3/connection").path("url").asString()).isEqualTo(url + "/3");
      assertThat(client.get("/tables/acme%2F16").path("name").asString()).endsWith("orders");
      client.refused("GET", "/tables/acme%2F99/connection", "", "table_not_found");
    }
    assertThat(cluster.operator.call("GET", "/tables/acme", "").json().path("hint").asString())
        .contains("is a tenant");
    assertThat(cluster.operator.call("GET", "/tables/acme%2F3", "").json().path("hint").asString())
        .contains("first command");
    assertThat(cluster.operator.ok("POST", "/tables/acme%2F3/access-tokens", "{'name':'web'}").path("user")
        .asString())
        .isEqualTo("acme/web@3");
  }

  @Test
  void aTestBranchIsReadyWithItsOwnPasswordAndExpires() throws Exception {
    JsonNode branch = acme.call("POST", "/tables/orders/test-branches", "").json();

    String name = branch.path("name").asString();
    assertThat(branch.path("url").asString())
        .startsWith("redis://acme%2F" + name + ":" + branch.path("password").asString() + "@");
    assertThat(Instant.parse(branch.path("expiresAt").asString()).toEpochMilli())
        .isEqualTo(cluster.server.nowMs.get() + 600_000);
    JsonNode table = acme.get("/tables/" + name);
    assertThat(table.path("state").asString()).isEqualTo("ready");
    assertThat(table.path("password").asBoolean()).isTrue();
    assertThat(table.findValuesAsString("expiresAt")).containsExactly(branch.path("expiresAt").asString());
    assertThat(
        cluster.server.call(cluster.server.token(Role.VIEWER), "GET", "/metrics", "").response().body())
        .contains("\npika_test_branches 1.0\n");
    acme.refused("POST", "/tables/orders/test-branches", "{'ttl':'never'}", "invalid_field");
    acme.refused("POST", "/tables/shop/test-branches", "", "table_not_found");
  }

  @Test
  void aTenantSetsItsBudgetAndSizeOnlyWithinTheOperatorsBounds() throws Exception {
    acme.refused("PUT", "/tables/orders/scaling", "{'max':{'readers':1}}", "forbidden");
    assertThat(acme.call("PUT", "/tenants/acme", "{'limits':{'spendLimitCents':5}}").status()).isEqualTo(403);
    cluster.operator.ok("PUT", "/tenants/acme",
        "{'selfService':{'spendLimitCents':1000,'units':4,'readers':2}}");

    acme.ok("PUT", "/tenants/acme", "{'limits':{'spendLimitCents':1000}}");
    acme.ok("PUT", "/tables/orders/scaling", "{'min':{'units':0.5},'max':{'units':4,'readers':2}}");

    for (String body : List.of("{'limits':{'spendLimitCents':1001}}", "{'limits':{'spendLimitCents':0}}",
        "{'limits':{'tables':1}}", "{'selfService':{'readers':3}}")) {
      assertThat(acme.call("PUT", "/tenants/acme", body).status()).as(body).isEqualTo(403);
    }
    for (String body : List.of("{'max':{'units':4.5}}", "{'min':{'units':0},'max':{'units':0}}",
        "{'max':{'readers':3}}", "{'max':{'writers':2}}")) {
      acme.refused("PUT", "/tables/orders/scaling", body, "forbidden");
    }
    assertThat(acme.get("/tenants/acme").at("/limits/spendLimitCents").asInt()).isEqualTo(1000);
  }
}
