package io.pika.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.cli.command.InProcessCli;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.PortOwner;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code pika dev} decides before it starts a server. */
final class DevCommandTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final Path temporary;

  DevCommandTest(@TempDir Path temporary) {
    this.temporary = temporary;
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      --port 0 --bind 0.0.0.0             | 2 | pika: --bind 0.0.0.0 can be reached from other machines, so it needs --password
      --port 65536                        | 2 | pika: --port must be from 0 to 65535
      --port 0 --seed missing.rdb         | 2 | pika: --seed: cannot read missing.rdb
      --port 0 --set bind=0.0.0.0         | 1 | pika: --set: bind cannot be set for pika dev
      --port 0 --set tls-bind=0.0.0.0     | 1 | pika: --set: tls-bind cannot be set for pika dev
      --port 0 --set logleval=debug       | 1 | pika: --set: there is no setting logleval; did you mean loglevel?
      """)
  void aWrongOptionIsNamedFirstAndLeavesNoFile(String options, int exitCode, String firstLine) {
    StringWriter err = new StringWriter();
    assertThat(new InProcessCli(Map.of("TMPDIR", temporary.toString()), temporary, new StringWriter(), err)
        .run(("dev " + options).split(" ", -1))).isEqualTo(exitCode);
    assertThat(err.toString()).startsWith(firstLine);
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void aDirectoryWithOtherContentsIsRefused() throws IOException {
    Path own = Files.createFile(temporary.resolve("cluster.json"));
    assertThatThrownBy(() -> DevDirectory.kept(temporary)).hasMessageContaining("neither empty nor");
    assertThat(temporary.toFile().list()).containsExactly(own.getFileName().toString());
  }

  @Test
  void aSweepDeletesOnlyAbandonedTemporaryDirectories() throws IOException, LocalTrouble {
    Files.writeString(Files.createDirectory(temporary.resolve("pika-dev-killed")).resolve("temporary.lock"),
        "x");
    Files.createFile(Files.createDirectory(temporary.resolve("pika-dev-starting")).resolve("temporary.lock"));
    DevDirectory.kept(temporary.resolve("pika-dev-kept")).close();
    Path elsewhere = Files.createDirectory(temporary.resolve("elsewhere"));
    Files.writeString(elsewhere.resolve("temporary.lock"), "x");
    Files.createSymbolicLink(temporary.resolve("pika-dev-link"), elsewhere);

    DevDirectory.sweep(temporary);

    assertThat(temporary.toFile().list()).containsExactlyInAnyOrder("pika-dev-starting", "pika-dev-kept",
        "elsewhere",
        "pika-dev-link");
    assertThat(elsewhere).isNotEmptyDirectory();
  }

  @Test
  void twoServersThatStartTogetherGetDifferentPorts() throws LocalTrouble {
    try (PortClaim first = PortClaim.of(LOOPBACK, 0, new SplittableRandom(1));
        PortClaim second = PortClaim.of(LOOPBACK, 0, new SplittableRandom(1))) {
      assertThat(PortOwner.isFree(first.clientPort())).as("not bound yet").isTrue();
      assertThat(second.clientPort()).isNotEqualTo(first.clientPort());
      assertThatThrownBy(() -> PortClaim.of(LOOPBACK, first.clientPort(), new SplittableRandom(2)))
          .hasMessageContaining("another pika dev");
    }
  }

  @Test
  void onlyTheChosenPortHasToBeFree() throws IOException, LocalTrouble {
    int port;
    int httpPort;
    try (PortClaim free = PortClaim.of(LOOPBACK, 0, new SplittableRandom())) {
      port = free.clientPort();
      httpPort = free.ports().httpApi();
    }
    try (ServerSocket taken = new ServerSocket(httpPort, 1, LOOPBACK);
        PortClaim claim = PortClaim.of(LOOPBACK, port, new SplittableRandom())) {
      assertThat(claim.clientPort()).isEqualTo(port);
      assertThat(claim.ports().httpApi()).isNotEqualTo(taken.getLocalPort());
    }
  }
}
