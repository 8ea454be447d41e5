package io.pika.tests.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.PikaCommand;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Screen;
import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.process.ServerlessCluster;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** An import or export command line, which can be run more than once with the same state file. */
record Transfer(Path directory, List<String> words) {
  static Transfer in(Path directory, int sourcePort, String tableUrl) {
    return new Transfer(directory, List.of("import", url(sourcePort), "--to", tableUrl, "--state",
        directory.resolve("import.state").toString()));
  }

  static Transfer out(Path directory, String tableUrl, int targetPort) {
    return new Transfer(directory,
        List.of("export", tableUrl, url(targetPort), "--state",
            directory.resolve("export.state").toString()));
  }

  static String url(int port) {
    return "redis://127.0.0.1:" + port;
  }

  Transfer with(String... options) {
    return new Transfer(directory, Stream.concat(words.stream(), Stream.of(options)).toList());
  }

  /** Runs in this JVM, checks the exit code and returns the output. */
  String run(int exitCode, String... options) {
    StringWriter output = new StringWriter();
    Screen screen = new Screen(new PrintWriter(output), new PrintWriter(output), Screen.TerminalTraits.NONE);
    int actual = PikaCommand.execute(new Surroundings(screen, Map.of(), directory, Path.of("java"),
        InputStream.nullInputStream(), OutputStream.nullOutputStream(), _ -> null, "test"),
        with(options).words().toArray(String[]::new));
    assertThat(actual).as("%s", output).isEqualTo(exitCode);
    return output.toString();
  }

  /** Starts a process with --follow, and waits until it has compared all keys. */
  JavaProcess follow(String... options) {
    JavaProcess process = JavaProcess.start(words.getFirst(), directory.resolve(UUID.randomUUID() + ".log"),
        "io.pika.cli.PikaMain", List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m"),
        with("--follow").with(options).words());
    awaitLog(process, "following; to cut over");
    return process;
  }

  static void awaitLog(JavaProcess process, String text) {
    ServerlessCluster.await(text, () -> process.log().contains(text) || !process.isAlive());
    assertThat(process.log()).contains(text);
  }

  /** Sends the signal that asks for the cutover, checks the exit code and returns the output. */
  static String stop(JavaProcess process, int exitCode) {
    assertThat(process.terminate()).as("%s", process.log()).isEqualTo(exitCode);
    return process.log();
  }

  /** Waits until an assertion holds, and fails at once if the process has ended. */
  static void await(JavaProcess process, ThrowingRunnable assertion) {
    Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
        .failFast(() -> assertThat(process.isAlive()).as("%s", process.log()).isTrue())
        .untilAsserted(assertion);
  }
}
