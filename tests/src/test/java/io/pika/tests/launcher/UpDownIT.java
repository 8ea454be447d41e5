package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.tests.launcher.Launcher.Run;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts from the checkout. {@link PackageIT} covers the rest of a local cluster's life. */
class UpDownIT {

  private final Launcher pika;
  private int base;

  UpDownIT(@TempDir Path temporary) {
    pika = Launcher.ofCheckout(temporary, Map.of()).with(Launcher.SHORT_LIVED);
  }

  @AfterEach
  void stopEverything() throws Exception {
    pika.run("down", "--purge", "--yes", "--timeout", "10");
  }

  @Test
  void failedStartSaysWhyAndLeavesNothingRunning() throws Exception {
    base = Launcher.freeBase(20_220);
    Path settings = pika.dir().resolve("etc/node-1.yaml");
    Files.createDirectories(pika.dir().resolve("etc"));
    Files.writeString(settings, "# mine\nlogleval: debug\n");
    Run up = pika.run("up", "--nodes", "1", "--base-port", Integer.toString(base));
    assertThat(up.exitCode()).isEqualTo(1);
    assertThat(up.err()).contains("node-1 ended while starting: "
        + settings + ":2: there is no setting logleval; did you mean loglevel?");
    assertThat(pika.run("status", "-o", "json").out()).doesNotContain("\"running\"");

    Files.writeString(settings, "loglevel: debug\n");
    try (ServerSocket taken = new ServerSocket()) {
      taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), base + 1));
      Run busy = pika.run("up");
      assertThat(busy.exitCode()).isEqualTo(1);
      assertThat(busy.err()).contains("port " + (base + 1) + " (node-1, clients) is used by process "
          + ProcessHandle.current().pid(), "--base-port");
    }
    pika.succeed("up");
  }
}
