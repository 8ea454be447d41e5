package io.pika.manager.rest.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.MeteredTable;
import io.pika.core.rpc.TableTraffic;
import io.pika.core.rpc.UsageBatch;
import io.pika.manager.jobs.objects.MemoryObjects;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.jobs.usagearchive.UsageArchive;
import io.pika.manager.jobs.usagearchive.UsageArchiver;
import io.pika.manager.rest.FakeStorage;
import io.pika.manager.rest.ServerlessFixture;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class UsageApiTest {
  /** It does not serve the manager's objects. */
  private final FakeStorage storage = new FakeStorage();
  private final ServerlessFixture cluster;

  UsageApiTest() throws Exception {
    cluster = new ServerlessFixture(storage.address());
  }

  @AfterEach
  void stop() {
    cluster.close();
    storage.close();
  }

  private void record(String tenant, int table, long units) throws Exception {
    int id = cluster
        .call("POST", "/tenants", "{'name':'" + tenant + "','limits':{'monthlyRequestUnits':2000000}}").json()
        .path("id").asInt();
    UsageBatch batch = UsageBatch.newBuilder().setSequence(table)
        .setHour((int) (cluster.server.nowMs.get() / 3_600_000))
        .addTraffic(TableTraffic.newBuilder().setRequestUnits(units).setEgressBytes(1L << 30)
            .setTable(MeteredTable.newBuilder().setId(table).setTenant(id).setName(tenant + "/shop")))
        .build();
    Awaitility.await().atMost(Duration.ofMinutes(1))
        .until(() -> cluster.server.term().metering().record(batch));
  }

  @Test
  void operatorsSeeAllUsageAndATenantOnlyItsOwn() throws Exception {
    record("acme", 10, 1_000_000);
    record("other", 11, 1_000_001);
    assertThat(cluster.get("/usage").at("/total/requestUnits").asLong()).isEqualTo(2_000_001);
    assertThat(cluster.get("/usage?to=2027-01-15").path("items")).isEmpty();
    assertThat(cluster.get("/usage/month?tenant=acme").path("allowancePercent").asInt()).isEqualTo(50);
    cluster.server.recorder.look();
    assertThat(cluster.get("/alerts").toString()).contains("tenant acme has used 50 %",
        "tenant other has used 50 %");

    String token = cluster.call("POST", "/tokens", "{'name':'acme/ci','role':'viewer'}").json().path("token")
        .asString();
    assertThat(cluster.server.call(token, "GET", "/api/v1/usage.csv?by=table", "").response().body().lines())
        .containsExactly(
            "hour,tenant,table,request_units,compute_seconds,stored_byte_hours,egress_bytes,cost",
            "2027-01-15T08:00:00Z,acme,shop,1000000,0.000,0,1073741824,0.250000000");
    for (String path : List.of("?tenant=other", "?tenant=default", "/month?tenant=other",
        ".csv?table=shop")) {
      assertThat(cluster.server.call(token, "GET", "/api/v1/usage" + path, "").status()).as(path)
          .isEqualTo(404);
    }
  }

  @Test
  void aReportThatNeedsAnUnreachableObjectStoreIsRefused() throws Exception {
    record("acme", 10, 5);
    cluster.server.nowMs.addAndGet(Duration.ofDays(3).toMillis());
    UsageArchive archive = new UsageArchive(new MemoryObjects());
    UsageArchiver archiver = new UsageArchiver(_ -> archive);
    try (Workers<String> workers = new Workers<>("usage", cluster.server::term, archiver)) {
      workers.start();
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> cluster
          .call("GET", "/usage?from=2027-01-01", "").json().path("code").asString("")
          .equals("usage_archive_unavailable"));
    }
    assertThat(cluster.call("GET", "/usage.csv?from=2027-01-01", "").status()).isEqualTo(503);
    assertThat(cluster.get("/usage").path("items")).isEmpty();
    assertThat(cluster.get("/usage/month?tenant=acme").at("/total/requestUnits").asLong()).isEqualTo(5);
  }

  @Test
  void aLongReportArrivesWhole() throws Exception {
    UsageBatch size = UsageBatch.newBuilder().setSequence(1)
        .setNodeId(cluster.shop().asServerless().storage().node())
        .setHour((int) (cluster.server.nowMs.get() / 3_600_000)).putStoredBytes(cluster.shop().id(), 1000)
        .build();
    Awaitility.await().atMost(Duration.ofMinutes(1))
        .until(() -> cluster.server.term().metering().record(size));
    cluster.server.nowMs.addAndGet(Duration.ofHours(500).toMillis());
    JsonNode report = cluster.get("/usage?from=2027-01-01&table=shop");
    assertThat(report.path("items")).hasSize(500);
    assertThat(report.at("/total/storedByteHours").asLong()).isEqualTo(500_000);
  }

  @Test
  void badQueriesAreRefusedAndNamesStayText() throws Exception {
    for (String query : List.of("by=node", "from=yesterday", "from=1900-01-01",
        "from=2027-01-02&to=2027-01-01", "x=1")) {
      assertThat(cluster.call("GET", "/usage?" + query, "").status()).as(query).isEqualTo(400);
    }
    assertThat(Stream.of("shop", "1e5", "=A1", "a,\"b").map(UsageApi::csvText)).containsExactly("shop",
        "'1e5", "\"'=A1\"", "\"a,\"\"b\"");
  }
}
