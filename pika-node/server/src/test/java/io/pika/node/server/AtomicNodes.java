package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Three nodes that share the 64 slots of an atomic default table. */
public final class AtomicNodes {
  final ServedCluster nodes;

  AtomicNodes(Path directory) throws IOException, InterruptedException {
    nodes = new ServedCluster(directory, 3, "lua-time-limit=60000", "request-timeout=60s");
    nodes.finalizeUpgrade();
    publish(CrossSlot.ATOMIC, 2);
  }

  void publish(CrossSlot mode, long epoch) {
    nodes.put(new Table(0, "default", 64, TableState.READY, false, "", mode,
        List.of(new SlotRange(0, 20, epoch, 1, List.of(1)),
            new SlotRange(21, 41, epoch, 2, List.of(2)), new SlotRange(42, 63, epoch, 3, List.of(3)))));
  }

  /** Gives all slots to one node, without their data. */
  void placeOn(int node) {
    nodes.put(new Table(0, "default", 64, TableState.READY, false, "", CrossSlot.ATOMIC,
        List.of(new SlotRange(0, 63, 3, node, List.of(node)))));
  }

  /** Splits a line at its bars if it has any, otherwise at its spaces. */
  static String[] words(String line) {
    return line.split(line.contains("|") ? "\\|" : " ", -1);
  }

  static void send(RespConnection client, String... lines) throws IOException {
    for (String line : lines) {
      client.send(words(line));
    }
    client.flush();
  }

  /** Runs the commands one by one, and returns the last reply. The others must succeed. */
  public static RespValue call(RespConnection client, String... lines) throws IOException {
    RespValue reply = RespValue.OK;
    for (String line : lines) {
      assertThat(reply.isError()).as("%s before %s", reply, line).isFalse();
      try {
        reply = client.call(words(line));
      } catch (IOException e) {
        throw new IOException("no reply to " + line, e);
      }
    }
    return reply;
  }

  static List<String> texts(RespValue array) {
    return array.items().stream().map(RespValue::text).toList();
  }

  void close() throws Exception {
    nodes.close();
  }
}
