package io.pika.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.TableState;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.encryption.KeySource;
import io.pika.node.storage.server.StorageServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A storage server on a store that does not list keys in ascending order. */
class ListingOrderTest {
  private static final String ERROR = "does not list keys in ascending order";

  @TempDir Path directory;
  private final Topology topology = new Topology();
  private final FakeObjectStore store = new FakeObjectStore();
  private final FakeWal wal = new FakeWal();
  private final ModelTable model = new ModelTable(1, wal);

  static Stream<UnaryOperator<List<String>>> orders() {
    return Stream.of(keys -> keys.reversed(),
        by(Comparator.comparingInt(key -> Integer.reverse(key.hashCode()))),
        by(String.CASE_INSENSITIVE_ORDER), by(Comparator.comparingInt(String::length)),
        by(Comparator.comparingInt(key -> key.split("/", -1).length)),
        keys -> keys.stream().skip(keys.size() / 2).toList());
  }

  private static UnaryOperator<List<String>> by(Comparator<String> order) {
    return keys -> keys.stream().sorted(order).toList();
  }

  private StorageServer start(TableState state) {
    publish(state);
    return StorageServer
        .start(new StorageServer.Options(1, ManualServer.CLUSTER, directory, topology, _ -> wal,
            store, Duration.ofMillis(1), 16 << 20, KeySource.NONE));
  }

  private void publish(TableState state) {
    topology.apply(new TopologyChange(topology.version() + 1, false, List.of(),
        List.of(model.table(state, Phase.ACTIVE, 1, 1)), List.of(), List.of()));
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(1)).until(condition);
  }

  @ParameterizedTest
  @MethodSource("orders")
  void probeRefusesTheStore(UnaryOperator<List<String>> order) throws Exception {
    store.pageOrder = (_, keys) -> order.apply(keys);
    model.put("a", 1);
    try (StorageServer server = start(TableState.READY)) {
      await(() -> server.problems().toString().contains(ERROR));
      assertThat(store.list("t1/")).isEmpty();
    }
  }

  @Test
  void aStoreThatSortsEachDirectoryByItselfWorks() throws Exception {
    store.pageOrder = (_, keys) -> by(Comparator.comparing(key -> key.replace('/', '\0'))).apply(keys);
    try (StorageServer server = start(TableState.READY)) {
      model.put("a", 1);
      await(() -> model.extent().retainedBytes() == 0);
      assertThat(server.problems()).isEmpty();
    }
  }

  @Test
  void unsortedPageIsNotActedOnAlthoughTheProbePasses() throws Exception {
    try (StorageServer server = start(TableState.READY)) {
      model.put("a", 1);
      await(() -> model.extent().retainedBytes() == 0);
      long uploaded = model.extent().start();

      store.pageOrder = (prefix, keys) -> prefix.startsWith("t1/") ? keys.reversed() : keys;
      model.put("b", 1);
      await(() -> server.problems().toString().contains(ERROR));
      assertThat(model.extent().start()).isEqualTo(uploaded);

      store.pageOrder = (_, keys) -> keys;
      await(() -> model.extent().retainedBytes() == 0 && server.problems().isEmpty());
    }
  }
}
