package io.pika.node.transaction.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.HashSlots;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.KeySpace;
import io.pika.testkit.Scale;
import io.pika.testkit.differential.Call;
import io.pika.testkit.differential.CurrentGrammars;
import io.pika.testkit.differential.Grammar;
import io.pika.testkit.differential.Grammars;
import io.pika.testkit.differential.Vocabulary;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Random transactions give the same replies and store the same data across slots as in one slot. */
class TableKeySpacePropertyTest {
  private static final long SEED = Long.getLong("pika.differential.seed", 1);
  private static final int PROGRAMS = Scale.count("pika.differential.programs", 200);
  private static final List<String> KEYS = List.of("a", "b", "k", "key:1");
  /** Numbers replace each #, and keys each @. */
  private static final List<List<String>> LARGE = List.of(
      List.of("RPUSH @", "LMOVE @ @ LEFT RIGHT", "RPOP @ #", "LINSERT @ BEFORE # #", "LREM @ 0 #",
          "LTRIM @ 150 -150", "LRANGE @ # #", "LSET @ # x", "LPOS @ # RANK -1"),
      List.of("ZADD @", "ZPOPMIN @ 3", "ZPOPMAX @ 200", "ZREMRANGEBYSCORE @ # #", "ZUNIONSTORE @ 2 @ @",
          "ZRANK @ #", "ZREVRANGE @ # #", "ZINCRBY @ # #", "ZCOUNT @ # #"),
      List.of("SADD @", "SMOVE @ @ #", "SINTERSTORE @ @ @", "SDIFF @ @", "SPOP @ 100", "SREM @ # # #",
          "SMEMBERS @"),
      List.of("HSET @", "HPEXPIRE @ # FIELDS 3 # # #", "HDEL @ # # #", "HGETALL @", "HLEN @",
          "HMGET @ # # # # # # # # # # # #"));
  private static final List<String> GENERIC = List.of("RENAME @ @", "COPY @ @ REPLACE", "PEXPIRE @ #",
      "PERSIST @", "DEL @");

  @TempDir Path directory = Path.of("");

  @Test
  void commandsOfAllTypesBehaveAsInOneSlot() {
    // Other tests cover the order of KEYS and the draws of HRANDFIELD, which differ.
    Grammar grammar = Grammars.allTypes(Vocabulary.scattered(), List.of(new byte[1]))
        .and(CurrentGrammars.hashes()).without("KEYS", "HRANDFIELD");
    compare(PROGRAMS, random -> {
      List<Call> calls = new ArrayList<>(grammar.program(random.nextLong()).calls());
      calls.add(random.nextInt(10) == 0 ? Call.of("FLUSHDB") : fill(pick(GENERIC, random), random));
      // The second half meets collections of its own types.
      calls.addAll(List.copyOf(calls));
      return calls;
    });
  }

  @Test
  void collectionsOfManyPagesBehaveAsInOneSlot() {
    compare(PROGRAMS / 25, random -> {
      List<String> commands = pick(LARGE, random);
      List<Call> calls = new ArrayList<>();
      for (int i = 0; i < 60; i++) {
        String command = i < 5
            ? commands.getFirst()
            : pick(random.nextInt(6) == 0 ? GENERIC : commands, random);
        calls.add(fill(
            command.equals(commands.getFirst()) ? command + " # #".repeat(random.nextInt(1, 900)) : command,
            random));
      }
      return calls;
    });
  }

  private static <T> T pick(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static Call fill(String template, Random random) {
    return Call.of(Stream.of(template.split(" ", -1)).map(word -> switch (word) {
      case "#" -> Integer.toString(random.nextInt(1500));
      case "@" -> pick(KEYS, random);
      default -> word;
    }).toArray(String[]::new));
  }

  private void compare(int programs, Function<Random, List<Call>> generator) {
    Random random = new Random(SEED);
    try (StoreBench bench = StoredTable.openStore(directory)) {
      for (int program = 0; program < programs; program++) {
        StoredTable single = new StoredTable(bench, 2 * program, new HashSlots(1));
        StoredTable sharded = new StoredTable(bench, 2 * program + 1,
            new HashSlots(random.nextBoolean() ? 2 : 8));
        List<Call> calls = generator.apply(random);
        for (int done = 0; done < calls.size();) {
          int end = Math.min(calls.size(), done + random.nextInt(1, 12));
          compareTransaction(single, sharded, calls.subList(done, end), random);
          assertThat(sharded.content()).as("seed %d after %s", SEED, calls.subList(done, end))
              .isEqualTo(single.content());
          bench.nowMs += random.nextInt(300);
          done = end;
        }
        if (program % 20 == 0) {
          bench.store().flush();
        }
      }
    }
  }

  private static void compareTransaction(StoredTable single, StoredTable sharded, List<Call> calls,
      Random random) {
    TransactionMemory memory = new TransactionMemory(Long.MAX_VALUE);
    try (TableKeySpace space = sharded.begin(memory)) {
      sharded.preload(space, StoreBench.bytes(pick(KEYS, random)));
      single.inSlot(0, slot -> {
        for (Call call : calls) {
          List<KeySpace.Savepoint> before = List.of(slot.savepoint(), space.savepoint());
          assertThat(sharded.run(space, call)).as("seed %d: %s in %s", SEED, call, calls)
              .isEqualTo(single.run(slot, call));
          if (random.nextInt(8) == 0) {
            before.forEach(KeySpace.Savepoint::takeBack);
          }
        }
      });
      sharded.commit(space);
    }
    assertThat(memory.usedBytes()).isZero();
  }
}
