package io.pika.node.server;

import static io.pika.node.server.AtomicNodes.call;
import static io.pika.node.server.AtomicNodes.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SMOVE between two nodes, on a table in mode {@code serve}. */
class ServedSetMoveTest {
  private static final Table TABLE = new Table(0, "default", 16, TableState.READY, false, "", CrossSlot.SERVE,
      List.of(new SlotRange(0, 7, 2, 1, List.of(1)), new SlotRange(8, 15, 2, 2, List.of(2))));
  private static final int MEMBERS = 200;

  private ServedCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    assertThat(leaderOf("b")).isNotEqualTo(leaderOf("h"));
    cluster = new ServedCluster(directory, 2, "request-timeout=60s");
    cluster.put(TABLE);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  private static int leaderOf(String key) {
    return TABLE.range(TABLE.slotOf(Bytes.of(key).array())).leader();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oppositeMovesLeaveEachMemberInOneSet(boolean finalized) throws Exception {
    if (finalized) {
      cluster.finalizeUpgrade();
    }
    RespConnection one = cluster.connect(1);
    RespConnection other = cluster.connect(2);
    for (int member = 0; member < MEMBERS; member++) {
      // With the member in both sets, every order of the two moves leaves it in exactly one.
      call(one, "SADD b " + member, "SADD h " + member);
      send(one, "SMOVE b h " + member);
      send(other, "SMOVE h b " + member);
      assertThat(List.of(one.read(), other.read())).containsOnly(new RespValue.Int(1));
      assertThat(call(one, "SISMEMBER b " + member).number() + call(one, "SISMEMBER h " + member).number())
          .as("sets that hold member %d", member).isOne();
    }
    assertThat(AtomicNodes.texts(call(one, "KEYS *"))).isSubsetOf("b", "h");
  }

  @Test
  void aPipelineKeepsItsOrderAtBothFeatureLevels() throws Exception {
    assertPipeline();
    cluster.finalizeUpgrade();
    assertPipeline();
  }

  private void assertPipeline() throws Exception {
    RespConnection client = cluster.connect(1);
    send(client, "SADD b m", "SMOVE b h m", "SCARD b", "SMOVE b h m", "SMOVE h b m", "SREM b m", "SCARD h");
    for (long expected : new long[]{1, 1, 0, 0, 1, 1, 0}) {
      assertThat(client.read()).isEqualTo(new RespValue.Int(expected));
    }
  }

  @Test
  void aDestinationOfAnotherTypeKeepsTheMemberInItsSource() throws Exception {
    cluster.finalizeUpgrade();
    RespConnection client = cluster.connect(1);
    assertThat(call(client, "SADD b m", "SET h text", "SMOVE b h m").toString()).contains("WRONGTYPE");
    assertThat(call(client, "SISMEMBER b m").number()).isOne();
  }
}
