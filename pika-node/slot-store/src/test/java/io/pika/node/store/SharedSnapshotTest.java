package io.pika.node.store;

import static io.pika.node.store.StoreBench.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.store.api.ElementSnapshot;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.StoreOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots between which nothing was written share what they keep of the write tier, and each has a thread of its own. */
class SharedSnapshotTest {
  private static final int READERS = 4;
  private static final int ROUNDS = 30;
  private static final long COLLECTION = 1;
  private static final List<String> NAMES = IntStream.range(10_000, 20_000).mapToObj(Integer::toString)
      .toList();

  @Test
  void readersAtTheSameTimeEachSeeEveryElementOnce(@TempDir Path directory) throws Exception {
    try (StoreBench bench = new StoreBench(directory, StoreOptions.DEFAULT);
        ExecutorService threads = Executors.newFixedThreadPool(READERS)) {
      bench.run(1, 0, keys -> NAMES.forEach(name -> keys.elements(COLLECTION).put(bytes(name), bytes("v"))));
      for (int round = 0; round < ROUNDS; round++) {
        List<Callable<Boolean>> readers = new ArrayList<>();
        while (readers.size() < READERS) {
          bench.run(1, 0, keys -> {
            ElementSnapshot taken = requireNonNull(
                keys.elements(COLLECTION).snapshot(Elements.FROM_START, null));
            readers.add(() -> names(taken).equals(NAMES));
          });
        }
        for (Future<Boolean> isWhole : threads.invokeAll(readers)) {
          assertThat(isWhole.get()).as("round %d", round).isTrue();
        }
      }
    }
  }

  private static List<String> names(ElementSnapshot snapshot) {
    List<String> names = new ArrayList<>();
    try (snapshot; ElementWalk walk = snapshot.walk(Elements.FROM_START, null)) {
      while (names.size() <= NAMES.size() && walk.next()) {
        names.add(new String(walk.name(), UTF_8));
      }
    }
    return names;
  }
}
