package io.pika.node.transaction.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.HashSlots;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.Partitioner;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.WrappedKeySpace;
import io.pika.node.type.InMemoryKeySpace;
import io.pika.testkit.differential.Call;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Round trips, memory limits and table-wide commands. */
class TableKeySpaceTest {
  private final TransactionMemory memory = new TransactionMemory(Long.MAX_VALUE);
  private final StoreBench bench;
  private StoredTable table;

  TableKeySpaceTest(@TempDir Path directory) {
    bench = StoredTable.openStore(directory);
    table = new StoredTable(bench, 1, new HashSlots(64));
  }

  @AfterEach
  void close() {
    bench.close();
  }

  private String run(KeySpace space, String command) {
    return table.run(space, Call.of(command.split(" ", -1))).strip();
  }

  private List<String> strings(KeySpace space, String command) {
    return run(space, command).lines().filter(line -> !line.startsWith("*") && !line.startsWith("$"))
        .toList();
  }

  private void commit(String... commands) {
    try (TableKeySpace space = table.begin(memory)) {
      Stream.of(commands).forEach(command -> assertThat(run(space, command)).doesNotStartWith("-"));
      table.commit(space);
    }
  }

  /** Repeats the words with 0, 1, 2 and so on in place of #. */
  private static String numbered(String words, int count) {
    return IntStream.range(0, count).mapToObj(i -> words.replace("#", Integer.toString(i)))
        .collect(Collectors.joining(" "));
  }

  @Test
  void smallCollectionsAndTheEndsOfLargeOnesComeWithTheirEntries() {
    commit("HSET h " + numbered("f# #", 20), "RPUSH l " + numbered("#", 5000),
        "ZADD z " + numbered("# m#", 400));
    commit("HGETALL h", "HSET h new 1", "LPOP l", "RPOP l", "ZRANGE z 0 0", "ZREVRANGE z 0 0");
    assertThat(table.reads).isEqualTo(3);
  }

  @Test
  void pagesGrowDuringAWalk() {
    commit("RPUSH l " + numbered("#", 5000));
    commit("LRANGE l 0 -1");
    assertThat(table.reads).isLessThan(10);
  }

  @Test
  void anInitialReadSkipsALargeValueUntilItIsNeeded() {
    commit("SET {t}large " + "x".repeat(500_000), "SET {t}small 1");
    TableKeySpace space = table.begin(memory);
    table.preload(space, StoreBench.bytes("{t}large"));
    table.preload(space, StoreBench.bytes("{t}small"));
    assertThat(run(space, "INCR {t}small")).isEqualTo(":2");
    assertThat(table.reads).isEqualTo(2);
    assertThat(memory.usedBytes()).isLessThan(1000);
    assertThat(run(space, "STRLEN {t}large")).isEqualTo(":500000");
  }

  @Test
  void aRenameWithinASlotCopiesNothing() {
    commit("SADD {t}a " + numbered("#", 5000));
    TableKeySpace space = table.begin(memory);
    run(space, "RENAME {t}a {t}b");
    assertThat(space.writeSets().values()).singleElement()
        .satisfies(writes -> assertThat(writes).hasSizeLessThan(20));
    assertThat(run(space, "SISMEMBER {t}b 4000")).isEqualTo(":1");
  }

  @Test
  void aKeyThatExpiresBetweenTheLockAndTheTransactionIsAbsent() {
    commit("SET {t}a 1 PX 10", "HSETEX {t}h PX 10 FIELDS 1 f v");
    int slot = new HashSlots(64).slot(StoreBench.bytes("t"));
    byte[] reply = table.read(slot,
        SlotReads.initial(List.of(StoreBench.bytes("{t}a"), StoreBench.bytes("{t}h")), 1));
    bench.nowMs += 10;
    TableKeySpace space = table.begin(memory);
    space.preload(slot, reply);
    assertThat(run(space, "DEL {t}a {t}h")).isEqualTo(":0");
    assertThat(space.writeSets()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET a 1 PX 10", "HSETEX a PX 10 FIELDS 1 f v"})
  void anOverwrittenExpiredKeyIsCountedOnce(String expiring) {
    for (String overwrite : List.of("SET a 2", "RPUSH a 2", "COPY b a", "COPY b {a}copy;RENAME {a}copy a")) {
      commit("DEL a {a}new", expiring, "SET b 1");
      bench.nowMs += 10;
      try (TableKeySpace space = table.begin(memory)) {
        assertThat(space.keys()).as("the expired key is not deleted yet").isEqualTo(2);
        Stream.of(overwrite.split(";", -1)).forEach(command -> run(space, command));
        assertThat(space.keys()).as(overwrite).isEqualTo(2);
        run(space, "SET {a}new 1");
        assertThat(space.keys()).isEqualTo(3);
        run(space, "DEL a");
        assertThat(space.keys()).isEqualTo(2);
        table.commit(space);
      }
      assertThat(table.begin(memory).keys()).as("after the commit").isEqualTo(2);
    }
  }

  @Test
  void aTransactionOnManySlotsPrefetchesLessFromEach() {
    commit("SET a " + "x".repeat(100_000));
    byte[] key = StoreBench.bytes("a");
    int slot = new HashSlots(64).slot(key);
    assertThat(table.read(slot, SlotReads.initial(List.of(key), 64))).hasSizeGreaterThan(100_000);
    byte[] reply = table.read(slot, SlotReads.initial(List.of(key), 1024));
    assertThat(reply).isEmpty();
    TableKeySpace space = table.begin(memory);
    space.preload(slot, reply);
    assertThat(run(space, "STRLEN a")).isEqualTo(":100000");
  }

  @Test
  void readsMayExceedTheMemoryLimitButWritesMayNot() {
    commit("SADD a " + numbered("#", 20_000), "COPY a b");
    TransactionMemory small = new TransactionMemory(1 << 20);
    try (TableKeySpace space = table.begin(small)) {
      assertThat(run(space, "SINTERCARD 2 a b")).isEqualTo(":20000");
      assertThat(table.reads).isLessThan(60);
      assertThatThrownBy(() -> run(space, "RENAME a c")).isInstanceOf(TransactionLimitException.class)
          .hasMessageStartingWith("ERR a cross-slot transaction may hold at most 1048576 bytes");
    }
    assertThat(small.usedBytes()).isZero();
  }

  @Test
  void transactionsShareTheMemoryOfTheirNode() {
    TransactionMemory small = new TransactionMemory(100_000);
    String set = "SET a " + "x".repeat(60_000);
    try (TableKeySpace first = table.begin(small); TableKeySpace second = table.begin(small)) {
      run(first, set);
      assertThatThrownBy(() -> run(second, set)).hasMessageStartingWith("TRYAGAIN ");
    }
    assertThat(run(table.begin(small), set)).isEqualTo("+OK");
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 100})
  void randomFieldsIncludeWrittenOnesAndNoDeletedOnes(int stored) {
    commit("HSET h kept v " + numbered("f# v", stored));
    TableKeySpace space = table.begin(memory);
    run(space, "HDEL h " + numbered("f#", stored));
    run(space, "HSET h new v");
    assertThat(Stream.generate(() -> strings(space, "HRANDFIELD h").getFirst()).limit(1000))
        .containsOnly("kept", "new");
  }

  static Stream<Partitioner> partitioners() {
    return Stream.of(new HashSlots(2), new HashSlots(64),
        KeyRanges.splitAt(List.of(Bytes.of("k3"), Bytes.of("m"))));
  }

  @ParameterizedTest
  @MethodSource("partitioners")
  void tableWideCommandsSeeAllSlotsAndTheTransactionsWrites(Partitioner partitioner) {
    table = new StoredTable(bench, 2, partitioner);
    commit("MSET " + numbered("k# v", 2500) + " " + numbered("gone# v", 50));
    TableKeySpace space = table.begin(memory);
    run(space, "DEL " + numbered("gone#", 50));
    run(space, "MSET k7 changed " + numbered("new# v", 50));
    List<String> expected = Stream.of((numbered("k#", 2500) + " " + numbered("new#", 50)).split(" ", -1))
        .sorted().toList();
    assertThat(run(space, "DBSIZE")).isEqualTo(":2550");
    assertThat(strings(space, "KEYS *").stream().sorted().toList()).isEqualTo(expected);
    assertThat(scan(space).stream().sorted().toList()).isEqualTo(expected);
    assertThat(strings(space, "RANDOMKEY").getFirst()).isIn(expected);

    run(space, "FLUSHDB");
    assertThat(run(space, "RANDOMKEY")).isEqualTo("$-1");
    run(space, "SET k1 again");
    assertThat(strings(space, "RANDOMKEY")).containsExactly("k1");
    assertThat(run(space, "DBSIZE")).isEqualTo(":1");
    table.commit(space);
    assertThat(table.content()).containsOnlyKeys(Bytes.of("k1"));
  }

  private List<String> scan(KeySpace space) {
    List<String> found = new ArrayList<>();
    long cursor = 0;
    do {
      List<String> page = strings(space, "SCAN " + cursor + " COUNT 30");
      cursor = Long.parseLong(page.getFirst());
      assertThat(cursor).as("exact in Lua").isLessThan(1L << 53);
      found.addAll(page.subList(1, page.size()));
    } while (cursor != 0);
    return found;
  }

  @Test
  void messagesKeepTheirOrderAndAddNoWrittenSlot() {
    TableKeySpace space = table.begin(memory);
    run(space, "MGET " + numbered("k#", 20));
    space.publish(false, StoreBench.bytes("first"), new byte[0]);
    KeySpace.Savepoint before = space.savepoint();
    space.publish(false, StoreBench.bytes("undone"), new byte[0]);
    before.takeBack();
    run(space, "SET a 1");
    space.announce('$', "set", StoreBench.bytes("a"));
    space.publish(true, StoreBench.bytes("second"), new byte[0]);
    assertThat(space.writeSets()).hasSize(1);
    List<String> sent = new ArrayList<>();
    WriteSet.decode(space.writeSets().firstEntry().getValue())
        .applyTo(new WrappedKeySpace(new InMemoryKeySpace(0)) {
          @Override
          public void announce(char type, String name, byte[] key) {
            sent.add(type + name + " " + Bytes.of(key));
          }

          @Override
          public void publish(boolean toShard, byte[] channel, byte[] content) {
            sent.add(Bytes.of(channel) + " " + toShard);
          }
        });
    assertThat(sent).containsExactly("first false", "$set a", "second true");
  }
}
