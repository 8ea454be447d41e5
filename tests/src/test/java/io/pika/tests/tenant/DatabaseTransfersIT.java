package io.pika.tests.tenant;

import static io.pika.tests.tenant.TenantCluster.call;
import static io.pika.tests.tenant.TenantCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** MOVE and SWAPDB while processes are killed: every key stays in exactly one database, with its value. */
class DatabaseTransfersIT {
  private static final int KEYS = 24;
  private static final int DATABASES = 3;

  @RegisterExtension static final TenantCluster TENANTS = new TenantCluster(
      () -> ServerlessCluster.prepare(TenantCluster.layout().node("gateway-2", "gateway")));

  private final ServerlessCluster cluster = TENANTS.get();
  private final Member second = cluster.processes().node("gateway-2");
  private final LongAdder moved = new LongAdder();
  private final LongAdder swapped = new LongAdder();

  @Test
  void noKeyIsLostOrDuplicatedWhicheverProcessIsKilled() throws Exception {
    Random random = new Random(Sizes.seed("DatabaseTransfersIT"));
    TENANTS.createTenant("acme", Map.of("compute", "shared"));
    RespConnection checker = TENANTS.connect("acme");
    for (int key = 0; key < KEYS; key++) {
      call(checker, "SELECT " + key % DATABASES,
          "RPUSH k" + key + (" " + key).repeat(key % 2 == 0 ? 1 : 100));
    }
    for (int round = 0; round < Sizes.of(4, 40); round++) {
      AtomicBoolean stop = new AtomicBoolean();
      try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        try {
          long movedBefore = moved.sum();
          long swappedBefore = swapped.sum();
          for (int i = 0; i < 5; i++) {
            RespConnection client = TENANTS.connect(second, "acme");
            Random own = new Random(random.nextLong());
            boolean swaps = i == 0;
            threads.execute(() -> transfer(client, own, swaps, stop));
          }
          eventually(
              () -> assertThat(moved.sum() > movedBefore + 10 && swapped.sum() > swappedBefore).isTrue());
          Pause.millis(random.nextInt(500));
          kill(round);
        } finally {
          stop.set(true);
        }
      }
      assertEachKeyOnce(checker);
    }
    System.out.println("DatabaseTransfersIT: " + moved + " keys moved, " + swapped + " swaps");
  }

  /** The gateway coordinates, so without it the databases have to find the outcome themselves, also on a new compute node. */
  private void kill(int round) {
    boolean gateway = round % 4 == 0 || round % 4 == 3;
    if (gateway) {
      second.kill();
    }
    if (round % 2 == 1) {
      IntStream.range(0, DATABASES).mapToObj(number -> cluster.compute("acme/db" + number))
          .flatMap(Optional::stream).findFirst().ifPresent(Member::kill);
    }
    if (round % 4 == 2) {
      cluster.processes().manager().kill();
      cluster.processes().manager().start();
    }
    if (gateway) {
      second.start();
    }
  }

  private void transfer(RespConnection client, Random random, boolean swaps, AtomicBoolean stop) {
    try {
      while (!stop.get()) {
        int from = random.nextInt(DATABASES);
        String to = Integer.toString((from + 1 + random.nextInt(DATABASES - 1)) % DATABASES);
        if (swaps) {
          swapped.add(client.call("SWAPDB", Integer.toString(from), to).isError() ? 0 : 1);
          Pause.millis(random.nextInt(600));
        } else {
          client.call("SELECT", Integer.toString(from));
          moved.add(client.call("MOVE", "k" + random.nextInt(KEYS), to).equals(new RespValue.Int(1)) ? 1 : 0);
        }
      }
    } catch (IOException gatewayKilled) {
      stop.set(true);
    }
  }

  private void assertEachKeyOnce(RespConnection checker) throws IOException {
    eventually(() -> assertThat(cluster.api().get("/jobs").good().get("jobs").valueStream()
        .filter(job -> job.get("kind").asString().equals("swap-databases"))
        .map(job -> job.get("status").asString())).doesNotContain("running"));
    List<String> found = new ArrayList<>();
    for (int database = 0; database < DATABASES; database++) {
      call(checker, "SELECT " + database);
      // A slot that is in doubt refuses commands until it has learned the outcome.
      eventually(() -> call(checker, "EXISTS k0"));
      for (RespValue key : call(checker, "KEYS *").items()) {
        int number = Integer.parseInt(key.text().substring(1));
        assertThat(call(checker, "LRANGE " + key.text() + " 0 -1").items()).hasSize(number % 2 == 0 ? 1 : 100)
            .containsOnly(RespValue.bulk("" + number));
        found.add(key.text());
      }
    }
    assertThat(found)
        .containsExactlyInAnyOrderElementsOf(IntStream.range(0, KEYS).mapToObj(key -> "k" + key).toList());
  }
}
