package io.pika.manager.rest.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Regions;
import io.pika.manager.rest.RestTestServer;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.cluster.Rollout;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class DeploymentApiTest {
  /** Each line: method, path, body or a dash, and the expected error code or ok. */
  private static void run(RestTestServer server, String admin, String script) throws Exception {
    for (String line : script.lines().toList()) {
      String[] words = line.split(" ", -1);
      JsonNode answer = server
          .call(admin, words[0], "/api/v1/" + words[1], words[2].equals("-") ? "" : words[2]).json();
      assertThat(answer.path("code").asString("ok")).as("%s: %s", line, answer).isEqualTo(words[3]);
    }
  }

  @Test
  void revisionsAreValidatedAndAudited() throws Exception {
    try (RestTestServer server = new RestTestServer()) {
      String admin = server.token(Role.ADMIN);
      run(server, admin, """
          POST revisions {"name":"../v2"} invalid_name
          POST revisions {"name":"v2","image":"pika:2"} ok
          POST revisions {"name":"v2","image":"pika:2"} ok
          POST revisions {"name":"v2","image":"pika:3"} revision_exists
          POST revisions/v3/rollout {"percent":5} revision_not_found
          POST revisions/v2/rollout {"percent":101} invalid_field
          POST revisions/v2/rollout {"percent":5,"region":"mars"} region_not_found
          POST revisions/v2/rollout {"percent":5} ok
          DELETE revisions/v2 - revision_in_use
          POST revisions/v2/rollback - ok
          DELETE revisions/v2 - ok
          DELETE revisions/base - invalid_field
          """);
      assertThat(server.call(admin, "GET", "/api/v1/audit", "").json().toString()).contains("roll-back",
          "5%");
      assertThat(server.term().state().cluster().rollout()).isEqualTo(Rollout.NONE);
    }
  }

  @Test
  void mapPrefersExactEntriesThenLocalTenantsThenLongPrefixes() throws Exception {
    try (RestTestServer server = new RestTestServer()) {
      run(server, server.token(Role.ADMIN), """
          PUT regions {"local":"eu"} ok
          PUT regions/eu {"gateways":["127.0.0.1:1"]} region_exists
          PUT regions/us {"gateways":["127.0.0.1"]} invalid_field
          PUT regions/us {"gateways":[]} invalid_field
          PUT region-homes/acme {"region":"us"} region_not_found
          PUT regions/us {"gateways":["127.0.0.1:1"]} ok
          PUT region-homes/default {"region":"us"} invalid_field
          PUT region-homes/acme {"region":"us"} ok
          PUT region-homes/* {"region":"us"} ok
          PUT region-homes/eu-* {"region":"eu"} ok
          DELETE regions/us - region_in_use
          PUT regions {"local":"asia"} region_in_use
          """);
      Regions regions = server.term().state().config().regions();
      assertThat(regions.remoteHomeOf("acme", true)).contains("us");
      assertThat(regions.remoteHomeOf("globex", false)).contains("us");
      assertThat(regions.remoteHomeOf("globex", true)).isEmpty();
      assertThat(regions.remoteHomeOf("eu-shop", false)).isEmpty();
    }
  }
}
