package io.pika.tests.bench;

import io.pika.proxy.routing.SlotHash;
import io.pika.tests.bench.apps.BullMqJobs;
import io.pika.tests.bench.apps.Rounds;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.apps.TableKind;
import io.pika.tests.bench.apps.Traffic;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

@Command(name = "transactions", mixinStandardHelpOptions = true, sortOptions = false, description = "Measure the cost of cross-slot transactions on three nodes.")
final class TransactionsCommand extends RoundsCommand {
  private static final int SLOTS = 64;
  private static final int KEYS = 100_000;
  private static final int BACKLOG = 100;

  TransactionsCommand(Surroundings surroundings) {
    super(surroundings);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    begin();
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      PikaServers pika = PikaServers.prepare(surroundings.root(), workplace);
      pika.up(3);
      JsonNode atomic = TableKind.create(pika, "atomic", Map.of("slots", SLOTS, "crossSlot", "atomic"));
      singleSlot(pika, atomic);
      twoNodes(pika, atomic);
      JsonNode whole = TableKind.create(pika, "whole", Map.of("slots", 1));
      table("BullMQ",
          List.of(TableKind.side("64 slots", pika, atomic, 1),
              TableKind.side("one slot", pika, whole, whole.at("/ranges/0/leader").asInt())))
          .measure("jobs", new BullMqJobs(surroundings.root(), BACKLOG));
    }
    return 0;
  }

  private void singleSlot(PikaServers pika, JsonNode atomic) throws IOException, InterruptedException {
    JsonNode refuse = TableKind.create(pika, "refuse", Map.of("slots", SLOTS, "crossSlot", "refuse"));
    Rounds rounds = table("single-slot work, P16",
        List.of(TableKind.side("atomic", pika, atomic, 1), TableKind.side("refuse", pika, refuse, 1)));
    rounds.measure("SET", Traffic.pipelined("SET s:{key} {value}"), KEYS, 1);
    rounds.measure("EVAL", Traffic.pipelined("EVAL return(redis.call('incr',KEYS[1])) 1 c:{key}"), KEYS, 1);
  }

  /** The client is on node 1, which leads neither key. */
  private void twoNodes(PikaServers pika, JsonNode table) throws IOException, InterruptedException {
    Side across = TableKind.side("two nodes", pika, table, 1);
    String first = "INCR " + keyOn(table, 2);
    String second = "INCR " + keyOn(table, 3);
    table("one connection", List.of(across, TableKind.side("one forwarded slot", pika, table, 1)))
        .measure("MULTI, INCR, INCR, EXEC",
            side -> Traffic.serial("MULTI", first, side.equals(across) ? second : first, "EXEC"), 1, 1);
  }

  private static String keyOn(JsonNode table, int node) {
    int slot = table.get("ranges").valueStream().filter(range -> range.get("leader").asInt() == node)
        .findFirst().orElseThrow().get("from").asInt();
    return IntStream.range(0, KEYS).mapToObj(i -> "account:" + i)
        .filter(key -> SlotHash.slot(key.getBytes(StandardCharsets.UTF_8), SLOTS) == slot).findFirst()
        .orElseThrow();
  }
}
