package io.pika.node.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What every object store must do. */
abstract class ObjectStoreContract {
  private ObjectStore store;

  abstract ObjectStore openEmpty();

  @BeforeEach
  void open() {
    store = openEmpty();
  }

  @AfterEach
  void close() {
    store.close();
  }

  static ByteBuffer text(String text) {
    return StandardCharsets.UTF_8.encode(text);
  }

  @Test
  void putNeverOverwrites() throws Exception {
    ByteBuffer first = text("-first").position(1);
    assertThat(store.putIfAbsent("a/b", first)).isTrue();
    assertThat(first.position()).isEqualTo(1);
    assertThat(store.putIfAbsent("a/b", text("second"))).isFalse();
    assertThat(store.get("a/b", 0, 100)).asString().isEqualTo("first");
  }

  @Test
  void rangesEndWithTheObject() throws Exception {
    store.putIfAbsent("a", text("0123456789"));
    store.putIfAbsent("empty", text(""));
    assertThat(store.get("a", 2, 3)).asString().isEqualTo("234");
    assertThat(store.get("a", 8, 5)).asString().isEqualTo("89");
    assertThat(store.get("a", 10, 5)).isEmpty();
    assertThat(store.get("empty", 0, 5)).isEmpty();
  }

  @Test
  void uploadsAMemoryMappedObject(@TempDir Path scratch) throws Exception {
    byte[] content = new byte[3 << 20];
    new Random(1).nextBytes(content);
    try (Spool spool = new Spool(scratch)) {
      spool.write(ByteBuffer.wrap(content));
      assertThat(store.putIfAbsent("large", spool.content())).isTrue();
    }
    assertThat(store.get("large", 0, 4 << 20)).isEqualTo(content);
  }

  @Test
  void listsPagesAndDirectories() throws Exception {
    for (String key : List.of("t/a-1", "t/a/1", "t/a/2", "t/b/c/1", "t/d", "u/a/1")) {
      store.putIfAbsent(key, text("x"));
    }
    assertThat(store.list("t/", "", 2)).containsExactly("t/a-1", "t/a/1");
    assertThat(store.list("t/", "t/a/1", 2)).containsExactly("t/a/2", "t/b/c/1");
    assertThat(store.list("t/", "t/c", 2)).containsExactly("t/d");
    assertThat(store.list("t/", "t/d", 2)).isEmpty();
    assertThat(store.listDirectories("t/")).containsExactly("t/a/", "t/b/");
    assertThat(store.listDirectories("")).containsExactly("t/", "u/");
  }

  @Test
  void listsOnlyThePrefixInOrder() throws Exception {
    for (String key : List.of("t/a/1", "t/a-1", "t/b c+d%", "tt/a")) {
      store.putIfAbsent(key, text(key));
    }
    assertThat(store.list("t/")).containsExactly("t/a-1", "t/a/1", "t/b c+d%");
    assertThat(store.list("")).hasSize(4);
    assertThat(store.list("none/")).isEmpty();
  }

  @Test
  void deletedObjectIsMissingAndItsKeyIsFree() throws Exception {
    store.putIfAbsent("a/b", text("x"));
    store.delete("a/b");
    store.delete("a/b");
    assertThat(store.list("")).isEmpty();
    assertThatThrownBy(() -> store.get("a/b", 0, 1)).hasMessageContaining("object a/b is missing")
        .hasFieldOrPropertyWithValue("kind", ObjectStoreException.Kind.NOT_FOUND);
    assertThat(store.putIfAbsent("a/b", text("y"))).isTrue();
  }

  @Test
  void deletesABatchAcrossDirectories() throws Exception {
    for (String key : List.of("t/a/1", "t/a/b/1", "t/c/1", "t/c/2", "u/1")) {
      store.putIfAbsent(key, text("x"));
    }
    store.deleteAll(List.of("t/a/1", "t/missing/1", "t/a/b/1", "t/c/1", "u/1"));
    assertThat(store.list("")).containsExactly("t/c/2");
    assertThat(store.listDirectories("t/")).containsExactly("t/c/");
  }

  @Test
  void exactlyOneConcurrentPutWins() throws Exception {
    try (ExecutorService threads = Executors.newFixedThreadPool(6)) {
      for (String key : List.of("race/1", "race/2", "race/3")) {
        List<Future<String>> results = threads.invokeAll(Stream.of("a", "b", "c", "d", "e", "f")
            .<Callable<String>>map(writer -> () -> store.putIfAbsent(key, text(writer)) ? writer : "")
            .toList());
        StringBuilder winners = new StringBuilder();
        for (Future<String> result : results) {
          winners.append(result.get());
        }
        assertThat(store.get(key, 0, 10)).asString().isEqualTo(winners.toString());
      }
    }
  }

  @Test
  void refusesAmbiguousKeys() {
    for (String key : List.of("", "a//b", "a/../b", "a/", ".incoming/a")) {
      assertThatThrownBy(() -> store.putIfAbsent(key, text("x")))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
