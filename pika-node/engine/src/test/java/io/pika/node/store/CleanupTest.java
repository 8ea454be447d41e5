package io.pika.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.model.FeatureLevel;
import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.ElementSnapshot;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.WatchStamp;
import io.pika.node.store.format.Layout;
import io.pika.node.store.format.PackedRows;
import io.pika.node.type.hash.Hashes;
import io.pika.node.type.stream.OpenGroup;
import io.pika.node.type.stream.OpenStream;
import io.pika.proxy.protocol.RefusalException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Hash field expiry and large removals on a real store, with a manual clock and expirer. */
class CleanupTest extends SlotFixture {
  private static final int BULK = 10_000;

  @Test
  void storedFormatIsFixed() {
    run("HSET h a 1");
    assertThat(contents()).containsExactly(
        "0168=02" + "0000000000000000" + "0000000000100000" + "4000000000000001" + "010000" + "01"
            + "002300240025" + "6131");
    run("HPEXPIREAT h 1048577 FIELDS 1 a");
    assertThat(contents()).containsExactly(
        "0168=02" + "0000000000000000" + "0000000000100000" + "8000000000000001" + "01" + "0000000000100001"
            + "0000000000100001" + "0000000000000001" + "0000000000200000",
        "02000000000010000061=31", "0200000000002000006661=0000000000100001",
        "02000000000020000074000000000010000161=", "7f000000000010000168=01");
    assertThat(new SlotStatistics(store).expiring(1, 0, 0).keys()).isZero();
    byte[] stale = HexFormat.of().parseHex("02" + "0000000000000009" + "fffffffe");
    assertThat(Cleanup.read(ByteBuffer.wrap(stale))).isEqualTo(new Cleanup.StaleMembers(9, -2));
    assertThat(new Cleanup.StaleMembers(9, -2).encode()).isEqualTo(stale);
    assertThatThrownBy(() -> Cleanup.read(ByteBuffer.wrap(new byte[]{3})))
        .hasMessageContaining("newer version");
  }

  @Test
  void fieldExpiryNeedsTheFeatureLevel() {
    store.followFeatureLevel(() -> FeatureLevel.CLASSIC);
    assertThatThrownBy(() -> run("HSETEX h EX 5 FIELDS 1 a 1")).isInstanceOfSatisfying(RefusalException.class,
        refusal -> assertThat(refusal.reply().text()).contains("feature level 2"));
    assertThat(contents()).isEmpty();
  }

  @Test
  void readsHideExpiredFieldsAndOnlyTheExpirerDeletesThem() {
    run("HSETEX h PX 10 FIELDS 2 a 1 c 3");
    run("HSETEX h EX 2 FIELDS 1 b 2");
    WatchStamp stamp = inSlot((batch, keys) -> batch.watch(new byte[]{'h'}));
    List<String> before = contents();
    events.clear();
    now.addAndGet(10);
    assertThat(run("HTTL h FIELDS 2 a b")).containsExactly("-2", "2");
    assertThat(run("HRANDFIELD h -3")).containsExactly("b", "b", "b");
    assertThat(run("HSCAN h 0")).containsExactly("0", "b", "2");
    assertThat(run("PKHRSCANRANGE h z a")).containsExactly("", "b", "2");
    assertThat(contents()).isEqualTo(before);

    try (ElementSnapshot snapshot = inSlot((batch, keys) -> Objects.requireNonNull(Objects
        .requireNonNull(Hashes.all(keys, new byte[]{'h'})).elements().snapshot(Elements.FROM_START, null)))) {
      expire();
      try (ElementWalk walk = snapshot.walk(Elements.FROM_START, null)) {
        assertThat(walk.next()).isTrue();
        assertThat(walk.name()).containsExactly('b');
        assertThat(walk.next()).isFalse();
      }
    }
    assertThat(stamp.hasExpired(now.addAndGet(1990))).isTrue();
    expire();
    assertThat(events).containsExactly("hexpired", "hexpired", "del");
    assertThat(contents()).isEmpty();
  }

  @Test
  void manyFieldsExpireInBoundedStepsAfterARestart() {
    run("HSET h stays " + "v".repeat(PackedRows.MAX_BYTES));
    List<String> plain = contents();
    run("HSETEX h PX 10 FIELDS 3000" + repeat(0, 3000, i -> " f" + i + " v"));
    close();
    open();
    store.findDue();
    now.addAndGet(10);
    assertThat(run("HLEN h")).containsExactly("1");
    assertThat(expire()).isEqualTo(3);
    assertThat(contents()).isEqualTo(plain);
  }

  @Test
  void randomHistoriesMatchAModelAndLeaveNothingBehind() {
    Random random = new Random(1);
    Model model = new Model();
    for (int step = 0; step < 8_000; step++) {
      model.change(random);
      now.addAndGet(random.nextInt(2));
      model.expire();
      if (step % 1000 == 999) {
        store.flush();
        close();
        open();
        store.findDue();
      }
      assertThat(inSlot((batch, keys) -> keys.scan(null, KeyFilter.ALL, 9)).keys())
          .hasSize(model.fields.isEmpty() ? 0 : 1);
      assertThat(run("HKEYS h")).as("step %d", step).containsExactlyElementsOf(model.fields.keySet());
      assertThat(run("HLEN h")).containsExactly(Integer.toString(model.fields.size()));
      assertThat(run("HPEXPIRETIME h FIELDS 3 a b c")).isEqualTo(
          Stream.of("a", "b", "c").map(field -> model.fields.getOrDefault(field, -2L).toString()).toList());
      if (random.nextInt(12) == 0) {
        expire();
        assertThat(contents().stream().mapToInt(CleanupTest::elementsIn).sum()).as("step %d", step)
            .isEqualTo(model.fields.values().stream().mapToInt(atMs -> atMs < 0 ? 1 : 3).sum());
      }
    }
    run("DEL h");
    now.addAndGet(100);
    expire();
    assertThat(contents()).isEmpty();
  }

  /** One hash, whose own expiry often falls on that of a field. -1: never. */
  private final class Model {
    final TreeMap<String, Long> fields = new TreeMap<>();
    long keyMs = -1;

    void change(Random random) {
      String field = List.of("a", "b", "c").get(random.nextInt(3));
      long atMs = now.get() + 1 + random.nextInt(8);
      switch (random.nextInt(12)) {
        case 0 -> {
          run("HSET h " + field + " 1");
          fields.put(field, -1L);
        }
        case 1 -> {
          run("HINCRBY h " + field + " 1");
          fields.putIfAbsent(field, -1L);
        }
        case 2 -> {
          run("HDEL h " + field);
          fields.remove(field);
        }
        case 3 -> {
          run("HPERSIST h FIELDS 1 " + field);
          fields.replace(field, -1L);
        }
        case 4 -> {
          run("PEXPIREAT h " + atMs);
          keyMs = atMs;
        }
        case 5 -> {
          run("PERSIST h");
          keyMs = -1;
        }
        case 6 -> {
          if (run("COPY h copy").contains("1")) {
            run("RENAME copy h");
          }
        }
        default -> {
          run("HSETEX h PXAT " + atMs + " FIELDS 1 " + field + " 1");
          fields.put(field, atMs);
        }
      }
    }

    void expire() {
      fields.values().removeIf(atMs -> (atMs > 0 && atMs <= now.get()) || (keyMs > 0 && keyMs <= now.get()));
      keyMs = fields.isEmpty() ? -1 : keyMs;
    }
  }

  @Test
  void aRangeLargerThanTheEffectLimitIsRemovedAtOnceAndSweptLater() {
    String pad = "m".repeat(2000);
    for (int from = 0; from < 4000; from += 500) {
      run("ZADD z" + repeat(from, from + 500, i -> " " + i + " " + i + pad));
    }
    assertThat(run("ZREMRANGEBYSCORE z 1 3998")).containsExactly("3998");
    assertThat(run("ZADD z 3997 3997" + pad)).containsExactly("1");
    assertThat(run("ZREM z 3996" + pad)).containsExactly("0");
    for (int round = 0; round < 2; round++) {
      assertThat(run("ZMSCORE z 3998" + pad + " 3997" + pad)).containsExactly("-1", "3997");
      assertThat(run("ZUNIONSTORE copy 2 z z")).containsExactly("3");
      assertThat(run("ZRANK z 3999" + pad)).containsExactly("2");
      List<String> scanned = new ArrayList<>();
      String cursor = "0";
      do {
        List<String> page = run("ZSCAN z " + cursor);
        cursor = page.getFirst();
        scanned.addAll(page.subList(1, page.size()));
      } while (!cursor.equals("0"));
      assertThat(scanned).hasSize(6);
      expire();
    }
    assertThat(contents()).filteredOn(entry -> entry.startsWith("0200000000001000006d")).hasSize(3);
  }

  @Test
  void manySmallCollectionsAreDeletedWithinTheEffectLimit() {
    String members = repeat(0, 50, i -> " " + i + "m".repeat(1000));
    for (int key = 0; key < 120; key++) {
      run("SADD s" + key + members);
    }
    assertThat(run("DEL" + repeat(0, 120, key -> " s" + key))).containsExactly("120");
    assertThat(contents()).isEmpty();
  }

  @Test
  void scatteredListElementsAreRemovedWithinTheEffectLimit() {
    IntFunction<String> value = i -> i % 10 == 5 && i / 1000 != 3 ? " " + i : " x";
    List<String> expected = new ArrayList<>();
    // The second round finds a list with gaps.
    for (String count : List.of("0", "-100000")) {
      run("RPUSH l" + repeat(0, BULK, value));
      assertThat(runWithLowLimit("LREM l " + count + " x")).containsExactly("9100");
      expected.addAll(List.of(repeat(0, BULK, value).replace(" x", "").strip().split(" ")));
      assertThat(run("LRANGE l 0 -1")).isEqualTo(expected);
      for (int i = 0; i < expected.size(); i += 7) {
        assertThat(run("LINDEX l " + i)).containsExactly(expected.get(i));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"SADD,'',SREM,SMEMBERS", "HSET,' v',HDEL,HKEYS"})
  void namedElementsAreRemovedWithinTheEffectLimit(String add, String value, String remove, String list) {
    run(add + " k" + repeat(0, BULK, i -> " " + i + value));
    assertThat(runWithLowLimit(remove + " k absent 1" + removed(""))).containsExactly("9000");
    assertThat(new TreeSet<>(run(list + " k"))).isEqualTo(new TreeSet<>(kept("")));
    assertThat(run(remove + " k" + repeat(0, BULK, i -> " " + i))).containsExactly("1000");
    assertThat(contents()).isEmpty();
  }

  @Test
  void aLargeZremLeavesTheMemberIndexToTheExpirer() {
    String pad = "m".repeat(600);
    for (int from = 0; from < BULK; from += 1000) {
      run("ZADD z" + repeat(from, from + 1000, i -> " " + i + " " + i + pad));
    }
    assertThat(run("ZREM z absent 1" + pad + removed(pad))).containsExactly("9000");
    assertThat(run("ZMSCORE z 4" + pad + " 5" + pad)).containsExactly("-1", "5");
    assertThat(run("ZRANGE z 0 -1")).isEqualTo(kept(pad));
    assertThat(expire()).isPositive();
    assertThat(run("ZREM z" + repeat(0, BULK, i -> " " + i + pad))).containsExactly("1000");
    assertThat(contents()).isEmpty();
  }

  @Test
  void ranksSurviveLargeZremsOfAnyDensity() {
    Random random = new Random(1);
    TreeSet<Integer> model = new TreeSet<>();
    for (int round = 0; round < 3; round++) {
      for (int from = 0; from < 2 * BULK; from += BULK) {
        run("ZADD z" + repeat(from, from + BULK, i -> model.add(i) ? " " + i + " " + i : ""));
      }
      int[] quarters = random.ints(20, round, 5).toArray();
      run("ZREM z" + repeat(0, 2 * BULK,
          i -> random.nextInt(4) < quarters[i / 1000] && model.remove(i) ? " " + i : ""));
      List<String> members = model.stream().map(String::valueOf).toList();
      assertThat(run("ZRANGE z 0 -1")).isEqualTo(members);
      for (int rank = 0; rank < members.size(); rank += 53) {
        assertThat(run("ZRANK z " + members.get(rank))).containsExactly(Integer.toString(rank));
        assertThat(run("ZRANGE z " + rank + " " + rank)).containsExactly(members.get(rank));
      }
    }
  }

  /** {@code @} stands for the IDs that are pending for the consumer {@code most}. */
  @ParameterizedTest
  @CsvSource({"XGROUP DELCONSUMER s g most,10000", "XACK s g 1-1@,10000", "XDELEX s DELREF IDS 9000@,1000",
      "XACKDEL s g IDS 9000@,1000", "XACK s g@;XTRIM s MAXLEN 0 ACKED,1000"})
  void pendingEntriesAreRemovedWithinTheEffectLimit(String commands, int length) {
    fillStream();
    for (String command : commands.split(";", 0)) {
      runWithLowLimit(command.replace("@", removed("-1")));
    }
    assertThat(run("XLEN s")).containsExactly(Integer.toString(length));
    assertThat(run("XRANGE s - +")).hasSize(3 * length);
    assertThat(run("XPENDING s g")).containsExactly("1000", "5-1", "9995-1", "few", "1000");
    assertThat(run("XPENDING s g - + 10000").stream().filter(word -> word.endsWith("-1")).toList())
        .isEqualTo(kept("-1"));
    assertThat(contents()).filteredOn(entry -> entry.startsWith("02000000000010000063")).hasSize(1000);
  }

  @Test
  void aTrimDropsItsReferencesWithinTheEffectLimit() {
    fillStream();
    run("XDEL s 15-1");
    assertThat(runWithLowLimit("XTRIM s MAXLEN 2 DELREF")).containsExactly("9997");
    assertThat(run("XPENDING s g")).containsExactly("3", "15-1", "9999-1", "few", "1", "most", "2");
    assertThat(run("XPENDING s g - + 9")).hasSize(3 * 4);
  }

  private void fillStream() {
    run("XGROUP CREATE s g 0 MKSTREAM");
    IntStream.range(0, BULK).forEach(i -> run("XADD s " + i + "-1 f v"));
    inSlot((batch, keys) -> Objects
        .requireNonNull(OpenGroup.find(OpenStream.findOrMake(keys, new byte[]{'s'}), new byte[]{'g'}))
        .readNew("most".getBytes(StandardCharsets.UTF_8), 0, OpenGroup.Delivery.ACKNOWLEDGED, _ -> true));
    run("XCLAIM s g few 0 " + String.join(" ", kept("-1")));
    store.flush();
  }

  /** Allows fewer effects than elements are removed, and then reopens the store. */
  private List<String> runWithLowLimit(String line) {
    effectLimitBytes = 256 << 10;
    List<String> reply = run(line);
    effectLimitBytes = EFFECT_LIMIT_BYTES;
    close();
    open();
    return reply;
  }

  private static int elementsIn(String row) {
    byte[] value = HexFormat.of().parseHex(row.substring(row.indexOf('=') + 1));
    if (row.startsWith("01") && Layout.isPacked(value)) {
      return PackedRows.of(value).count();
    }
    return row.startsWith("02") ? 1 : 0;
  }

  /** Nine of every ten names, as arguments. */
  private static String removed(String suffix) {
    return repeat(0, BULK, i -> i % 10 == 5 ? "" : " " + i + suffix);
  }

  private static List<String> kept(String suffix) {
    return IntStream.range(0, BULK / 10).mapToObj(i -> 10 * i + 5 + suffix).toList();
  }
}
