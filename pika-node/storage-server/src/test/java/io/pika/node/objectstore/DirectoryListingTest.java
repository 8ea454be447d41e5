package io.pika.node.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order and the cost of pages. The cost is counted in directory entries read. */
class DirectoryListingTest {
  private static final String DATA = "table/data/";
  private static final int KEYS = 5000;
  private static final int PAGE = 250;

  @TempDir Path root;
  private final List<SortedNames> opened = new ArrayList<>();

  @AfterEach
  void close() {
    opened.forEach(SortedNames::close);
  }

  private SortedNames names(int windowNames, Predicate<Path> watchable) {
    opened.add(new SortedNames(windowNames, watchable));
    return opened.getLast();
  }

  /** As on a network file system. */
  private SortedNames unwatched(int windowNames) {
    return names(windowNames, _ -> false);
  }

  private SortedNames watched(int windowNames) {
    assumeTrue(DirectoryWatches.supports(root));
    return names(windowNames, DirectoryWatches::supports);
  }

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
    SortedNames names = unwatched(KEYS);
    assertThat(listByPages(new DirectoryObjectStore(root, names, null), "table/history/", 50))
        .isEqualTo(keys);
    assertThat(names.scannedNames()).isLessThanOrEqualTo(4 * KEYS);
  }

  @Test
  void dropThatListsFromTheStartAfterEveryFewDeletesIsLinear() throws Exception {
    List<String> keys = create(DATA, KEYS);
    SortedNames names = unwatched(KEYS);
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
    SortedNames names = names(400, DirectoryWatches::supports);
    ObjectStore store = new DirectoryObjectStore(root, names, null);
    List<String> keys = new ArrayList<>();
    for (String directory : List.of("a/", "b/", "c/")) {
      keys.addAll(create(directory, 1000));
      assertThat(store.list(directory, "", 1)).hasSize(1);
      assertThat(names.keptNames()).isBetween(300, 800);
    }
    assertThat(listByPages(store, "", PAGE)).isEqualTo(keys);
  }

  @Test
  void newListingsSeeWhatAnyProcessHasChanged() throws Exception {
    NavigableSet<String> keys = new TreeSet<>(create("table/refs/", 600));
    keys.addAll(create(DATA, 600));
    ObjectStore store = new DirectoryObjectStore(root, unwatched(KEYS), null);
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
  void listingsAmidPutsAndDeletesTakeOneScan() throws Exception {
    NavigableSet<String> keys = new TreeSet<>(create(DATA, KEYS));
    SortedNames names = watched(2000);
    ObjectStore store = new DirectoryObjectStore(root, names, null);
    // The range moves by more than a window, and some pages end at the directory's end.
    for (int next = 10_000 + KEYS; next < 13_000 + KEYS; next += 100) {
      String after = DATA + (next - 200 - next % 200);
      List<String> page = store.list(DATA, after, PAGE);
      assertThat(page).isEqualTo(keys.tailSet(after, false).stream().limit(PAGE).toList());
      store.deleteAll(page.subList(0, 10));
      page.subList(0, 10).forEach(keys::remove);
      store.putIfAbsent(DATA + next, ByteBuffer.allocate(1));
      keys.add(DATA + next);
      for (int i = next + 1; i < next + 100; i++) {
        Files.createFile(root.resolve(DATA + i));
        keys.add(DATA + i);
      }
      assertThat(names.keptNames()).isLessThanOrEqualTo(2000);
    }
    assertThat(names.scannedNames()).isEqualTo(KEYS);
  }

  @Test
  void pagingAmidPutsTakesAScanPerWindow() throws Exception {
    List<String> keys = create(DATA, KEYS);
    SortedNames names = watched(2000);
    ObjectStore store = new DirectoryObjectStore(root, names, null);
    for (int at = 0; at < KEYS; at += 50) {
      assertThat(store.list(DATA, DATA + (at == 0 ? "1" : 9999 + at), 50))
          .isEqualTo(keys.subList(at, at + 50));
      store.putIfAbsent(DATA + "0" + at, ByteBuffer.allocate(1));
    }
    // Over half of each window lies ahead of the listing, so the 100 pages take at most 5 scans.
    assertThat(names.scannedNames()).isLessThanOrEqualTo(5 * (KEYS + 100));
  }

  @Test
  void largeDirectoriesShareTheMemoryWithoutEvictingEachOther() throws Exception {
    SortedNames names = watched(3000);
    ObjectStore store = new DirectoryObjectStore(root, names, null);
    List<String> directories = List.of("a/", "b/", "c/");
    for (String directory : directories) {
      create(directory, 3000);
    }
    for (int round = 0; round < 5; round++) {
      for (String directory : directories) {
        assertThat(store.list(directory, directory + 11_000, 300)).hasSize(300);
        assertThat(names.keptNames()).isLessThanOrEqualTo(6000);
      }
    }
    assertThat(names.scannedNames()).isEqualTo(9000);
  }

  @Test
  void watchedPagesShowEveryChangeOfAnotherProcess() throws Exception {
    NavigableSet<String> keys = new TreeSet<>(create(DATA, 600));
    ObjectStore store = new DirectoryObjectStore(root, watched(400), null);
    FileTime unchanged = Files.getLastModifiedTime(root.resolve(DATA));
    Random random = new Random(1);
    for (int i = 0; i < 1000; i++) {
      String key = DATA + (10_000 + random.nextInt(1000));
      if (!keys.remove(key)) {
        // Tools that copy a bucket rename each file into place.
        Files.move(Files.createFile(root.resolve("copy")), root.resolve(key));
        keys.add(key);
      } else {
        Files.delete(root.resolve(key));
      }
      Files.setLastModifiedTime(root.resolve(DATA), unchanged);
      String after = DATA + (10_000 + (i + random.nextInt(100)) % 1000);
      assertThat(store.list(DATA, after, 100))
          .isEqualTo(keys.tailSet(after, false).stream().limit(100).toList());
    }
  }

  @Test
  void replacedDirectoryIsScannedAgain() throws Exception {
    ObjectStore store = new DirectoryObjectStore(root, watched(KEYS), null);
    assertThat(create(DATA, 300)).isEqualTo(store.list(DATA));
    Files.move(root.resolve("table"), root.resolve("moved"));
    assertThat(create(DATA, 400)).isEqualTo(store.list(DATA));
    store.deleteAll(store.list(DATA));
    assertThat(create(DATA, 500)).isEqualTo(store.list(DATA));
  }

  @Test
  void changesThatOverflowTheKernelsQueueAreFoundByAScan() throws Exception {
    ObjectStore store = new DirectoryObjectStore(root, watched(KEYS), null);
    int queued = Integer
        .parseInt(Files.readAllLines(Path.of("/proc/sys/fs/inotify/max_queued_events")).getFirst());
    assumeTrue(queued < 100_000);
    assertThat(create(DATA, 300)).isEqualTo(store.list(DATA));
    for (int events = 0; events <= queued; events += 2) {
      Files.delete(Files.createFile(root.resolve(DATA + "1")));
    }
    Files.createFile(root.resolve(DATA + "0"));
    assertThat(store.list(DATA, "", 1)).containsExactly(DATA + "0");
  }

  @Test
  void directoriesAreListedWithoutAScanOfTheirObjects() throws Exception {
    create(DATA, 600);
    Files.createDirectories(root.resolve("empty/data"));
    SortedNames names = unwatched(KEYS);
    assertThat(new DirectoryObjectStore(root, names, null).listDirectories("")).containsExactly("table/");
    assertThat(names.scannedNames()).isZero();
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
