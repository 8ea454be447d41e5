package io.pika.core.process;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files of named background processes: data in {@code NAME/}, output in {@code logs/NAME.log} and the pid in {@code run/NAME.json}.
 */
public record ProcessDirectory(Path root) {
  private static final long LOG_ROTATION_BYTES = 16L << 20;
  /** Runs the program after one line of input. If the parent dies before it has written the pid file, the program never starts. */
  private static final List<String> START_GATE = List.of("/bin/sh", "-c",
      "read go && exec \"$@\" < /dev/null", "sh");

  public Path data(String name) {
    return root.resolve(name);
  }

  public Path log(String name) {
    return root.resolve("logs").resolve(name + ".log");
  }

  public Path pidFile(String name) {
    return root.resolve("run").resolve(name + ".json");
  }

  /** Each N for which the process named prefix + N has a pid file or a log, in ascending order. It may have exited. */
  public List<Integer> numbers(String prefix) throws IOException {
    Pattern pattern = Pattern.compile(Pattern.quote(prefix) + "([1-9]\\d{0,5})\\.(json|log)");
    SortedSet<Integer> numbers = new TreeSet<>();
    for (Path directory : List.of(root.resolve("run"), root.resolve("logs"))) {
      if (Files.isDirectory(directory)) {
        try (Stream<Path> files = Files.list(directory)) {
          files.map(file -> pattern.matcher(file.getFileName().toString())).filter(Matcher::matches)
              .forEach(match -> numbers.add(Integer.parseInt(match.group(1))));
        }
      }
    }
    return List.copyOf(numbers);
  }

  /**
   * Starts a process that outlives the caller.
   *
   * @param defaults environment variables to set unless the caller's environment has them
   */
  public Process start(String name, List<String> command, Map<String, String> defaults) throws IOException {
    return start(name, command, environment -> defaults.forEach(environment::putIfAbsent));
  }

  /** Starts a process with an edited copy of the caller's environment. */
  public Process start(String name, List<String> command, Consumer<Map<String, String>> editEnvironment)
      throws IOException {
    Files.createDirectories(root.resolve("logs"));
    Files.createDirectories(root.resolve("run"));
    Path log = log(name);
    if (Files.exists(log) && Files.size(log) > LOG_ROTATION_BYTES) {
      Files.move(log, log.resolveSibling(log.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
    }
    ProcessBuilder builder = new ProcessBuilder(Stream.concat(START_GATE.stream(), command.stream()).toList())
        .directory(root.toFile()).redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    editEnvironment.accept(builder.environment());
    Process process = builder.start();
    try (OutputStream gate = process.getOutputStream()) {
      LocalProcess.of(process.toHandle()).write(pidFile(name));
      gate.write('\n');
    }
    return process;
  }
}
