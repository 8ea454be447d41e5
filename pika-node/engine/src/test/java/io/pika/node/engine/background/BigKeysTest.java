package io.pika.node.engine.background;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.engine.EngineBench;
import io.pika.node.engine.background.BigKeys.BigKey;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.log.FsyncMode;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.slot.HeavyKeys;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BigKeysTest {
  private static final int TABLE = 1;

  @TempDir Path directory;
  private EngineBench engine;

  @BeforeEach
  void openStore() {
    engine = new EngineBench(directory);
    engine.bench.store().log().fsync(FsyncMode.NO);
  }

  @AfterEach
  void closeStore() {
    engine.close();
  }

  private void string(int slot, String key, int length) throws Exception {
    engine.bench.run(TABLE, slot, keys -> keys.put(bytes(key), Entry.string(new byte[length], 0)));
  }

  private static void hash(KeySpace keys, String key, int fields) {
    long id = keys.newCollection();
    Elements elements = keys.elements(id);
    for (int i = 0; i < fields; i++) {
      elements.put(ByteBuffer.allocate(4).putInt(i).array(), new byte[96]);
    }
    keys.put(bytes(key), Entry.collection(Entry.HASH, new CollectionHead(id, fields, new byte[0]), 0));
  }

  private List<String> largest(int most) {
    return new BigKeys(engine.executor()).largest(TABLE, most).stream().map(key -> key.name().utf8())
        .toList();
  }

  @Test
  void theLargestAreToldAsTheyAreNow() throws Exception {
    string(1, "small", 1000);
    string(1, "large", 100_000);
    string(2, "larger", 200_000);
    engine.bench.run(TABLE, 3, keys -> hash(keys, "fields", 3000));
    List<BigKey> found = new BigKeys(engine.executor()).largest(TABLE, 10);
    assertThat(found).extracting(key -> key.name().utf8()).containsExactly("fields", "larger", "large");
    BigKey fields = found.getFirst();
    assertThat(fields.elements()).isEqualTo(3000);
    assertThat(fields.type()).isEqualTo(Entry.HASH);
    assertThat(fields.bytes()).isBetween(300_000L, 301_000L);
    assertThat(largest(1)).hasSize(1);

    string(2, "larger", 10);
    engine.bench.run(TABLE, 1, keys -> keys.delete(bytes("large")));
    assertThat(largest(10)).containsExactly("fields");
    engine.verdict = Verdict.NOT_LEADER;
    assertThat(largest(10)).isEmpty();
  }

  @Test
  void thoseOfBeforeARestartAreFoundByTheSearch() throws Exception {
    for (int i = 0; i < 1200; i++) {
      string(1, "key" + i, 10);
    }
    string(1, "old", 2 << 20);
    string(1, "older", 1 << 20);
    string(5, "oldest", 100_000);
    engine.bench.reopen();
    assertThat(largest(10)).isEmpty();
    new BigKeySearch(engine.executor()).round();
    assertThat(largest(10)).containsExactly("old", "older", "oldest");
  }

  @Test
  void onlySlotsThatHaveSomethingFromBeforeAreSearched() throws Exception {
    string(1, "old", 1 << 20);
    engine.bench.reopen();
    string(1, "small", 10);
    string(2, "new", 1 << 20);
    HeavyKeys heavy = engine.bench.store().heavyKeys();
    heavy.of(TABLE).forEach(key -> heavy.forget(TABLE, key));

    new BigKeySearch(engine.executor()).round();

    assertThat(largest(10)).containsExactly("old");
  }

  @Test
  void aTableOfManyLargeKeysTakesBoundedMemoryAndKeepsTheLargest() {
    HeavyKeys heavy = new HeavyKeys();
    for (int i = 0; i < 6000; i++) {
      int size = i * 7919 % 6000 + 1024;
      heavy.found(TABLE, 1, bytes("size" + size),
          Entry.collection(Entry.SET, new CollectionHead(1, size, new byte[0]), 0));
    }
    List<HeavyKeys.HeavyKey> known = heavy.of(TABLE);
    assertThat(known).hasSizeBetween(1000, 2000);
    for (int i = 0; i < 1000; i++) {
      assertThat(known.get(i).name().utf8()).isEqualTo("size" + (7023 - i));
    }
  }
}
