package io.pika.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.core.model.FeatureLevel;
import io.pika.node.command.CommandHandlers;
import io.pika.node.command.args.Limits;
import io.pika.node.command.registry.HandlerRegistry;
import io.pika.node.log.LogException;
import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.ElementSnapshot;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.KeyEvent;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.api.WatchStamp;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.SlotCursor;
import io.pika.node.type.hash.Hashes;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.Request;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hash field expiry and large sorted set removals on a real store, with a manual clock and expirer. */
class CleanupTest {
  private static final long START_MS = 1_000_000;
  private static final long EFFECT_LIMIT_BYTES = 5 << 20;

  @TempDir private Path directory;
  private final AtomicLong now = new AtomicLong(START_MS);
  private final HandlerRegistry handlers = CommandHandlers.create(new Limits(() -> 1 << 20, 64 << 20),
      new Random(1));
  private final List<String> events = new ArrayList<>();
  private Store store;

  @BeforeEach
  void open() {
    store = Store.open(directory, StoreOptions.DEFAULT, () -> Instant.ofEpochMilli(now.get()));
    store.followFeatureLevel(() -> FeatureLevel.MAX);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void storedFormatIsFixed() {
    run("HSET h a 1");
    assertThat(contents()).containsExactly(
        "0168=02" + "0000000000000000" + "0000000000100000" + "0000000000000001", "02000000000010000061=31");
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
    run("HSET h stays 1");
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
        assertThat(contents()).filteredOn(entry -> entry.startsWith("02")).as("step %d", step)
            .hasSize(model.fields.values().stream().mapToInt(atMs -> atMs < 0 ? 1 : 3).sum());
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
      fields.values().removeIf(atMs -> atMs > 0 && atMs <= now.get() || keyMs > 0 && keyMs <= now.get());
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

  private static String repeat(int from, int to, IntFunction<String> words) {
    return IntStream.range(from, to).mapToObj(words).collect(Collectors.joining());
  }

  /** Runs the turns that the store has asked for, and returns their number. */
  private int expire() {
    int turns = 0;
    while (!store.due().take(now.get(), 1).isEmpty()) {
      inSlot((batch, keys) -> batch.expireDue(64));
      turns++;
    }
    return turns;
  }

  /** The reply's strings and numbers; nil is -1. */
  private List<String> run(String line) {
    Request request = Request.of(line.split(" "));
    ByteBuf out = Unpooled.buffer();
    ReplyEncoder.write(
        inSlot(
            (batch, keys) -> Objects.requireNonNull(handlers.find(request)).run(new Args(request, 1), keys)),
        2, out);
    return out.toString(StandardCharsets.UTF_8).lines().filter(part -> !part.matches("[*$][0-9]+"))
        .map(part -> part.replaceFirst("^[:$+]", "")).toList();
  }

  private List<String> contents() {
    return inSlot((batch, keys) -> {
      List<String> entries = new ArrayList<>();
      try (SlotCursor cursor = new SlotCursor(batch.meter(), store.state(1, 0), store.base(),
          Layout.DATA_FROM, Layout.DATA_TO)) {
        cursor.seek(Layout.DATA_FROM);
        while (cursor.next()) {
          entries
              .add(HexFormat.of().formatHex(cursor.key()) + "=" + HexFormat.of().formatHex(cursor.value()));
        }
      }
      return entries;
    });
  }

  private <T> T inSlot(BiFunction<Batch, KeySpace, T> work) {
    int stripe = store.locks().stripe(1, 0);
    store.locks().lock(stripe);
    Batch batch = store.batch();
    try {
      KeySpace keys = batch.begin(1, 0, 1);
      batch.limit(EFFECT_LIMIT_BYTES);
      T result = work.apply(batch, keys);
      batch.end();
      batch.commit();
      batch.announcements().forEach(each -> events.add(((KeyEvent) each).name()));
      return result;
    } catch (RuntimeException refused) {
      batch.undo();
      throw refused;
    } catch (LogException failure) {
      throw new AssertionError(failure);
    } finally {
      store.locks().unlock(stripe);
    }
  }
}
