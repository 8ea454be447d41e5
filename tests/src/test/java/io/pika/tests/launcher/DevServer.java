package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.cli.local.PortOwner;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A running {@code pika dev}.
 *
 * @param ready the line that it has printed with {@code -o json}
 */
public record DevServer(Process process, JsonNode ready, Path log) implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int DEFAULT_PORT = 6379;

  /** On free ports, from the checkout. */
  public static DevServer start(Path temporary) throws IOException {
    return start(launcher(temporary), "--port", "0");
  }

  static Launcher launcher(Path temporary) throws IOException {
    return withTemporaryFiles(Launcher.ofCheckout(temporary, Map.of()));
  }

  /** Gives its temporary files a directory of their own. A test that runs in the background would also inherit an ignored SIGINT. */
  static Launcher withTemporaryFiles(Launcher pika) throws IOException {
    Path directory = Files.createDirectories(pika.temporary().resolve("tmp"));
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    List<String> prefix = new ArrayList<>(List.of("env", "--default-signal=INT"));
    prefix.addAll(pika.with("TMPDIR=" + directory).with("JDK_JAVA_OPTIONS=-Djava.io.tmpdir=tmp").prefix());
    return new Launcher(pika.temporary(), pika.dir(), pika.script(), prefix);
  }

  static String[] temporaryFiles(Launcher pika) {
    return pika.temporary().resolve("tmp").toFile().list();
  }

  static DevServer start(Launcher pika, String... arguments) throws IOException {
    Path out = Files.createTempFile(pika.temporary(), "out", "");
    Path log = Files.createTempFile(pika.temporary(), "err", "");
    Process process = pika
        .builder(Stream.concat(Stream.of(pika.script().toString(), "dev", "-o", "json"), Stream.of(arguments))
            .toList())
        .redirectOutput(out.toFile()).redirectError(log.toFile()).start();
    try {
      await().pollInterval(Duration.ofMillis(10)).atMost(TIMEOUT)
          .until(() -> !process.isAlive() || Files.readString(out).endsWith("\n"));
      assertThat(Files.readAllLines(out)).as("%s", Files.readString(log)).hasSize(1);
      return new DevServer(process, JsonMapper.shared().readTree(out), log);
    } catch (RuntimeException | AssertionError failure) {
      process.destroyForcibly();
      throw failure;
    }
  }

  /** What a new user does first. It uses the default port only if nothing listens there. */
  static void checkFirstUse(Launcher pika) throws Exception {
    boolean isDefault = PortOwner.isFree(DEFAULT_PORT);
    String[] arguments = isDefault ? new String[0] : new String[]{"--port", "0"};
    long began = System.nanoTime();
    try (DevServer killed = start(pika, arguments)) {
      assertThat(killed.port() == DEFAULT_PORT).isEqualTo(isDefault);
      assertThat(
          pika.execute(List.of("redis-cli", "-p", Integer.toString(killed.port()), "set", "a", "b")).out())
          .isEqualTo("OK\n");
      System.out.printf("pika dev: the first SET was answered after %d ms; %s%n",
          (System.nanoTime() - began) / 1_000_000,
          killed.residentMemory());
      assertThat(killed.process.descendants()).isEmpty();
      killed.process.destroyForcibly().waitFor();
      assertThat(killed.dir()).isNotEmptyDirectory();

      try (DevServer next = start(pika, arguments); RespConnection client = next.connect()) {
        assertThat(killed.dir()).doesNotExist();
        assertThat(client.call("GET", "a").isNull()).isTrue();
        assertThat(next.interrupt()).isEqualTo(130);
        assertThat(temporaryFiles(pika)).isEmpty();
        assertThat(Files.readString(next.log)).doesNotContain("WARN", "ERROR");
      }
    }
  }

  String residentMemory() throws IOException {
    return String.join(", ", Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
        .filter(line -> line.startsWith("VmRSS") || line.startsWith("RssAnon"))
        .map(line -> line.replaceAll("\\s+", " "))
        .toList());
  }

  int port() {
    return ready.path("port").asInt();
  }

  Path dir() {
    return Path.of(ready.path("dir").asString());
  }

  public String variable(String name) {
    return ready.path("env").required(name).asString();
  }

  RespConnection connect() throws IOException {
    return connect(variable("REDIS_URL"));
  }

  /** Logs in if the URL has a user. */
  static RespConnection connect(String url) throws IOException {
    URI uri = URI.create(url);
    RespConnection client = RespConnection.open(uri.getHost(), uri.getPort(), TIMEOUT);
    if (uri.getUserInfo() != null) {
      String[] login = uri.getUserInfo().split(":", 2);
      assertThat(client.call("AUTH", login[0], login[1])).isEqualTo(RespValue.OK);
    }
    return client;
  }

  AdminApi api() {
    return new AdminApi(URI.create(variable("PIKA_MANAGER")), variable("PIKA_TOKEN"));
  }

  /** As Ctrl-C does. Returns the exit code. */
  int interrupt() throws IOException, InterruptedException {
    assertThat(new ProcessBuilder("sh", "-c", "kill -INT " + process.pid()).start().waitFor()).isZero();
    assertThat(process.waitFor(TIMEOUT)).isTrue();
    return process.exitValue();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
