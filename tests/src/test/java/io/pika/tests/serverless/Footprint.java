package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a process holds.
 *
 * @param threads the platform and virtual threads with our code on their stack; idle threads of shared pools have none
 * @param files the open files in its data directory
 */
record Footprint(List<String> threads, List<Path> files) {
  static Footprint of(Member member) {
    try {
      return new Footprint(threads(member), files(member));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> threads(Member member) throws IOException {
    Path dump = member.dir().resolveSibling(member.name() + ".threads");
    Process jcmd = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
        Long.toString(member.process().pid()), "Thread.dump_to_file", "-overwrite", dump.toString())
        .redirectErrorStream(true).start();
    String output = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(jcmd.onExit().join().exitValue()).as(output).isZero();
    List<String> threads = Stream.of(Files.readString(dump).split("\n\n"))
        .flatMap(stack -> stack.lines().filter(frame -> frame.contains("io.pika.")).limit(1))
        .map(String::strip).toList();
    assertThat(threads).isNotEmpty();
    return threads;
  }

  private static List<Path> files(Member member) throws IOException {
    Path directory = member.dir().toRealPath();
    try (Stream<Path> descriptors = Files
        .list(Path.of("/proc", Long.toString(member.process().pid()), "fd"))) {
      return descriptors.flatMap(Footprint::target).filter(file -> file.startsWith(directory)).toList();
    }
  }

  private static Stream<Path> target(Path descriptor) {
    try {
      return Stream.of(Files.readSymbolicLink(descriptor));
    } catch (IOException closedMeanwhile) {
      return Stream.empty();
    }
  }
}
