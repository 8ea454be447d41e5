package io.pika.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MasterKeyFileTest {
  private static final ClusterDir.Description CLUSTER = new ClusterDir.Description(1, 9420);

  private final Path temporary;
  private final ClusterDir dir;
  private final Path key;

  MasterKeyFileTest(@TempDir Path temporary) throws IOException {
    this.temporary = temporary;
    this.dir = new ClusterDir(Files.createDirectory(temporary.resolve("cluster")));
    this.key = dir.masterKey().path();
  }

  @Test
  void onlyANewClusterGeneratesAKeyAndOnlyManagersGetIt() throws IOException {
    dir.prepare(CLUSTER, new SecureRandom());
    assertThat(Base64.getDecoder().decode(Files.readString(key).strip())).hasSize(32);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key))).isEqualTo("rw-------");
    assertThat(MemberSettings.of(new Member.Manager(), dir, CLUSTER)).containsEntry("master-key-file", key);
    assertThat(MemberSettings.of(Member.Compute.ANY, dir, CLUSTER)).doesNotContainKey("master-key-file");

    Files.delete(key);
    dir.prepare(CLUSTER, new SecureRandom());
    assertThat(key).doesNotExist();
  }

  @Test
  void aKeyOutlivesThePurgeOfAClusterWhoseObjectsRemain() throws IOException {
    dir.prepare(CLUSTER.withBackupStore(new StoreSetup("s3://bucket/pika", "")), new SecureRandom());
    String generated = Files.readString(key);
    dir.purge();
    dir.prepare(CLUSTER, new SecureRandom());
    dir.purge();
    dir.prepare(CLUSTER, new SecureRandom());
    assertThat(key).hasContent(generated);
  }

  @Test
  void aGivenKeyIsNeverDeletedAndNeverReplacesAGeneratedOne() throws Exception {
    Path given = Files.writeString(temporary.resolve("given.key"),
        Base64.getEncoder().encodeToString(new byte[32]));
    assertThat(dir.masterKey().linkTo(given)).isTrue();
    assertThat(dir.masterKey().linkTo(given)).isFalse();
    dir.prepare(CLUSTER, new SecureRandom());
    assertThat(key).hasSameTextualContentAs(given);
    dir.purge();
    dir.prepare(CLUSTER, new SecureRandom());
    assertThatThrownBy(() -> dir.masterKey().linkTo(given)).hasMessageContaining("already has a master key");
  }
}
