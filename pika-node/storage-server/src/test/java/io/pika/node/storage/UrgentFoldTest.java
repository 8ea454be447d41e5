package io.pika.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.storage.table.FoldPolicy;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a fold stops yielding to clients. */
class UrgentFoldTest {
  private final ModelTable model = new ModelTable(1, new FakeWal());
  private final ManualServer server;

  UrgentFoldTest(@TempDir Path directory) {
    server = new ManualServer(directory, new FakeObjectStore(), model, 1);
  }

  private void upload(int deltas, FoldPolicy policy) throws StorageException {
    for (int i = 0; i < deltas; i++) {
      model.put("key" + i, 10);
      server.uploader.upload();
      server.uploader.maintain(policy, Long.MAX_VALUE);
    }
  }

  @Test
  void aFoldIsUrgentWhileItFallsBehind() throws StorageException {
    upload(63, FoldPolicy.ACTIVE);
    assertThat(server.uploader.isFolding()).isTrue();
    assertThat(server.uploader.hasUrgentJobs()).isFalse();
    upload(1, FoldPolicy.ACTIVE);
    assertThat(server.uploader.hasUrgentJobs()).isTrue();
    server.runFold();
    upload(1, FoldPolicy.ACTIVE);
    assertThat(server.uploader.hasUrgentJobs()).isFalse();
  }

  @Test
  void aFoldForTheStorageQuotaStaysUrgent() throws StorageException {
    upload(1, FoldPolicy.OVER_QUOTA);
    upload(1, FoldPolicy.ACTIVE);
    assertThat(server.uploader.hasUrgentJobs()).isTrue();
  }
}
