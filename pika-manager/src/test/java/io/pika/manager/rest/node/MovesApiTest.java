package io.pika.manager.rest.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.manager.rest.RestTestServer;
import io.pika.manager.state.access.Role;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class MovesApiTest {
  private static final String MOVES = "/api/v1/moves";

  @Test
  void slotsThatAreOnTheirWayAreNotSentElsewhere() throws Exception {
    try (RestTestServer server = new RestTestServer()) {
      String operator = server.token(Role.OPERATOR);
      server.node(1);
      server.node(2);
      server.node(3);
      assertThat(
          server.call(operator, "POST", "/api/v1/tables", "{\"name\":\"shop\",\"slots\":8}").status())
          .as("begun, or done already").isIn(200, 202);
      Awaitility.await().atMost(20, TimeUnit.SECONDS).until(() -> {
        for (int node = 1; node <= 3; node++) {
          server.knowsAll(node);
        }
        return server.call(operator, "GET", "/api/v1/jobs", "").json().path("jobs").path(0).path("status")
            .asString().equals("done");
      });
      String first = "{\"table\":\"shop\",\"from\":1,\"to\":2}";
      RestTestServer.Answer begun = server.call(operator, "POST", MOVES, first);
      assertThat(begun.status()).isEqualTo(202);
      String job = begun.json().path("id").asString();

      RestTestServer.Answer back = server.call(operator, "POST", MOVES, "{\"table\":\"shop\",\"to\":1}");
      assertThat(back.status()).isEqualTo(409);
      assertThat(back.json().toString()).contains("slots_on_their_way", "job cancel " + job);
      assertThat(server.call(operator, "POST", MOVES, "{\"table\":\"shop\",\"from\":2,\"to\":3}").status())
          .as("others may go").isEqualTo(202);

      server.call(operator, "POST", "/api/v1/jobs/" + job + "/cancel", "");
      assertThat(
          server.call(operator, "POST", MOVES + "?dry-run=true", "{\"table\":\"shop\",\"from\":1,\"to\":3}")
              .status())
          .isEqualTo(200);
    }
  }
}
