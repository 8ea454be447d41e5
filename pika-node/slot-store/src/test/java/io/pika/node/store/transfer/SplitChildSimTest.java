package io.pika.node.store.transfer;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.model.SlotSplit;
import io.pika.node.log.LogCursor;
import io.pika.node.log.LogException;
import io.pika.node.log.LogRecord;
import io.pika.node.log.RecordHeader;
import io.pika.node.store.Batch;
import io.pika.node.store.SlotImage;
import io.pika.node.store.SplitKeySpace;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyEvent;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.Notification;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.OrphanedKeys;
import io.pika.proxy.routing.SlotHash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes a slot out of half of another one's keys, strings and collections, in random steps, among writes, flushes and crashes. When both are
 * there each has its own keys with all that they had, and no more; nothing is left of the others in the end.
 */
class SplitChildSimTest {
  private static final int TABLE = 1;
  private static final int ORIGIN = 0;
  private static final int TWIN = 1;
  private static final int KEYS = 40;
  private static final int SEEDS = 60;

  @TempDir Path directory;

  private static final class Run implements AutoCloseable {
    final StoreBench bench;
    final SplittableRandom random;
    /** What clients know, by key: a string, or the elements of a collection. */
    final TreeMap<String, String> strings = new TreeMap<>();
    final TreeMap<String, TreeMap<String, String>> hashes = new TreeMap<>();
    @Nullable SplitChild twin;
    @Nullable LogCursor log;
    @Nullable List<Consumer<KeySpace>> writeSet;
    boolean open;
    int crashes;

    Run(StoreBench bench, long seed) {
      this.bench = bench;
      this.random = new SplittableRandom(seed);
    }

    int slotOf(String key) {
      return open ? SlotHash.slot(bytes(key), 2) : ORIGIN;
    }

    private void run(int slot, Consumer<KeySpace> command) throws LogException {
      if (writeSet == null) {
        bench.run(TABLE, slot, command);
      } else {
        writeSet.add(command);
      }
    }

    /** Buffers writes as a transaction did before the split, and commits them in both slots. */
    void commitPrepared() throws LogException {
      List<Consumer<KeySpace>> writes = new ArrayList<>();
      writeSet = writes;
      open = false;
      for (int i = 0; i < 30; i++) {
        write();
      }
      open = true;
      writeSet = null;
      List<Notification> sent = new ArrayList<>();
      for (int slot : new int[]{ORIGIN, TWIN}) {
        bench.runInBatch(TABLE, slot, (batch, keys) -> {
          KeySpace split = SplitKeySpace.of(batch, keys, ORIGIN);
          writes.forEach(write -> write.accept(split));
          split.announce('g', "del", bytes("key1"));
          split.publish(false, bytes("channel"), bytes("message"));
          sent.addAll(batch.announcements());
        });
      }
      assertThat(sent).hasSize(2).filteredOn(KeyEvent.class::isInstance).hasSize(1);
    }

    void write() throws LogException {
      String key = "key" + random.nextInt(KEYS);
      int slot = slotOf(key);
      String value = "v" + random.nextInt();
      switch (random.nextInt(8)) {
        case 0 -> {
          run(slot, keys -> keys.delete(bytes(key)));
          strings.remove(key);
          hashes.remove(key);
        }
        case 1 -> {
          String to = "key" + random.nextInt(KEYS);
          if (slotOf(to) == slot && (strings.containsKey(key) || hashes.containsKey(key))
              && !to.equals(key)) {
            run(slot, keys -> keys.rename(bytes(key), bytes(to)));
            String string = strings.remove(key);
            TreeMap<String, String> hash = hashes.remove(key);
            strings.remove(to);
            hashes.remove(to);
            if (string != null) {
              strings.put(to, string);
            } else if (hash != null) {
              hashes.put(to, hash);
            }
          }
        }
        case 2 -> {
          if (random.nextInt(20) == 0) {
            run(slot, KeySpace::clear);
            strings.keySet().removeIf(each -> slotOf(each) == slot);
            hashes.keySet().removeIf(each -> slotOf(each) == slot);
          }
        }
        case 3, 4, 5 -> {
          String field = "f" + random.nextInt(6);
          run(slot, keys -> putField(keys, bytes(key), field, value));
          strings.remove(key);
          hashes.computeIfAbsent(key, each -> new TreeMap<>()).put(field, value);
        }
        default -> {
          run(slot, keys -> keys.put(bytes(key), Entry.string(bytes(value), 0)));
          hashes.remove(key);
          strings.put(key, value);
        }
      }
    }

    private static void putField(KeySpace keys, byte[] key, String field, String value) {
      Entry known = keys.find(key);
      long id = known != null && known.type() == Entry.HASH
          ? CollectionHead.decode(known.value()).id()
          : keys.newCollection();
      keys.elements(id).put(bytes(field), bytes(value));
      keys.put(key, Entry.collection(Entry.HASH, new CollectionHead(id, 1, new byte[0]), 0));
    }

    void begin() throws IOException {
      end();
      long end = bench.store().log().endPosition();
      bench.store().log().hold(this, end);
      log = new LogCursor(bench.store().log(), end);
      twin = SplitChild.begin(bench.store(), TABLE, SlotSplit.ofHash(TWIN), () -> true);
      assertThat(twin).as(toString()).isNotNull();
    }

    private void end() throws IOException {
      if (twin != null) {
        twin.close();
      }
      if (log != null) {
        log.close();
      }
    }

    void crash() throws IOException, LogException {
      crashes++;
      bench.store().log().sync();
      end();
      twin = null;
      log = null;
      bench.crash(random.nextBoolean() ? bench.disk.copy() : bench.disk.afterPowerLoss(random));
    }

    void follow() throws Exception {
      LogCursor from = log;
      SplitChild to = twin;
      if (from == null || to == null) {
        return;
      }
      for (ByteBuffer frame = from.next(); frame != null; frame = from.next()) {
        List<LogRecord> records = new ArrayList<>();
        while (frame.hasRemaining()) {
          RecordHeader header = RecordHeader.peek(frame);
          if (header.table() == TABLE && header.slot() == ORIGIN) {
            records.add(LogRecord.decode(frame.duplicate()));
          }
          frame.position(frame.position() + header.bytes());
        }
        to.follow(records);
      }
    }

    /** Until both slots are there. Clients are served until it is closed. */
    void split() throws Exception {
      begin();
      boolean copied = false;
      boolean closed = false;
      while (!open) {
        SplitChild making = twin;
        assertThat(making).isNotNull();
        switch (random.nextInt(10)) {
          case 0 -> bench.store().flush();
          case 1 -> bench.store().flushOldest();
          case 2 -> {
            if (random.nextInt(4) == 0) {
              crash();
              begin();
              copied = false;
            }
          }
          case 3, 4, 5 -> {
            if (!closed) {
              write();
            }
          }
          default -> {
            if (making == null) {
              break;
            }
            if (!copied) {
              copied = making.copy(1 + random.nextInt(200)) == 0;
              break;
            }
            follow();
            closed |= random.nextInt(10) == 0 && making.close(1, () -> true);
            if (closed && random.nextInt(3) == 0) {
              crash();
              begin();
              copied = false;
            } else if (closed) {
              follow();
              assertThat(making.isClosed()).as(toString()).isTrue();
              SplitChild.finish(bench.store(), List.of(making));
              open = true;
            }
          }
        }
      }
    }

    void check() throws Exception {
      for (int slot : new int[]{ORIGIN, TWIN}) {
        TreeMap<String, String> wanted = new TreeMap<>();
        strings.forEach((key, value) -> wanted.put(key, value));
        hashes.forEach((key, fields) -> wanted.put(key, fields.toString()));
        wanted.keySet().removeIf(key -> slotOf(key) != slot);
        TreeMap<String, String> found = new TreeMap<>();
        for (String key : bench.keys(TABLE, slot)) {
          bench.run(TABLE, slot, keys -> found.put(key, valueOf(keys, bytes(key))));
        }
        assertThat(found).as("slot %s, %s", slot, this).isEqualTo(wanted);
        assertThat(bench.store().keys(TABLE, slot, slot)).as("slot %s, %s", slot, this)
            .isEqualTo(wanted.size());
      }
    }

    private static String valueOf(KeySpace keys, byte[] key) {
      Entry entry = keys.find(key);
      if (entry == null) {
        return "none";
      }
      if (entry.type() != Entry.HASH) {
        return text(entry.value());
      }
      Map<String, String> fields = new TreeMap<>();
      try (ElementWalk walk = keys.elements(CollectionHead.decode(entry.value()).id())
          .walk(Elements.FROM_START, null)) {
        while (walk.next()) {
          fields.put(text(walk.name()), text(walk.value()));
        }
      }
      return fields.toString();
    }

    private static String text(byte[] bytes) {
      return new String(bytes, StandardCharsets.UTF_8);
    }

    /** One turn of what deletes expired keys. Whether nothing is left of the other slot's. */
    boolean clean(int slot) throws LogException {
      int[] stripes = {bench.store().locks().stripe(TABLE, slot)};
      bench.store().locks().lock(stripes);
      try {
        Batch batch = bench.store().batch();
        batch.begin(TABLE, slot, 1);
        batch.expireDue(10);
        batch.end();
        batch.commit();
        return OrphanedKeys.of(bench.store().slots().state(TABLE, slot), bench.store().engine()) == null;
      } finally {
        bench.store().locks().unlock(stripes);
      }
    }

    /** No entry is there that no key of the slot has. */
    void checkClean(int slot) {
      List<String> odd = new ArrayList<>();
      long elements = hashes.entrySet().stream().filter(each -> slotOf(each.getKey()) == slot)
          .mapToLong(each -> each.getValue().size()).sum();
      long[] found = {0};
      try (SlotImage image = bench.store().images().take(TABLE, slot)) {
        image.read(null, (key, value) -> {
          if (key[0] == Layout.ELEMENT) {
            found[0]++;
          } else if (key[0] != Layout.META || slotOf(text(Layout.userKey(key))) != slot) {
            odd.add(HexFormat.of().formatHex(key));
          }
          return true;
        });
      }
      assertThat(odd).as("slot %s, %s", slot, this).isEmpty();
      assertThat(found[0]).as("elements in slot %s, %s", slot, this).isEqualTo(elements);
    }

    @Override
    public void close() throws IOException {
      end();
    }

    @Override
    public String toString() {
      return "crash " + crashes;
    }
  }

  @Test
  void eachHalfHasItsOwnKeysWhateverCrashes() {
    int crashes = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      try (
          StoreBench bench = new StoreBench(directory.resolve("store-" + seed),
              StoreBench.tiny(new SplittableRandom(-seed)));
          Run run = new Run(bench, seed)) {
        for (int i = 0; i < 150; i++) {
          run.write();
        }
        run.split();
        run.check();
        run.commitPrepared();
        run.check();
        for (int slot : new int[]{ORIGIN, TWIN}) {
          boolean clean = false;
          while (!clean) {
            for (int i = 0; i < 10; i++) {
              run.write();
            }
            if (run.random.nextInt(3) == 0) {
              run.crash();
            }
            run.check();
            clean = run.clean(slot);
          }
        }
        run.check();
        run.checkClean(ORIGIN);
        run.checkClean(TWIN);
        crashes += run.crashes;
      } catch (Exception | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    assertThat(crashes).isGreaterThan(SEEDS / 2);
  }

  /** No record tells of it. */
  @Test
  void aTwinWhoseOriginWasCopiedAnewIsGivenUp() throws Exception {
    try (StoreBench bench = new StoreBench(directory);
        SplitChild twin = Objects
            .requireNonNull(SplitChild.begin(bench.store(), TABLE, SlotSplit.ofHash(TWIN), () -> true))) {
      twin.checkOrigin();
      Objects.requireNonNull(SlotRebuild.begin(bench.store(), TABLE, ORIGIN, _ -> true))
          .finish(Layout.SlotHeader.NONE.summary());

      assertThatThrownBy(twin::checkOrigin).isInstanceOf(SplitChild.GapException.class);
    }
  }
}
