package io.pika.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.settings.Settings;
import io.pika.node.control.NodeIdentity;
import io.pika.node.settings.NodeSettings;
import io.pika.node.store.Store;
import io.pika.node.store.api.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorelessDirectoryTest {
  @Test
  void onlyDataAndComputeRolesNeedAStore(@TempDir Path root) {
    assertThat(needStore(root, "gateway,wal,storage")).isFalse();
    assertThat(needStore(root, "gateway,data")).isTrue();
    assertThat(needStore(root, "compute")).isTrue();
  }

  @Test
  void directoryIsLockedAndBelongsToOneNode(@TempDir Path root) throws IOException {
    try (StorelessDirectory directory = StorelessDirectory.open(root)) {
      directory.keep("cluster", 7);
      assertThatThrownBy(() -> StorelessDirectory.open(root)).hasMessageContaining("in use");
      assertThatThrownBy(() -> directory.keep("cluster", 8)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void gatewayKeepsItsIdentityAsADataNodeAndItsStoreAfterwards(@TempDir Path root) throws IOException {
    NodeIdentity identity;
    try (StorelessDirectory directory = StorelessDirectory.open(root)) {
      directory.keep("cluster", 7);
      identity = directory.identity();
    }
    assertThat(needStore(root, "gateway")).isFalse();
    try (Store store = Store.open(root, StoreOptions.DEFAULT, Clock.systemUTC())) {
      assertThat(new StoreIdentityKeeper(store).identity()).isEqualTo(identity);
    }
    assertThat(needStore(root, "gateway")).isTrue();
  }

  private static boolean needStore(Path root, String roles) {
    return Roles.needStore(Settings.of(NodeSettings.SPEC, "dir=" + root, "roles=" + roles));
  }
}
