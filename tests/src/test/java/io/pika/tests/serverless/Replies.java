package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** Repeats a command while a cluster enters or leaves an outage. */
final class Replies {
  private static final long RETRY_MS = 100;

  private Replies() {}

  /** The first reply that is not an error. */
  static RespValue awaitSuccess(RespConnection client, String... command) throws IOException {
    RespValue reply = repeatWhile(RespValue::isError, client, command);
    assertThat(reply).isNotInstanceOf(RespValue.Err.class);
    return reply;
  }

  /** The first error that names the cause. Other errors may precede it, but any success fails the test. */
  static String awaitError(String cause, RespConnection client, String... command) throws IOException {
    RespValue reply = repeatWhile(each -> each.isError() && !each.text().contains(cause), client, command);
    assertThat(reply).isInstanceOf(RespValue.Err.class);
    assertThat(reply.text()).contains(cause);
    return reply.text();
  }

  private static RespValue repeatWhile(Predicate<RespValue> again, RespConnection client, String... command)
      throws IOException {
    long deadline = System.nanoTime() + ServerlessCluster.TIMEOUT.toNanos();
    Set<RespValue> errors = new HashSet<>();
    while (true) {
      RespValue reply = client.call(command);
      if (reply.isError() && errors.add(reply)) {
        System.out.println(command[0] + ": " + reply);
      }
      if (!again.test(reply) || System.nanoTime() - deadline > 0) {
        return reply;
      }
      Pause.millis(RETRY_MS);
    }
  }
}
