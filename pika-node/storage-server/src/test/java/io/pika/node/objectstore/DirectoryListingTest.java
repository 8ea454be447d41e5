package io.pika.node.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order and the cost of pages. The cost is counted in directory entries read. */
class DirectoryListingTest {
  private static final String DATA = "table/data/";
  private static final int KEYS = 5000;
  private static final int PAGE = 250;

  @TempDir Path root;

  private List<String> create(String directory, int count) throws IOException {
    Files.createDirectories(root.resolve(directory));
    List<String> keys = IntStream.range(10_000, 10_000 + count).mapToObj(i -> directory + i).toList();
    for (String key : keys) {
      Files.createFile(root.resolve(key));
    }
    return keys;
  }

  private static List<String> listByPages(ObjectStore store, String prefix, int limit) throws Exception {
    List<String> keys = new ArrayList<>();
    List<String> page;
    do {
      page = store.list(prefix, keys.isEmpty() ? "" : keys.getLast(), limit);
      keys.addAll(page);
    } while (page.size() == limit);
    return keys;
  }

  @Test
  void pagingReadsEachEntryAFewTimes() throws Exception {
    List<String> keys = create("table/history/", KEYS);
    SortedNames names = new SortedNames();
    assertThat(listByPages(new DirectoryObjectStore(root, names, null), "table/history/", 50))
        .isEqualTo(keys);
    assertThat(names.scannedNames()).isLessThanOrEqualTo(4 * KEYS);
  }

  @Test
  void dropThatListsFromTheStartAfterEveryFewDeletesIsLinear() throws Exception {
    List<String> keys = create(DATA, KEYS);
    SortedNames names = new SortedNames();
    ObjectStore store = new DirectoryObjectStore(root, names, null);
    List<String> deleted = new ArrayList<>();
    while (!store.list("table/", "", 1).isEmpty()) {
      for (String key : store.list(DATA, "", PAGE).stream().limit(32).toList()) {
        store.delete(key);
        deleted.add(key);
      }
    }
    assertThat(deleted).isEqualTo(keys);
    assertThat(names.scannedNames()).isLessThanOrEqualTo(4 * KEYS);
  }

  @Test
  void memoryIsBoundedAcrossLargeDirectories() throws Exception {
    SortedNames names = new SortedNames(400);
    ObjectStore store = new DirectoryObjectStore(root, names, null);
    List<String> keys = new ArrayList<>();
    for (String directory : List.of("a/", "b/", "c/")) {
      keys.addAll(create(directory, 1000));
      assertThat(store.list(directory, "", 1)).hasSize(1);
      assertThat(names.keptNames()).isBetween(400, 800);
    }
    assertThat(listByPages(store, "", PAGE)).isEqualTo(keys);
  }

  @Test
  void newListingsSeeWhatAnyProcessHasChanged() throws Exception {
    NavigableSet<String> keys = new TreeSet<>(create("table/refs/", 600));
    keys.addAll(create(DATA, 600));
    ObjectStore store = new DirectoryObjectStore(root);
    ObjectStore other = new DirectoryObjectStore(root);
    assertThat(store.list("table/refs/", "", 1)).hasSize(1);
    assertThat(store.list(DATA, "", 1)).hasSize(1);

    store.putIfAbsent(DATA + "10001a", ByteBuffer.allocate(1));
    assertThat(store.list(DATA, "", 3)).endsWith(DATA + "10001a");
    other.putIfAbsent("table/refs/0", ByteBuffer.allocate(1));
    other.putIfAbsent(DATA + "9", ByteBuffer.allocate(1));
    other.delete(DATA + "10000");

    keys.addAll(List.of(DATA + "10001a", "table/refs/0", DATA + "9"));
    keys.remove(DATA + "10000");
    assertThat(listByPages(store, "table/", PAGE)).containsExactlyElementsOf(keys);
  }

  @Test
  void pagesMatchASortedSetForNamesAroundTheSlash() throws Exception {
    Random random = new Random(1);
    NavigableSet<String> keys = new TreeSet<>();
    for (int i = 0; i < 300; i++) {
      String key = randomPath(random) + "x";
      Files.createDirectories(root.resolve(key.substring(0, key.lastIndexOf('/') + 1)));
      Files.write(root.resolve(key), new byte[0]);
      keys.add(key);
    }
    ObjectStore store = new DirectoryObjectStore(root);
    for (int i = 0; i < 300; i++) {
      String prefix = List.of("", "a/", "a-/").get(i % 3);
      String after = randomPath(random) + List.of("", "x", "/").get(random.nextInt(3));
      int limit = 1 + random.nextInt(20);
      assertThat(store.list(prefix, after, limit)).as("%s after %s", prefix, after).isEqualTo(
          keys.tailSet(after, false).stream().filter(key -> key.startsWith(prefix)).limit(limit).toList());
    }
    assertThat(listByPages(store, "", 7)).containsExactlyElementsOf(keys);
  }

  private static String randomPath(Random random) {
    List<String> names = List.of("a", "a-", "a-a", "a.a", "a0", "b");
    return random.ints(1 + random.nextInt(3), 0, names.size()).mapToObj(names::get)
        .collect(Collectors.joining("/"));
  }
}
