package io.pika.node.store;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.core.model.FeatureLevel;
import io.pika.node.command.CommandHandlers;
import io.pika.node.command.args.Limits;
import io.pika.node.command.registry.HandlerRegistry;
import io.pika.node.log.LogException;
import io.pika.node.store.api.KeyEvent;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.SlotCursor;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands on one slot of a real store, with a manual clock and expirer. */
abstract class SlotFixture {
  static final long START_MS = 1_000_000;
  static final long EFFECT_LIMIT_BYTES = 5 << 20;

  @TempDir private Path directory;
  final AtomicLong now = new AtomicLong(START_MS);
  final HandlerRegistry handlers = CommandHandlers.create(new Limits(() -> 1 << 20, 64 << 20),
      new Random(1));
  final List<String> events = new ArrayList<>();
  long effectLimitBytes = EFFECT_LIMIT_BYTES;
  Store store;

  @BeforeEach
  void open() {
    store = Store.open(directory, StoreOptions.DEFAULT, () -> Instant.ofEpochMilli(now.get()));
    store.followFeatureLevel(() -> FeatureLevel.MAX);
  }

  @AfterEach
  void close() {
    store.close();
  }

  static String repeat(int from, int to, IntFunction<String> words) {
    return IntStream.range(from, to).mapToObj(words).collect(Collectors.joining());
  }

  /** Runs the turns that the store has asked for, and returns their number. */
  int expire() {
    int turns = 0;
    while (!store.due().take(now.get(), 1).isEmpty()) {
      inSlot((batch, keys) -> batch.expireDue(64));
      turns++;
    }
    return turns;
  }

  /** The reply's strings and numbers; nil is -1. */
  List<String> run(String line) {
    return inSlot((batch, keys) -> run(keys, line));
  }

  List<String> run(KeySpace keys, String line) {
    Request request = Request.of(line.split(" "));
    ByteBuf out = Unpooled.buffer();
    ReplyEncoder.write(Objects.requireNonNull(handlers.find(request)).run(new Args(request, 1), keys), 2,
        out);
    return out.toString(StandardCharsets.UTF_8).lines().filter(part -> !part.matches("[*$][0-9]+"))
        .map(part -> part.replaceFirst("^[:$+]", "")).toList();
  }

  List<String> contents() {
    return inSlot((batch, keys) -> {
      List<String> entries = new ArrayList<>();
      try (SlotCursor cursor = new SlotCursor(batch.meter(), store.slots().state(1, 0), store.engine(),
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

  <T> T inSlot(BiFunction<Batch, KeySpace, T> work) {
    int stripe = store.locks().stripe(1, 0);
    store.locks().lock(stripe);
    Batch batch = store.batch();
    try {
      KeySpace keys = batch.begin(1, 0, 1);
      batch.limit(effectLimitBytes);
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
