package io.pika.cli.command.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.cli.local.LocalTrouble;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Which server {@code up --recover} chooses when a bucket has the data of several. */
class LostServersTest {
  private final LostServers servers = new LostServers("s3://b",
      Map.of("a", "", "b", "", "c", "wrong master key"));

  private static JsonNode table(String server, String status, int hour) {
    return JsonMapper.shared().createObjectNode().put("name", "acme/db0").put("clusterId", server)
        .put("status", status).put("reaches", "2030-01-01T0" + hour + ":00:00Z");
  }

  @Test
  void theSuccessorOfARecoveredServerIsChosen() throws LocalTrouble {
    assertThat(servers.choose(List.of(table("a", "superseded", 1), table("b", "recoverable", 1))))
        .isEqualTo("b");
  }

  @Test
  void anOldRehearsalNeverPassesForTheServer() {
    assertThatThrownBy(
        () -> servers.choose(List.of(table("a", "superseded", 2), table("b", "recoverable", 1))))
        .hasMessage("server a was recovered as b, but has written to acme/db0 since");
  }

  @Test
  void twoServersNeedAChoice() {
    assertThatThrownBy(
        () -> servers.choose(List.of(table("a", "name-taken", 1), table("b", "name-taken", 2))))
        .hasMessageContaining("several servers: a, b");
  }

  @Test
  void anOutdatedKeyDoesNotRecoverAnEmptyPredecessor() {
    assertThatThrownBy(() -> servers.choose(List.of(table("a", "superseded", 1), table("c", "damaged", 2))))
        .hasMessage("cannot decrypt the data of c: wrong master key");
  }

  @Test
  void aServerWithoutTablesIsFoundByItsKey() throws LocalTrouble {
    assertThat(new LostServers("s3://b", Map.of("a", "", "c", "wrong master key")).choose(List.of()))
        .isEqualTo("a");
  }
}
