package io.pika.tests.tenant;

import static io.pika.tests.tenant.TenantCluster.call;
import static io.pika.tests.tenant.TenantCluster.eventually;
import static io.pika.tests.tenant.TenantCluster.words;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Sizes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What happens while a table is suspended, and while it wakes. */
class SleepingTableIT {
  @RegisterExtension static final TenantCluster TENANTS = new TenantCluster(() -> {
    ServerlessCluster cluster = ServerlessCluster.prepare(TenantCluster.layout());
    cluster.processes().manager().set("usage-interval", "1s");
    return cluster;
  });

  private final ServerlessCluster cluster = TENANTS.get();

  private void suspend(String table) {
    cluster.api().post(TestCluster.path(table) + "/suspend", Map.of()).good();
    cluster.awaitState(table, "suspended");
  }

  @Test
  void aTableWakesForItsNextExpiryOnlyIfSomebodyListens() throws IOException {
    TENANTS.createTenant("timers", Map.of("compute", "shared"));
    RespConnection client = TENANTS.connect("timers");
    RespConnection listener = TENANTS.connect("timers");
    call(client, "CONFIG SET notify-keyspace-events Ex", "SELECT 2", "PING", "EXISTS k", "SELECT 1",
        "SET unheard 1 EX 5", "SELECT 2", "SET timer 1 EX 6");
    call(listener, "SUBSCRIBE __keyevent@2__:expired");
    suspend("timers/db1");
    suspend("timers/db2");

    assertThat(words(listener.read())).isEqualTo("message __keyevent@2__:expired timer");
    assertThat(cluster.state("timers/db1")).isEqualTo("suspended");
  }

  @Test
  void expiredKeysOfASuspendedDatabaseStopCountingAgainstTheQuota() throws IOException {
    TENANTS.createTenant("full", Map.of("compute", "shared", "limits", Map.of("storedBytes", 1 << 20)));
    RespConnection client = TENANTS.connect("full");
    call(client, "SET k v", "SELECT 1", "MULTI");
    for (int i = 0; i < 20; i++) {
      call(client, "SET big" + i + " " + "v".repeat(100_000));
    }
    call(client, "EXEC", "SELECT 0");
    suspend("full/db1");
    eventually(() -> assertThat(client.call("SET", "k", "v").text()).startsWith("OOM"));
    eventually(() -> assertThat(call(client, "INFO memory").text()).containsPattern("used_memory:2\\d{6}\r")
        .contains("maxmemory:1048576\r", "total_system_memory:1048576\r", "mem_fragmentation_ratio:"));
    assertThat(call(client, "INFO keyspace").text()).contains("db0:keys=1,", "db1:keys=20,");

    call(client, "SELECT 1");
    for (int i = 0; i < 20; i++) {
      call(client, "EXPIRE big" + i + " 3");
    }
    suspend("full/db1");
    call(client, "SELECT 0");
    eventually(() -> call(client, "SET k v"));
    cluster.awaitState("full/db1", "suspended");
    assertThat(call(client, "INFO memory").text()).containsPattern("used_memory:\\d{1,5}\r");
  }

  /** The manager is frozen, so every command has arrived before the table wakes. */
  @Test
  void commandsThatAreHeldForAWakeRunInTheirOrderOfArrival() throws IOException {
    TENANTS.createTenant("order", Map.of("compute", "shared"));
    List<RespConnection> clients = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      clients.add(TENANTS.connect("order"));
      call(clients.getLast(), "EXISTS k");
    }
    for (int round = 1; round <= Sizes.of(3, 30); round++) {
      suspend("order/db0");
      List<String> commands = List.of("XREAD BLOCK 20000 STREAMS feed" + round + " $",
          "XADD feed" + round + " 1-1 a 1", "APPEND text" + round + " a",
          "MGET cold text" + round, "EVAL return(redis.call('append',KEYS[1],'b')) 1 text" + round,
          "APPEND text" + round + " c");
      cluster.processes().manager().process().freeze();
      try {
        for (int i = 0; i < commands.size(); i++) {
          clients.get(i).send(commands.get(i).split(" ", -1));
          clients.get(i).flush();
          Pause.millis(50);
        }
      } finally {
        cluster.processes().manager().process().thaw();
      }
      List<String> replies = new ArrayList<>();
      for (RespConnection client : clients) {
        replies.add(client.read().toString());
      }
      assertThat(replies.getFirst()).contains("1-1");
      assertThat(replies.subList(2, 6)).containsExactly("(integer) 1", "*[(nil), \"a\"]", "(integer) 2",
          "(integer) 3");
    }
  }
}
