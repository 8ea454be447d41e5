package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.core.process.LocalFiles;
import io.pika.testkit.s3.MinioServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Soak;
import io.pika.tests.launcher.Launcher.Run;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Long scenarios of a local serverless cluster. {@link PackageIT} has the short ones. */
@Soak
class ServerlessUpIT {
  private final Path temporary;
  private final int base = Launcher.freeBase(10_520);
  private Launcher pika;

  ServerlessUpIT(@TempDir Path temporary) {
    this.temporary = temporary;
    this.pika = Launcher.ofCheckout(temporary, Map.of());
  }

  @AfterEach
  void stopEverything() throws Exception {
    pika.run("down", "--purge", "--yes", "--kill");
  }

  @Test
  void classicClusterIsExtendedToS3AfterMistakesAreCorrected() throws Exception {
    assumeTrue(MinioServer.program().isPresent(), "minio is not installed");
    try (MinioServer minio = MinioServer.start(temporary.resolve("minio"))) {
      String store = minio.createBucket("tables") + "/pika";
      Map<String, String> wrongKey = new HashMap<>(minio.environment());
      wrongKey.put("AWS_SECRET_ACCESS_KEY", "mistyped");
      pika = Launcher.ofCheckout(temporary, minio.environment());
      pika.succeed("up", "--nodes", "1", "--base-port", Integer.toString(base));
      pika.assertFails("bucket 'absent' does not exist", "up", "--serverless", "--object-store",
          "s3://absent",
          "--s3-endpoint", minio.endpoint());
      Run up = pika.succeed("up", "--serverless", "--object-store", store, "--s3-endpoint", minio.endpoint());
      assertThat(up.out()).doesNotContain(MinioServer.ACCESS_KEY);
      writeSuspendAndRead();

      pika.succeed("down");
      pika = Launcher.ofCheckout(temporary, wrongKey);
      pika.assertFails("the credentials were rejected", "up");
      pika = Launcher.ofCheckout(temporary, minio.environment());
      pika.succeed("up");
      assertThat(shop("GET", "greeting").toString()).contains("hello");

      pika.succeed("down");
      try (Stream<Path> files = Files.walk(pika.dir(), 2)) {
        assertThat(files.filter(Files::isRegularFile))
            .allSatisfy(file -> assertThat(file).content(StandardCharsets.ISO_8859_1)
                .doesNotContain(MinioServer.SECRET_KEY));
      }
    }
  }

  @Test
  void wipedMembersReturnAndARestartReplacesEveryProcess() throws Exception {
    pika.succeed("up", "--serverless", "--base-port", Integer.toString(base));
    writeSuspendAndRead();
    pika.succeed("down", "--kill", "node-1", "gateway-1");
    LocalFiles.deleteTree(pika.dir().resolve("node-1"));
    LocalFiles.deleteTree(pika.dir().resolve("gateway-1"));
    assertThat(pika.succeed("up").err()).contains("./pika node remove 1 --accept-loss");
    pika.succeed("node", "remove", "1", "--accept-loss", "--yes");

    pika.succeed("down", "--kill", "node-2");
    assertThat(shop("SET", "quorum", "includes the wiped node")).isEqualTo(RespValue.OK);
    pika.succeed("up");
    List<ProcessHandle> before = pika.processes();
    pika.succeed("restart", "--accept-pause");
    await().atMost(Launcher.PATIENCE).until(() -> before.stream().noneMatch(ProcessHandle::isAlive));
    assertThat(shop("MGET", "greeting", "quorum").toString()).contains("hello", "includes the wiped node");
  }

  @Test
  void lostManagerIsNamedAndRestoredByOneCommand() throws Exception {
    pika.succeed("up", "--serverless", "--base-port", Integer.toString(base));
    pika.succeed("table", "create", "shop", "--serverless", "--password", "shop-secret");
    assertThat(shop("SET", "greeting", "hello")).isEqualTo(RespValue.OK);
    pika.succeed("down", "--kill");
    LocalFiles.deleteTree(pika.dir().resolve("manager"));

    pika.assertFails("./pika meta restore", "up");
    pika.succeed("meta", "restore");

    assertThat(shop("GET", "greeting").toString()).contains("hello");
    pika.succeed("table", "suspend", "shop");
  }

  private void writeSuspendAndRead() throws Exception {
    pika.succeed("table", "create", "shop", "--serverless", "--password", "shop-secret");
    assertThat(shop("SET", "greeting", "hello")).isEqualTo(RespValue.OK);
    pika.succeed("table", "suspend", "shop");
    assertThat(pika.status().path("processes")).noneMatch(row -> row.has("table"));
    assertThat(shop("GET", "greeting").toString()).contains("hello");
  }

  private RespValue shop(String... command) throws IOException {
    try (RespConnection client = RespConnection.open("127.0.0.1", base, Launcher.PATIENCE)) {
      assertThat(client.call("AUTH", "shop", "shop-secret")).isEqualTo(RespValue.OK);
      return client.call(command);
    }
  }

}
