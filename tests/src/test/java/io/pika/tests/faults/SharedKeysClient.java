package io.pika.tests.faults;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A client that stays with its node whatever becomes of that: so somebody asks a leader that the others have given up. */
final class SharedKeysClient implements Runnable {
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final long BETWEEN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final SharedKeys keys;
  private final Member node;
  private final String table;
  private final Random random;
  private final @Nullable String consistency;
  private volatile boolean stopped;

  SharedKeysClient(SharedKeys keys, Member node, String table, Random random, @Nullable String consistency) {
    this.consistency = consistency;
    this.keys = keys;
    this.node = node;
    this.table = table;
    this.random = random;
  }

  @Override
  public void run() {
    while (!stopped) {
      try (RespConnection client = RespConnection.open("127.0.0.1", node.clientPort(), PATIENCE)) {
        if (!TestCluster.enter(client, table).equals(RespValue.OK)
            || (consistency != null && client.call("PKCONSISTENCY", consistency).isError())) {
          throw new IOException("not yet");
        }
        while (!stopped) {
          keys.use(client, random);
          LockSupport.parkNanos(BETWEEN_NANOS);
          Sizes.thinkTime();
        }
      } catch (IOException gone) {
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  void stop() {
    stopped = true;
  }
}
