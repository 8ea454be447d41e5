package io.pika.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.PikaCommand;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Screen;
import io.pika.cli.transfer.StateFile;
import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.SequenceInputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;

/** A new table, and the import command aimed at it. */
final class ImportTarget {
  private final TestCluster cluster;
  private final String table;
  private final Path directory;

  /** For a table that exists. */
  ImportTarget(TestCluster cluster, String table, Path directory) {
    this.cluster = cluster;
    this.table = table;
    this.directory = directory;
  }

  static ImportTarget create(TestCluster cluster, String table, Path directory) {
    cluster.createTable(table, 4, "");
    return new ImportTarget(cluster, table, directory);
  }

  /** Imports in this JVM, checks the exit code and returns the output. */
  String run(int exitCode, String... arguments) {
    return run(exitCode, InputStream.nullInputStream(), arguments);
  }

  /** Imports a file from standard input. Before the input ends, repeats a command on the table until it returns 1. */
  String runAndChange(int exitCode, Path file, String command) throws IOException {
    InputStream change = new InputStream() {
      @Override
      public int read(byte[] buffer, int offset, int length) {
        return length == 0 ? 0 : read();
      }

      @Override
      public int read() {
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> call(command).number() == 1);
        return -1;
      }
    };
    try (InputStream input = new SequenceInputStream(Files.newInputStream(file), change)) {
      return run(exitCode, input, "-", "--verify", "100%");
    }
  }

  String run(int exitCode, InputStream input, String... arguments) {
    return execute(exitCode, input, command(arguments));
  }

  /** Exports the table, and returns the output. */
  String export(Path file) {
    return execute(0, InputStream.nullInputStream(),
        List.of("export", table, file.toString(), "--node", "127.0.0.1:" + cluster.node(1).clientPort()));
  }

  private String execute(int exitCode, InputStream input, List<String> command) {
    StringWriter output = new StringWriter();
    Screen screen = new Screen(new PrintWriter(output), new PrintWriter(output), Screen.TerminalTraits.NONE);
    int actual = PikaCommand.execute(
        new Surroundings(screen, Map.of(), directory, Path.of("java"), input,
            OutputStream.nullOutputStream(), question -> null, "test"),
        command.toArray(String[]::new));
    assertThat(actual).as("%s", output).isEqualTo(exitCode);
    return output.toString();
  }

  JavaProcess follow(RedisServer source, String... options) {
    List<String> command = command(url(source), "--follow");
    command.addAll(List.of(options));
    return JavaProcess.start("import", directory.resolve(table + ".log"), "io.pika.cli.PikaMain",
        List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx64m"), command);
  }

  StateFile checkpoint() {
    return new StateFile(directory.resolve(table + ".state"));
  }

  void awaitKey(String key, JavaProcess follower) {
    Awaitility.await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(2))
        .until(() -> call("EXISTS " + key).number() == 1 || !follower.isAlive());
    assertThat(follower.isAlive()).as("%s", follower.log()).isTrue();
  }

  RespValue call(String command) throws IOException {
    try (RespConnection client = TestCluster.connect(cluster.node(1), table, "")) {
      return client.call(command.split(" "));
    }
  }

  Map<String, String> contents() throws IOException {
    return RedisWorld.contents(RedisWorld.address(cluster.node(1).clientPort(), table));
  }

  static Map<String, String> contents(RedisServer source) throws IOException {
    return RedisWorld.contents(RedisWorld.address(source.port(), ""));
  }

  static String url(RedisServer source) {
    return "redis://127.0.0.1:" + source.port();
  }

  /** Runs commands that must succeed, and returns the last reply. */
  static RespValue send(RedisServer source, String... commands) throws IOException {
    RespValue reply = RespValue.OK;
    try (RespConnection client = source.connect()) {
      for (String command : commands) {
        reply = client.call(command.split(" "));
        assertThat(reply.isError()).as("%s: %s", command, reply).isFalse();
      }
    }
    return reply;
  }

  static void awaitReply(RedisServer source, String command, String part) {
    Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> send(source, command).text().contains(part));
  }

  private List<String> command(String... arguments) {
    List<String> all = new ArrayList<>(
        List.of("import", "--to", "redis://127.0.0.1:" + cluster.node(1).clientPort(),
            "--table", table, "--state", checkpoint().path().toString()));
    all.addAll(List.of(arguments));
    return all;
  }
}
