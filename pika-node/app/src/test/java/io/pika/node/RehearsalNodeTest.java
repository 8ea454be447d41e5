package io.pika.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.settings.Settings;
import io.pika.node.rehearsal.SampleClients;
import io.pika.node.settings.NodeSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RehearsalNodeTest {
  /** A step fails if a request is refused or gets an error. */
  @Test
  void servesTwoEncryptedActivationsAndLeavesNoFileOrThread(@TempDir Path parent) throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    AtomicInteger serverCalls = new AtomicInteger();
    try (RehearsalNode node = new RehearsalNode(Settings.of(NodeSettings.SPEC, "memory=1024gb"),
        new ClusterConfig(FeatureLevel.MAX, List.of(), 1), parent.resolve("rehearsal"),
        serverCalls::incrementAndGet)) {
      for (int step = 0; step <= SampleClients.STEPS_PER_WAKE; step++) {
        node.step();
      }
      assertThat(parent).isNotEmptyDirectory();
    }
    assertThat(serverCalls).hasPositiveValue();
    assertThat(parent).isEmptyDirectory();
    await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !before.contains(thread)).map(Thread::getName))
        .noneMatch(name -> name.matches("rehearsal.*|wal-shipper|compute|prewarm|table-\\d+")));
  }
}
