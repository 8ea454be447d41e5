package io.pika.testkit.suites;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * A row of {@code tests/suites.txt}.
 *
 * @param name the simple name of the test class
 * @param seconds how long it takes beside another suite
 * @param owners packages below {@code io.pika}, or paths from the root, which contain a slash
 */
public record Suite(String name, Tier tier, int seconds, List<String> owners) {
  public static final String TABLE = "tests/suites.txt";

  /** The first command that runs a suite. */
  public enum Tier {
    /** {@code ./pika test} */
    SHORT,
    /** {@code ./pika test --all} */
    LONG,
    /** {@code ./pika soak} */
    SOAK
  }

  public Suite {
    owners = List.copyOf(owners);
  }

  public static List<Suite> readTable(Path root) throws IOException {
    return Files.readAllLines(root.resolve(TABLE)).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#")).map(Suite::parse).toList();
  }

  static Suite parse(String row) {
    if (!row.matches("\\w+IT +(short|long|soak) +\\d{1,5}( +\\S+){1,2}")) {
      throw new IllegalArgumentException(
          TABLE + ": expected a suite, its tier, its seconds and one or two owners, but found: " + row);
    }
    List<String> cells = List.of(row.split(" +", -1));
    return new Suite(cells.get(0), Tier.valueOf(cells.get(1).toUpperCase(Locale.ROOT)),
        Integer.parseInt(cells.get(2)), cells.subList(3, cells.size()));
  }

  /** A package owns its main sources and those of its sub-packages. */
  public static boolean owns(String owner, String file) {
    return owner.contains("/")
        ? file.startsWith(owner)
        : file.contains("/src/main/java/io/pika/" + owner.replace('.', '/') + "/");
  }

  boolean isSource(String file) {
    return file.endsWith("/" + name + ".java");
  }

  long countOwned(List<String> files) {
    return files.stream().filter(file -> owners.stream().anyMatch(owner -> owns(owner, file))).count();
  }
}
