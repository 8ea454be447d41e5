package io.pika.tests.bench;

import io.pika.tests.bench.apps.BullMqJobs;
import io.pika.tests.bench.apps.Rounds;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.apps.TableKind;
import io.pika.tests.bench.apps.Traffic;
import io.pika.tests.bench.server.Builds;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

@Command(name = "transactions", mixinStandardHelpOptions = true, sortOptions = false, description = "Measure the cost of cross-slot transactions, with a table on one node and on three.")
final class TransactionsCommand extends RoundsCommand {
  private static final int SLOTS = 64;
  private static final int KEYS = 100_000;
  private static final int BACKLOG = 100;
  private static final int PIPELINED_TRANSACTIONS = 8;
  private static final Map<String, ?> ATOMIC = Map.of("slots", SLOTS, "crossSlot", "atomic");

  @Option(names = "--nodes", paramLabel = "N", split = ",", defaultValue = "1,3", description = "Cluster sizes, from 1 to 3. Default: ${DEFAULT-VALUE}.") private List<Integer> sizes = List
      .of();

  @Option(names = "--baseline", paramLabel = "BUILD", description = "Also measure this git revision or built checkout.") private String baseline = "";

  TransactionsCommand(Surroundings surroundings) {
    super(surroundings);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkRange("--nodes", sizes, 1, 3);
    begin();
    for (int nodes : sizes) {
      try (Workplace workplace = Workplace.in(surroundings.root())) {
        measure(nodes, workplace);
      }
    }
    return 0;
  }

  /** Clients connect to node 1, or to the leader of the one slot. */
  private void measure(int nodes, Workplace workplace) throws IOException, InterruptedException {
    PikaServers pika = PikaServers.prepare(surroundings.root(), workplace);
    pika.up(nodes);
    Side atomic = TableKind.side("64 slots", pika, TableKind.create(pika, "atomic", ATOMIC), 1);
    JsonNode whole = TableKind.create(pika, "whole", Map.of("slots", 1));
    List<Side> sides = new ArrayList<>(
        List.of(atomic, TableKind.side("one slot", pika, whole, whole.at("/ranges/0/leader").asInt())));
    if (!baseline.isEmpty()) {
      PikaServers other = PikaServers.prepare(new Builds(surroundings.root()).obtain(baseline), workplace);
      other.up(nodes);
      sides.add(TableKind.side("baseline, 64 slots", other, TableKind.create(other, "atomic", ATOMIC), 1));
    }
    crossSlot(table("nodes: " + nodes, sides));
    if (nodes == sizes.getFirst()) {
      singleSlot(pika, atomic);
    }
  }

  /** A transfer counts as four commands. */
  private void crossSlot(Rounds rounds) throws IOException, InterruptedException {
    List<String> transfer = List.of("MULTI", "DECR from:{key}", "INCR to:{key}", "EXEC");
    rounds.measure("transfers, one connection with pipelines of " + PIPELINED_TRANSACTIONS,
        Traffic.serial(Collections.nCopies(PIPELINED_TRANSACTIONS, transfer).stream().flatMap(List::stream)
            .toArray(String[]::new)),
        KEYS, 1);
    rounds.measure("transfers, one at a time", Traffic.serial(transfer.toArray(String[]::new)), KEYS, 1);
    rounds.measure("a script with four undeclared keys, one at a time",
        Traffic.serial("EVAL redis.call('mget','a','b','c','d')return(redis.call('incr',KEYS[1])) 1 c:{key}"),
        KEYS, 1);
    rounds.measure("BullMQ jobs", new BullMqJobs(surroundings.root(), BACKLOG));
  }

  private void singleSlot(PikaServers pika, Side atomic) throws IOException, InterruptedException {
    JsonNode refuse = TableKind.create(pika, "refuse", Map.of("slots", SLOTS, "crossSlot", "refuse"));
    Rounds rounds = table("single-slot work, P16",
        List.of(atomic, TableKind.side("in mode refuse", pika, refuse, 1)));
    rounds.measure("SET", Traffic.pipelined("SET s:{key} {value}"), KEYS, 1);
    rounds.measure("EVAL", Traffic.pipelined("EVAL return(redis.call('incr',KEYS[1])) 1 c:{key}"), KEYS, 1);
  }
}
