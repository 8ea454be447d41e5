package io.pika.manager.rest.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.PasswordHash;
import io.pika.core.rpc.BackupProto.Commit;
import io.pika.manager.control.Term;
import io.pika.manager.rest.RestTestServer.Answer;
import io.pika.manager.rest.TenantFixture;
import io.pika.manager.rest.TenantFixture.Client;
import io.pika.manager.state.Change;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.TenantRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

final class TenantsApiTest {
  private final TenantFixture cluster = new TenantFixture();
  private final Client operator = cluster.operator;
  private final Client acme;

  TenantsApiTest() throws Exception {
    acme = cluster.createTenant("acme");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void tenantsArePagedValidatedAndAudited() throws Exception {
    for (String name : List.of("b-2", "b-1", "c")) {
      operator.ok("POST", "/tenants", "{'name':'" + name + "','password':'pw','limits':{'connections':5}}");
    }
    assertThat(operator.get("/tenants?prefix=b&limit=1").get("next").asString()).isEqualTo("b-1");
    assertThat(operator.get("/tenants?prefix=b&after=b-1").findValuesAsString("name")).containsExactly("b-2");
    for (String name : List.of("", "Acme", "a/b", "a.b", "a-", "1a", "a".repeat(64))) {
      operator.refused("POST", "/tenants", "{'name':'" + name + "'}", "invalid_name");
    }
    operator.refused("POST", "/tenants", "{'name':'default'}", "tenant_exists");
    operator.refused("DELETE", "/tenants/default?force=true", "", "default_tenant");
    for (String field : List.of("'limits':5", "'limits':{'tables':-1}", "'limits':{'tables':3000000000}",
        "'limits':{'storedBytes':1.5}", "'allowList':['10.0.0.1/8']")) {
      operator.refused("PUT", "/tenants/c", "{" + field + "}", "invalid_field");
    }
    operator.refused("PUT", "/tables/shop/limits", "{'tables':1}", "unknown_field");

    String etag = operator.get("/tenants/c").get("etag").asString();
    assertThat(operator.ok("PUT", "/tenants/c", "{'limits':{'tables':2}}").at("/limits/connections").asInt())
        .isEqualTo(5);
    assertThat(cluster.server.send(Map.of("Authorization", "Bearer " + operator.token, "If-Match", etag),
        "PUT", "/api/v1/tenants/c", "{}").status()).isEqualTo(412);
    JsonNode audit = operator.get("/audit?subject=c");
    assertThat(audit.findValuesAsString("action")).containsExactly("update-tenant", "create-tenant");
    assertThat(audit.toString()).contains("\"after\":{\"tables\":\"2\"}").doesNotContain("pbkdf2");

    cluster.state().evolve(new Change.ConfigPut(ClusterConfig.CLASSIC));
    operator.refused("POST", "/tenants", "{'name':'d'}", "upgrade_not_finalized");
    operator.refused("PUT", "/tables/shop/limits", "{'connections':1}", "upgrade_not_finalized");
  }

  @Test
  void aGeneratedPasswordIsReturnedOnceAndHasAFastHash() throws Exception {
    String first = operator.ok("POST", "/tenants", "{'name':'beta','generatePassword':true}")
        .get("generatedPassword").asString();
    assertThat(first).matches("pika_[0-9a-f]{48}");
    assertThat(passwordHash("beta")).startsWith("pbkdf2-sha512$1$");
    assertThat(PasswordHash.matches(first, passwordHash("beta"))).isTrue();
    assertThat(operator.get("/tenants/beta").get("password").asBoolean()).isTrue();
    assertThat(operator.get("/tenants/beta").toString() + operator.get("/tenants") + operator.get("/audit"))
        .doesNotContain(first);

    String second = acme.ok("PUT", "/tenants/acme/password", "{'generatePassword':true}")
        .get("generatedPassword").asString();
    assertThat(second).isNotEqualTo(first);
    assertThat(PasswordHash.matches(second, passwordHash("acme"))).isTrue();

    operator.refused("POST", "/tenants", "{'name':'c','generatePassword':true,'password':'pw'}",
        "invalid_field");
    operator.refused("PUT", "/tenants/acme/password", "{'generatePassword':true,'password':'pw'}",
        "invalid_field");
    operator.refused("PUT", "/tenants/acme/password", "{'generatePassword':false}", "missing_field");
    assertThat(PasswordHash.matches(second, passwordHash("acme"))).isTrue();
  }

  private String passwordHash(String tenant) {
    return Objects.requireNonNull(cluster.state().tenants().get(tenant)).tenant().passwordHash();
  }

  @Test
  void namesAndNumbersArePerTenantAndLoginsStayUnambiguous() throws Exception {
    operator.ok("POST", "/tables", "{'name':'acme/shop'}");
    acme.ok("POST", "/tables", "{'name':'db3'}");
    operator.ok("POST", "/tables/acme%2Fshop/rename", "{'name':'store'}");
    operator.ok("PUT", "/tables/acme%2Fstore/limits", "{'connections':7}");

    assertThat(acme.get("/tables/16").at("/limits/connections").asInt()).isEqualTo(7);
    assertThat(acme.get("/tables/3").at("/serverless/url").asString()).matches("redis://acme:PASSWORD@.*/3");
    assertThat(acme.get("/tables?after=db3").findValuesAsString("name")).containsExactly("store");
    assertThat(operator.get("/tables?tenant=default").findValuesAsString("name")).containsExactly("shop");
    operator.refused("POST", "/tenants", "{'name':'shop'}", "name_taken");
    operator.refused("POST", "/tables", "{'name':'acme'}", "name_taken");
    operator.refused("POST", "/tables/shop/rename", "{'name':'acme'}", "name_taken");
    operator.refused("POST", "/tables/shop/rename", "{'name':'acme/x'}", "cross_tenant");
    operator.refused("POST", "/tables/shop/branches", "{'name':'acme/x'}", "cross_tenant");
    operator.refused("POST", "/tables", "{'name':'nobody/x'}", "tenant_not_found");
    operator.refused("POST", "/tokens", "{'name':'x','tenant':'nobody','role':'admin'}", "tenant_not_found");
    acme.refused("POST", "/tables/db3/rename", "{'name':'x'}", "database_name");
    acme.refused("POST", "/tables", "{'name':'default'}", "invalid_name");
    acme.ok("DELETE", "/tables/store", "");
    assertThat(acme.ok("POST", "/tables", "{'name':'store'}").get("tableId").asInt()).isEqualTo(17);
  }

  @Test
  void theTableQuotaHoldsOnEveryPathAndUnderConcurrentFirstUse() throws Exception {
    cluster.populate("acme/orders");
    int tenant = operator.ok("PUT", "/tenants/acme", "{'limits':{'tables':4}}").get("id").asInt();
    Term term = cluster.server.term();

    List<CompletableFuture<Decision>> uses = Stream.of(0, 0, 5, 6, 5, 16)
        .map(number -> term
            .submit(new TenantRequest.CreateDatabase(tenant, number, term.serverless().backends())))
        .toList();

    assertThat(uses.stream().map(use -> switch (use.join()) {
      case Decision.Accepted accepted ->
        Objects.requireNonNull(term.state().table((int) accepted.answer())).name();
      case Decision.Rejected rejected -> rejected.refusal().code();
    })).containsExactly("acme/db0", "acme/db0", "acme/db5", "table_quota_exceeded", "acme/db5",
        "invalid_database");
    for (String path : List.of("/tables", "/tables/orders/branches", "/backups/orders/restore")) {
      acme.refused("POST", path, "{'name':'more'}", "table_quota_exceeded");
    }
    operator.refused("POST", "/tables", "{'name':'acme/classic'}", "table_quota_exceeded");
    acme.ok("DELETE", "/tables/5", "");
    acme.ok("POST", "/backups/orders/restore", "{'name':'db5'}");
    assertThat(acme.get("/tables/5").at("/lineage/source").asString()).isEqualTo("orders");
  }

  @Test
  void aTenantCannotRaiseItsLimitsOrTakeUncountedResources() throws Exception {
    cluster.populate("acme/orders");
    operator.ok("PUT", "/tables/acme%2Forders/limits", "{'storedBytes':9}");
    acme.refused("PUT", "/tenants/acme", "{'limits':{'tables':0}}", "forbidden");
    acme.refused("PUT", "/tables/orders/limits", "{'storedBytes':0}", "forbidden");
    acme.refused("POST", "/tables", "{'name':'x','serverless':false}", "forbidden");
    acme.refused("POST", "/backups/orders/restore", "{'name':'x','serverless':false}", "forbidden");
    acme.refused("PUT", "/tables/orders/retention", "{'retention':'8d'}", "forbidden");
    acme.refused("PUT", "/tables/orders/backup-policy", "{'every':'1s'}", "forbidden");
    acme.refused("POST", "/tokens", "{'name':'x','tenant':'default','role':'admin'}", "invalid_name");
    assertThat(acme.ok("POST", "/tables?dry-run=true", "{'name':'x'}").get("nodes")).isEmpty();
    for (int i = 2; i < 32; i++) {
      acme.ok("POST", "/tokens", "{'name':'x','role':'admin'}");
    }
    acme.refused("POST", "/tokens", "{'name':'x','role':'admin'}", "too_many_tokens");
    Commit backup = cluster.backups.values().iterator().next();
    IntStream.range(1, 32).forEach(copy -> cluster.backups.put("copy " + copy, backup));
    acme.refused("POST", "/tables/orders/backups", "", "too_many_backups");

    cluster.storage.writes = Status.UNAVAILABLE;
    for (int i = 0; i < 4; i++) {
      assertThat(acme.call("POST", "/tables/orders/branches", "{'name':'b" + i + "'}").status())
          .isEqualTo(202);
    }
    acme.refused("POST", "/tables/orders/branches", "{'name':'b4'}", "too_many_jobs");
    assertThat(acme.call("POST", "/jobs/4/cancel", "").json().get("status").asString())
        .isEqualTo("cancelled");
    assertThat(acme.call("GET", "/tables/b1", "").json().at("/limits/storedBytes").asInt()).isEqualTo(9);
  }

  @Test
  void aFloodOfChangesIsRefusedUntilTimePasses() throws Exception {
    for (int i = 0; i <= 60; i++) {
      assertThat(cluster.server.call(acme.token, "PUT", "/api/v1/tenants/acme", "{}").status())
          .isEqualTo(i < 60 ? 200 : 429);
    }
    operator.ok("PUT", "/tenants/acme", "{}");
    acme.ok("PUT", "/tenants/acme", "{}");
  }

  @Test
  void aNewTenantInheritsNothingFromADeletedOneOfTheSameName() throws Exception {
    cluster.populate("acme/orders");
    Answer login = cluster.server.send(Map.of(), "POST", "/api/v1/session",
        "{\"account\":\"acme/orders\",\"password\":\"correct horse battery\"}");
    Map<String, String> cookie = Map.of("Cookie",
        login.response().headers().firstValue("Set-Cookie").orElseThrow().replaceFirst(";.*", ""));
    assertThat(cluster.server.send(cookie, "GET", "/api/v1/tables", "").json().findValuesAsString("name"))
        .containsExactly("orders", "orders-branch");
    assertThat(cluster.server.send(cookie, "GET", "/api/v1/nodes", "").status()).isEqualTo(403);
    Map<String, Commit> oldBackups = Map.copyOf(cluster.backups);
    cluster.populate("kept");

    operator.refused("DELETE", "/tenants/acme", "", "tenant_not_empty");
    operator.ok("DELETE", "/tenants/acme?force=true", "");

    assertThat(operator.get("/backups").findValuesAsString("table")).containsExactly("kept");
    acme.refused("GET", "/tables", "", "token_unknown");
    cluster.backups.putAll(oldBackups);
    Client successor = cluster.createTenant("acme");
    for (String list : List.of("tables", "jobs", "backups", "accounts", "occurrences")) {
      assertThat(successor.get("/" + list).get(list)).as(list).isEmpty();
    }
    assertThat(cluster.server.send(cookie, "GET", "/api/v1/tables", "").status()).isEqualTo(401);
    Request late = new Request.Recorded(new Request.CreateToken("acme/late", Role.ADMIN, "hash", 0),
        new Request.Author("acme/orders", "", 1));
    assertThat(cluster.server.term().submit(late).join()).isInstanceOf(Decision.Rejected.class);
  }

  @Test
  void recoveryRestoresTenantsAndGivesNoTableToANamesake() throws Exception {
    cluster.createTenant("beta").ok("POST", "/tables", "{'name':'x'}");
    // More tables than one transaction marks for a new descriptor.
    for (int i = 0; i < 34; i++) {
      acme.call("POST", "/tables", "{'name':'t" + i + "'}");
    }
    operator.ok("PUT", "/tables/acme%2Ft9/limits", "{'connections':3}");
    acme.ok("PUT", "/tenants/acme/password", "{'password':'newest'}");
    String etag = operator.ok("PUT", "/tenants/acme", "{'limits':{'tables':1},'allowList':['::1']}")
        .get("etag").asString();

    try (TenantFixture fresh = new TenantFixture()) {
      cluster.storage.descriptors.values().stream()
          .filter(table -> table.getName().matches("beta/x|acme/t(9|33)"))
          .forEach(table -> fresh.storage.store("lost/" + table.getName() + "/", table.toBuilder()));
      fresh.server.nowMs.addAndGet(86_400_000);
      Client stranger = fresh.createTenant("beta");
      fresh.operator.ok("POST", "/recovery", "{}");

      assertThat(fresh.operator.get("/tenants/acme").get("etag").asString()).isEqualTo(etag);
      JsonNode tables = fresh.operator.get("/tables?tenant=acme");
      assertThat(tables.findValuesAsString("database")).containsExactly("49", "25");
      assertThat(tables.findValuesAsString("connections")).containsExactly("0", "3");
      fresh.operator.refused("POST", "/recovery", "{'tables':['beta/x']}", "not_recoverable");
      assertThat(stranger.get("/tables").get("tables")).isEmpty();
      fresh.operator.ok("POST", "/recovery", "{'tables':['beta/x'],'as':'beta/x'}");
      assertThat(stranger.get("/tables/x").get("keys").asInt()).isEqualTo(42);
    }
  }
}
