package io.pika.manager.rest.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.StorageRanking;
import io.pika.core.rpc.ComputeEvent;
import io.pika.manager.rest.RestTestServer.Answer;
import io.pika.manager.rest.ServerlessFixture;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

final class ServerlessApiTest {
  private final ServerlessFixture cluster;

  ServerlessApiTest() throws Exception {
    cluster = new ServerlessFixture();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aNewTableIsSuspendedWithOneSlotAndAGatewayUrl() throws Exception {
    JsonNode table = cluster.get("/tables/shop");
    assertThat(table.get("slots").asInt()).isEqualTo(1);
    assertThat(table.get("leaders")).isEmpty();
    assertThat(table.at("/ranges/0/replicas")).hasToString("[]");
    assertThat(table.at("/serverless/state").asString()).isEqualTo("suspended");
    assertThat(table.at("/serverless/suspendAfter").asString()).isEqualTo("5m");
    assertThat(table.at("/serverless/url").asString()).isEqualTo("redis://shop:PASSWORD@host:9224");
    assertThat(table.toString()).doesNotContain("shop-secret", cluster.shop().passwordHash());

    cluster.call("POST", "/tables", "{'name':'open','serverless':true,'slots':8}");
    JsonNode open = cluster.get("/tables/open");
    assertThat(open.get("slots").asInt()).isEqualTo(8);
    assertThat(open.at("/serverless/url").asString()).isEqualTo("redis://host:9224/" + open.get("id"));
  }

  @Test
  void creatingItAgainSucceedsOnlyWithTheSameKindAndSettings() throws Exception {
    String same = "{'name':'shop','slots':1,'password':'shop-secret'";
    assertThat(cluster.call("POST", "/tables", same + ",'serverless':true}").status()).isEqualTo(200);
    assertRefused("table_exists", "POST", "/tables", same + "}");
    assertRefused("table_exists", "POST", "/tables", same + ",'serverless':true,'suspendAfter':'never'}");
  }

  @Test
  void invalidSettingsAndDryRunsCreateNothing() throws Exception {
    for (String fields : List.of("'replicas':3", "'acks':'majority'", "'suspendAfter':'30'",
        "'suspendAfter':'0s'",
        "'suspendAfter':'-1s'", "'suspendAfter':30", "'suspendAfter':'999999999999999999d'")) {
      assertRefused("invalid_field", "POST", "/tables", "{'name':'t','serverless':true," + fields + "}");
    }
    assertRefused("invalid_field", "POST", "/tables", "{'name':'t','suspendAfter':'1m'}");
    assertRefused("invalid_slots", "POST", "/tables?dry-run=true",
        "{'name':'t','serverless':true,'slots':2048}");
    JsonNode preview = cluster.call("POST", "/tables?dry-run=true", "{'name':'t','serverless':true}").json();
    assertThat(preview.get("nodes").findValuesAsString("slotsAfter")).containsExactly("0", "0", "0");
    assertRefused("table_not_found", "GET", "/tables/t", "");
  }

  @Test
  void operationsOfTheOtherTableKindAreRefused() throws Exception {
    for (String action : List.of("double", "double?dry-run=true", "verification", "accept-loss")) {
      assertRefused("serverless_table", "POST", "/tables/shop/" + action, "");
    }
    assertRefused("serverless_table", "PUT", "/tables/shop/replication", "{'replicas':2}");
    assertRefused("serverless_table", "POST", "/moves?dry-run=true", "{'table':'shop','to':2}");
    assertRefused("serverless_table", "POST", "/rebalance", "{'tables':['shop']}");
    cluster.call("POST", "/tables", "{'name':'classic'}");
    assertRefused("not_serverless", "POST", "/tables/classic/wake", "");
    assertRefused("not_serverless", "POST", "/tables/classic/suspend", "");
    assertRefused("not_serverless", "PUT", "/tables/classic/suspend-after", "{'suspendAfter':'1m'}");
  }

  @Test
  void lookingAtATableDoesNotWakeIt() throws Exception {
    cluster.addCompute();
    long epoch = cluster.shop().epoch();
    for (String path : List.of("/tables", "/tables?order=busiest", "/tables/shop/slots",
        "/tables/shop/hot-keys",
        "/tables/shop/big-keys", "/tables/shop/users", "/history?table=shop", "/cluster", "/nodes",
        "/serverless")) {
      cluster.get(path);
    }
    assertThat(cluster.get("/failover").get("waiting")).isEmpty();
    assertThat(cluster.shop().epoch()).isEqualTo(epoch);
  }

  @Test
  void wakeAndSuspendWaitForTheComputeNodeAndAreAuditedOnce() throws Exception {
    int node = cluster.addCompute();
    Future<Answer> wake = begin("wake", Phase.WAKING);
    assertThat(post("wake").status()).isEqualTo(202);
    cluster.computeReports(ComputeEvent.COMPUTE_SERVING, "");
    assertThat(wake.get().json().at("/serverless/state").asString()).isEqualTo("active");
    assertThat(post("wake").status()).isEqualTo(200);
    assertThat(cluster.get("/nodes/" + node).toString()).contains("\"table\":\"shop\"",
        "\"roles\":[\"compute\"]");

    Future<Answer> suspend = begin("suspend", Phase.SUSPENDING);
    assertThat(post("suspend").status()).isEqualTo(202);
    cluster.computeReports(ComputeEvent.COMPUTE_RELEASED, "");
    assertThat(suspend.get().json().get("keys").asInt()).isEqualTo(42);
    assertThat(post("suspend").status()).isEqualTo(200);
    assertThat(cluster.get("/audit").findValuesAsString("action"))
        .containsExactly("suspend-table", "wake-table", "create-serverless-table");
  }

  @Test
  void suspendSucceedsWhenAClientWakesTheTableAtOnce() throws Exception {
    cluster.activate();
    Future<Answer> suspend = begin("suspend", Phase.SUSPENDING);
    cluster.computeReports(ComputeEvent.COMPUTE_RELEASED, "");
    cluster.activate();
    assertThat(suspend.get().status()).isEqualTo(200);
    assertThat(cluster.shop().asServerless().phase()).isEqualTo(Phase.ACTIVE);
  }

  @Test
  void aWakeThatCannotFinishNamesTheCause() throws Exception {
    assertThat(post("wake").json().toString()).contains("the compute pool is empty");
    cluster.addCompute();
    post("wake");
    cluster.computeReports(ComputeEvent.COMPUTE_WAKE_ERROR, "object 7 is damaged");
    Answer failed = post("wake");
    assertThat(failed.status()).isEqualTo(503);
    assertThat(failed.json().get("message").asString())
        .isEqualTo("table shop cannot wake: object 7 is damaged");
  }

  @Test
  void aWakeWhoseComputeNodeFailsDoesNotTakeAnother() throws Exception {
    cluster.addCompute();
    cluster.addCompute();
    Future<Answer> wake = begin("wake", Phase.WAKING);
    cluster.computeReports(ComputeEvent.COMPUTE_FAILED, "out of memory");
    assertThat(wake.get().json().get("message").asString())
        .isEqualTo("table shop cannot wake: out of memory");
    assertThat(cluster.get("/serverless").at("/pool/idle").asInt()).isEqualTo(1);
  }

  @Test
  void theIdleTimeChangesUnlessTheEtagIsStale() throws Exception {
    Map<String, String> headers = Map.of("Authorization", "Bearer " + cluster.server.token(Role.OPERATOR),
        "If-Match", cluster.get("/tables/shop").get("etag").asString());
    String path = "/api/v1/tables/shop/suspend-after";
    assertThat(cluster.server.send(headers, "PUT", path, "{\"suspendAfter\":\"never\"}").json()
        .at("/serverless/suspendAfter").asString()).isEqualTo("never");
    assertThat(cluster.server.send(headers, "PUT", path, "{\"suspendAfter\":\"30s\"}").status())
        .isEqualTo(412);
    assertThat(cluster.shop().asServerless().suspendAfterMs()).isZero();
  }

  private Answer post(String action) throws Exception {
    return cluster.call("POST", "/tables/shop/" + action, "");
  }

  /** Starts a waiting request and returns when it has taken effect. */
  private Future<Answer> begin(String action, Phase reached) throws InterruptedException {
    FutureTask<Answer> request = new FutureTask<>(() -> post(action + "?wait=60"));
    Thread.ofVirtual().start(request);
    cluster.awaitPhase(reached);
    return request;
  }

  private void assertRefused(String code, String method, String path, String body) throws Exception {
    assertThat(cluster.call(method, path, body).json().path("code").asString("")).as("%s %s", path, body)
        .isEqualTo(code);
  }

  @Test
  void theWarmFollowerTakesOverFromARemovedStorageServer() throws Exception {
    int follower = Collections.min(List.of(2, 3), StorageRanking.forTakeover(cluster.shop().id()));
    cluster.server.term().submit(new JobRequest.RemoveNode(1, Request.Loss.ACCEPTED, Origin.MANAGER)).join();

    assertThat(
        cluster.server.term().controller().await(() -> cluster.shop().asServerless().storage().node() != 1,
            Duration.ofMinutes(1)))
        .isTrue();
    assertThat(cluster.shop().asServerless().storage().node()).isEqualTo(follower);
  }
}
