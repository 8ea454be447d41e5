package io.pika.manager.rest.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.ClusterConfig;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeInfo;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.manager.rest.RestTestServer;
import io.pika.manager.state.Change;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.request.Request;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

final class UpgradeApiTest {
  private static final String FINALIZE = "/api/v1/upgrade/finalize";
  private static final String TABLES = "/api/v1/tables";

  @Test
  void tablesAreAtomicOnlyFromLevelTwoAndOlderOnesKeepTheirMode() throws Exception {
    try (RestTestServer server = new RestTestServer()) {
      String admin = server.token(Role.ADMIN);
      String atomic = "{\"crossSlot\":\"atomic\"}";
      Function<String, CrossSlot> mode = name -> Objects.requireNonNull(server.term().state().table(name))
          .crossSlot();
      server.term().state().evolve(new Change.ConfigPut(ClusterConfig.CLASSIC));
      server.call(admin, "POST", TABLES, "{\"name\":\"old\"}");
      assertThat(List.of(server.call(admin, "PUT", TABLES + "/old/cross-slot", atomic),
          server.call(admin, "POST", TABLES, "{\"name\":\"early\",\"crossSlot\":\"atomic\"}")))
          .extracting(answer -> answer.json().get("code").asString()).containsOnly("upgrade_not_finalized");

      server.call(admin, "POST", FINALIZE, "");
      server.call(admin, "POST", TABLES, "{\"name\":\"new\"}");
      assertThat(mode.apply("new")).isEqualTo(CrossSlot.ATOMIC);
      assertThat(server.call(admin, "POST", TABLES, "{\"name\":\"old\"}").status()).as("a repeated creation")
          .isEqualTo(202);
      assertThat(mode.apply("old")).isEqualTo(CrossSlot.REFUSE);
      server.call(admin, "PUT", TABLES + "/old/cross-slot", atomic);
      assertThat(mode.apply("old")).isEqualTo(CrossSlot.ATOMIC);
    }
  }

  @Test
  void anAdministratorFinalizesOnceEveryNodeSupportsTheLevel() throws Exception {
    try (RestTestServer server = new RestTestServer()) {
      String admin = server.token(Role.ADMIN);
      server.term().state().evolve(new Change.ConfigPut(ClusterConfig.CLASSIC));
      server.term()
          .submit(new Request.RegisterNode(new NodeInfo(0, "host", 1, 2, 3, ""), "", "store", "1", 1)).join();
      server.knowsAll(1);

      JsonNode blocked = server.call(admin, "GET", "/api/v1/upgrade", "").json();
      assertThat(blocked.get("canFinalize").asBoolean()).isFalse();
      assertThat(blocked.get("reason").asString()).contains("node 1", "level 1");
      assertThat(server.call(admin, "POST", FINALIZE, "").status()).isEqualTo(409);
      assertThat(server.call(admin, "POST", "/api/v1/tables", "{\"name\":\"t\",\"serverless\":true}").json()
          .get("code").asString()).isEqualTo("upgrade_not_finalized");

      server.term().heard(1,
          HeartbeatRequest.newBuilder().setStartedAtMs(1).setMaxFeatureLevel(FeatureLevel.MAX).build());
      assertThat(server.call(admin, "GET", "/api/v1/upgrade", "").json().get("canFinalize").asBoolean())
          .isTrue();
      assertThat(server.call(server.token(Role.OPERATOR), "POST", FINALIZE, "").status()).isEqualTo(403);
      for (int i = 0; i < 2; i++) {
        assertThat(server.call(admin, "POST", FINALIZE, "").json().get("featureLevel").asInt())
            .isEqualTo(FeatureLevel.MAX);
      }
      assertThat(server.call(admin, "GET", "/api/v1/audit", "").json().findValuesAsString("action"))
          .containsExactly("finalize-upgrade");
    }
  }
}
