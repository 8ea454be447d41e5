package io.pika.manager.rest.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.pika.core.model.TableState;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.branch.Ancestry;
import io.pika.manager.jobs.branch.BranchExpiry;
import io.pika.manager.rest.TenantFixture;
import io.pika.manager.state.rules.ReplacedStates;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What becomes of the data that a restore in place replaces. The tenant has db0 and its branch ci. */
final class ReplacedStatesApiTest {
  private final TenantFixture cluster = new TenantFixture();
  private final TenantFixture.Client acme = cluster.createTenant("acme");
  private final Term term = cluster.server.term();

  ReplacedStatesApiTest() throws Exception {
    acme.ok("POST", "/tables", "{'name':'db0','serverless':true}");
    acme.ok("POST", "/tables/db0/branches", "{'name':'ci'}");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aResetCanDiscardTheOldData() throws Exception {
    int before = table("ci").id();

    JsonNode job = done("/tables/ci/reset", "{'discard':true}");

    assertThat(job.at("/result/discarded").asString()).isEqualTo("true");
    assertThat(table("ci").id()).isNotEqualTo(before);
    assertThat(names()).containsExactlyInAnyOrder("db0", "ci");
    acme.refused("POST", "/tables/ci/reset", "{'discard':true,'ttl':'1h'}", "invalid_field");
    acme.refused("POST", "/tables/ci/reset", "{'discard':true,'keepAs':'old'}", "invalid_field");
  }

  @Test
  void aFailedResetDiscardsNothing() throws Exception {
    int before = table("ci").id();
    cluster.storage.writes = Status.DATA_LOSS;

    JsonNode job = acme.ok("POST", "/tables/ci/reset?wait=15", "{'discard':true}");

    assertThat(job.get("status").asString()).isEqualTo("failed");
    assertThat(table("ci").id()).isEqualTo(before);
    assertThat(names()).containsExactlyInAnyOrder("db0", "ci");
  }

  @Test
  void replacedStatesExpireWithTheirBranch() throws Exception {
    String earlier = reset("{}");
    acme.ok("PUT", "/tables/ci/ttl", "{'ttl':'1h'}");
    reset("{'keepAs':'named'}");
    String inheriting = reset("{}");
    String own = reset("{'ttl':'never'}");
    reset("{'discard':true}");
    reset("{}");
    assertThat(acme.get("/tables/" + inheriting).at("/lineage/expiresAt"))
        .isEqualTo(acme.get("/tables/ci").at("/lineage/expiresAt"));

    acme.ok("PUT", "/tables/ci/ttl", "{'ttl':'3h'}");
    expireAfterHours(2);
    assertThat(names()).hasSize(7);
    expireAfterHours(4);
    assertThat(names()).containsExactlyInAnyOrder("db0", earlier, "named", own);
  }

  @Test
  void droppingAReplacedStateKeepsTheHistoryOfEarlierOnes() throws Exception {
    String first = reset("{}");
    acme.ok("DELETE", "/tables/" + reset("{}"), "");

    assertThat(Ancestry.asOf(term.state(), table("ci"), 0).id()).isEqualTo(table(first).id());
  }

  @Test
  void theTableQuotaBlocksNoRestoreAndStillBoundsTheTables() throws Exception {
    cluster.operator.ok("PUT", "/tenants/acme", "{'limits':{'tables':2}}");
    List<String> kept = new ArrayList<>(List.of(reset("{'keepAs':'named'}")));
    while (kept.size() < ReplacedStates.FREE) {
      JsonNode job = done("/tables/db0/restore", "{'from':'ci'}");
      assertThat(job.get("result").has("dropped")).isFalse();
      kept.add(job.get("table").asString());
    }

    for (String oldest : kept.subList(1, 4)) {
      assertThat(done("/tables/ci/reset", "{}").at("/result/dropped").asString()).isEqualTo(oldest);
      assertThat(names()).hasSize(2 + ReplacedStates.FREE).contains("named").doesNotContain(oldest);
    }
    acme.refused("POST", "/tables/db0/branches", "{'name':'more'}", "table_quota_exceeded");
  }

  @Test
  void theTableQuotaDropsNoStateThatWasNamedOrRenamed() throws Exception {
    cluster.operator.ok("PUT", "/tenants/acme", "{'limits':{'tables':2}}");
    acme.ok("POST", "/tables/" + reset("{}") + "/rename?wait=15", "{'name':'live'}");
    for (int i = 1; i < ReplacedStates.FREE; i++) {
      reset("{'keepAs':'named" + i + "'}");
    }

    acme.refused("POST", "/tables/ci/reset", "{}", "table_quota_exceeded");

    reset("{'discard':true}");
    assertThat(names()).hasSize(2 + ReplacedStates.FREE).contains("live", "named1");
  }

  @Test
  void replacedStatesDoNotTakeThePlaceOfADroppedTable() throws Exception {
    cluster.operator.ok("PUT", "/tenants/acme", "{'limits':{'tables':2}}");
    done("/tables/db0/backups", "");
    done("/backups/db0/restore", "{'replace':'ci'}");
    acme.ok("DELETE", "/tables/db0", "");

    done("/backups/db0/restore", "{'name':'db0'}");

    acme.refused("POST", "/backups/db0/restore", "{'name':'more'}", "table_quota_exceeded");
  }

  @Test
  void backupsStayWithTheNameOfARestoredTable() throws Exception {
    done("/tables/ci/backups", "");
    reset("{'discard':true}");
    String newest = done("/tables/ci/backups", "").at("/result/backup").asString();
    String kept = reset("{}");
    String ofKept = done("/tables/" + kept + "/backups", "").at("/result/backup").asString();

    assertThat(acme.get("/backups?table=ci").findValuesAsString("id")).hasSize(2).contains(newest);
    assertThat(acme.get("/backups?table=" + kept).findValuesAsString("id")).containsExactly(ofKept);
  }

  /** Returns the name of the replaced state. */
  private String reset(String body) throws Exception {
    return done("/tables/ci/reset", body).get("table").asString();
  }

  private JsonNode done(String path, String body) throws Exception {
    JsonNode job = acme.ok("POST", path + "?wait=15", body);
    assertThat(job.get("status").asString()).as("%s", job).isEqualTo("done");
    return job;
  }

  private void expireAfterHours(long hours) throws InterruptedException {
    new BranchExpiry(() -> cluster.server.nowMs.get() + hours * 3_600_000).attempt(term, true);
  }

  private List<String> names() {
    return term.state().tablesOf(table("db0").tenant()).stream()
        .filter(table -> table.state() != TableState.DROPPING)
        .map(table -> table.name().substring("acme/".length())).toList();
  }

  private TableRecord table(String name) {
    return requireNonNull(term.state().table("acme/" + name));
  }
}
