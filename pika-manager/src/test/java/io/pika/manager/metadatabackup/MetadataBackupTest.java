package io.pika.manager.metadatabackup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.encryption.MasterKeys;
import io.pika.core.meta.EmbeddedMetadataStore;
import io.pika.core.meta.MetadataStore;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.objects.MemoryObjects;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.metadata.export.TransferRefused;
import io.pika.manager.rest.ServerlessFixture;
import io.pika.manager.state.request.DeploymentRequest;
import io.pika.testkit.disk.FakeDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** An object store that lacks the metadata backup. */
final class MetadataBackupTest {
  private final List<String> said = new ArrayList<>();

  @Test
  void aReplacedStoreGetsANewSnapshot() throws Exception {
    try (ServerlessFixture cluster = new ServerlessFixture();
        MetadataStore store = EmbeddedMetadataStore.open(new FakeDisk(), EmbeddedMetadataStore.Bounds.DEFAULT,
            System::nanoTime)) {
      Term term = cluster.server.term();
      MetadataBackup backup = new MetadataBackup(store, () -> term, cluster.server.channels);
      term.submit(new DeploymentRequest.RecordObjectStore("lost")).join();
      Set<String> before = backup.due(term);

      term.submit(new DeploymentRequest.AcceptObjectStore("empty")).join();

      assertThat(backup.due(term)).hasSize(1).doesNotContainAnyElementsOf(before);
    }
  }

  @Test
  void aRestoreContinuesWithoutItOnlyIfTheLossIsAccepted() throws Exception {
    try (NodeChannels channels = new NodeChannels("", null)) {
      assertThatThrownBy(() -> restore(channels, MetadataRestore.Loss.REFUSE).readNewest(new MemoryObjects()))
          .isInstanceOf(TransferRefused.class).hasMessageContainingAll("no metadata backup", "--accept-loss");

      assertThat(restore(channels, MetadataRestore.Loss.ACCEPT).readNewest(new MemoryObjects())).isEmpty();
      assertThat(said).containsExactly("warning: the object store has no metadata backup");
    }
  }

  private MetadataRestore restore(NodeChannels channels, MetadataRestore.Loss loss) {
    return new MetadataRestore(new MetadataRestore.Options(null, MasterKeys.NONE, Duration.ZERO, loss),
        channels,
        said::add);
  }
}
