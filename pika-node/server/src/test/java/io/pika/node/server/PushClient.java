package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** A RESP3 client that keeps pushes apart from replies. */
public final class PushClient {
  public static final String FLUSH = "(flush)";

  public final RespConnection connection;
  private final Deque<RespValue> pushes = new ArrayDeque<>();

  public PushClient(RespConnection connection, String... commands) throws IOException {
    this.connection = connection;
    run("HELLO 3");
    run(commands);
  }

  /** Runs commands that must succeed, and returns the last reply. */
  public RespValue run(String... commands) throws IOException {
    RespValue reply = RespValue.OK;
    for (String command : commands) {
      for (reply = connection.call(command.split(" ", -1)); isPush(reply); reply = connection.read()) {
        pushes.add(reply);
      }
      assertThat(reply.isError()).as("%s: %s", command, reply).isFalse();
    }
    return reply;
  }

  public static boolean isPush(RespValue value) {
    return value instanceof RespValue.Aggregate aggregate && aggregate.type() == '>';
  }

  /** Waits for the invalidation of a key, or for {@link #FLUSH}, and returns the ones before it. */
  public List<String> invalidatedBefore(String last) throws IOException {
    List<String> keys = new ArrayList<>();
    while (!keys.remove(last)) {
      List<RespValue> push = (pushes.isEmpty() ? connection.read() : pushes.remove()).items();
      assertThat(push.getFirst().text()).isEqualTo("invalidate");
      keys.addAll(push.getLast().isNull()
          ? List.of(FLUSH)
          : push.getLast().items().stream().map(RespValue::text).toList());
    }
    return keys;
  }
}
