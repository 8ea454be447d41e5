package io.pika.tests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.faults.TypedKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;

/**
 * Keys of every type in one slot, and their model in a redis-server. After a change with an unknown outcome the group is in doubt, and
 * takes no other change until {@link #settle}. One thread at a time.
 */
final class KeyGroup {
  /** The errors that promise that the command did not run. */
  private static final Pattern NOT_RUN = Pattern.compile("(TRYAGAIN|CLUSTERDOWN|WALFULL|EXECABORT|ERR) .*");
  /** Large values make the storage servers fold, merge and collect. */
  private static final int BLOB_BYTES = 24 << 10;
  private static final int BLOB_EVERY = 8;

  private final String tag;
  private final TypedKeys keys;
  private final Random random;
  private final RespConnection model;
  private List<String[]> inDoubt = List.of();

  KeyGroup(String tag, Random random, RespConnection model) {
    this.tag = tag;
    this.keys = new TypedKeys(tag, random);
    this.random = random;
    this.model = model;
  }

  boolean isInDoubt() { return !inDoubt.isEmpty(); }

  /** Returns if the change was acknowledged with the model's replies. An error reply becomes an IOException. */
  void change(RespConnection client) throws IOException {
    List<String[]> commands = random.nextInt(BLOB_EVERY) == 0 ? newBlob() : keys.change();
    inDoubt = commands;
    List<RespValue> replies = send(client, commands);
    RespValue last = replies.getLast();
    if (!last.isError() || NOT_RUN.matcher(last.text()).matches()) {
      inDoubt = List.of();
    }
    if (last.isError()) {
      throw new IOException(last.text());
    }
    assertThat(replies).as(() -> "replies to " + Arrays.deepToString(commands.toArray()))
        .isEqualTo(send(model, commands));
  }

  /** Writes a key of this slot that is not in the model. */
  void probe(RespConnection client) throws IOException {
    call(client, "INCR", tag + "probe");
  }

  private List<String[]> newBlob() {
    byte[] blob = new byte[BLOB_BYTES];
    random.nextBytes(blob);
    return Collections
        .singletonList(new String[]{"SET", tag + "blob", Base64.getEncoder().encodeToString(blob)});
  }

  /** Accepts the change in doubt as applied completely or not at all. Call it when that change can no longer be in flight. */
  void settle(RespConnection client) throws IOException {
    String found = content(client);
    if (!found.equals(expected())) {
      send(model, inDoubt);
    }
    assertThat(found).as(() -> tag + ", in doubt: " + Arrays.deepToString(inDoubt.toArray()))
        .isEqualTo(expected());
    inDoubt = List.of();
  }

  String expected() throws IOException {
    return content(model);
  }

  String content(RespConnection client) throws IOException {
    return keys.content(client) + "blob #" + call(client, "GET", tag + "blob").hashCode();
  }

  private static RespValue call(RespConnection client, String... command) throws IOException {
    RespValue reply = client.call(command);
    if (reply.isError()) {
      throw new IOException(reply.text());
    }
    return reply;
  }

  private static List<RespValue> send(RespConnection connection, List<String[]> commands) throws IOException {
    for (String[] command : commands) {
      connection.send(command);
    }
    connection.flush();
    List<RespValue> replies = new ArrayList<>();
    while (replies.size() < commands.size()) {
      replies.add(connection.read());
    }
    return replies;
  }
}
