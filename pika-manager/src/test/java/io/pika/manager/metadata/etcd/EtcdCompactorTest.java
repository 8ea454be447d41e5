package io.pika.manager.metadata.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import io.pika.manager.metadata.etcd.EtcdCompactor.Mode;
import io.pika.manager.metadata.etcd.EtcdCompactor.Outcome;
import io.pika.testkit.etcd.EtcdCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Over a real etcd; skipped where none is installed. */
final class EtcdCompactorTest {
  private static final String OWN = "/pika/k";

  @TempDir Path directory;

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  private static long put(Client client, String key) throws Exception {
    return client.getKVClient().put(bytes(key), bytes("v")).get(1, TimeUnit.MINUTES).getHeader()
        .getRevision();
  }

  private static long countAt(Client client, long revision) throws Exception {
    return client.getKVClient().get(bytes(OWN), GetOption.builder().withRevision(revision).build())
        .get(1, TimeUnit.MINUTES).getCount();
  }

  @Test
  void historyIsCompactedUnlessEtcdHasOtherUsers() throws Exception {
    assumeTrue(EtcdCluster.program().isPresent(), "etcd is not installed (Debian: etcd-server)");
    try (EtcdCluster etcd = EtcdCluster.start(directory, 1);
        Client client = Client.builder().endpoints(etcd.endpoints()).build()) {
      EtcdOptions options = new EtcdOptions(List.of(etcd.endpoints()), "/pika/", null, null,
          Duration.ofMinutes(1));
      try (EtcdCompactor auto = EtcdMetadataStore.compactor(options, Mode.AUTO);
          EtcdCompactor always = EtcdMetadataStore.compactor(options, Mode.ALWAYS);
          EtcdCompactor never = EtcdMetadataStore.compactor(options, Mode.NEVER)) {
        long old = put(client, OWN);
        long recent = put(client, OWN);
        assertThat(List.of(auto.round(), always.round(), never.round())).containsOnly(Outcome.NOTHING);
        put(client, OWN);
        assertThat(never.round()).isEqualTo(Outcome.NOTHING);
        assertThat(auto.round()).isEqualTo(Outcome.COMPACTED);
        assertThat(always.round()).as("compacted already").isEqualTo(Outcome.NOTHING);
        assertThatThrownBy(() -> countAt(client, old)).hasMessageContaining("compacted");
        assertThat(countAt(client, recent)).isEqualTo(1);

        put(client, "/other");
        assertThat(auto.round()).isEqualTo(Outcome.NOTHING);
        client.getKVClient().delete(bytes("/other")).get(1, TimeUnit.MINUTES);
        put(client, "/registry");
        List<Outcome> shared = new ArrayList<>();
        for (int i = 0; i < EtcdCompactor.ROUNDS_UNTIL_WARNING; i++) {
          shared.add(auto.round());
        }
        assertThat(shared).doesNotContain(Outcome.COMPACTED).containsOnlyOnce(Outcome.NOBODY_COMPACTS);
        assertThat(always.round()).isEqualTo(Outcome.COMPACTED);
      }
    }
  }
}
