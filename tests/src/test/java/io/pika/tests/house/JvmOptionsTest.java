package io.pika.tests.house;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The compiler does not check names in JVM options and preload lists. A stale one costs speed without any error. */
class JvmOptionsTest {
  private static final Pattern COMPILE_COMMAND = Pattern
      .compile("-XX:CompileCommand=\\w+,([\\w.$]+)::([\\w*]+)(,.*)?");
  private static final Pattern QUOTED_NAME = Pattern.compile("(?<=\")io[./]pika[./][\\w./$]+(?=\")");

  @Test
  void compileCommandsNameExistingMethods() throws IOException, ClassNotFoundException {
    List<String> commands = options().stream()
        .filter(line -> line.startsWith("-XX:CompileCommand=") && !line.endsWith("=quiet")).toList();
    assertThat(commands).isNotEmpty();
    for (String command : commands) {
      Matcher parts = COMPILE_COMMAND.matcher(command);
      assertThat(parts.matches()).as("%s has the form Class::method", command).isTrue();
      Class<?> type = Class.forName(parts.group(1), false, getClass().getClassLoader());
      String method = parts.group(2).replace("*", ".*");
      assertThat(Stream.of(type.getDeclaredMethods()).map(Method::getName)).as(command)
          .anyMatch(name -> name.matches(method));
    }
  }

  /** Covers the preload list of {@code EarlyClasses} and the main classes that the launcher starts. */
  @Test
  void classesAndPackagesNamedInStringsExist() {
    List<String> names = Sources.all().stream().filter(Sources.Source::isMainJava)
        .flatMap(file -> file.lines().stream()).flatMap(line -> QUOTED_NAME.matcher(line).results())
        .map(MatchResult::group).map(name -> name.replace('/', '.').replaceFirst("\\.$", "")).toList();
    assertThat(names).isNotEmpty()
        .allMatch(name -> ArchitectureTest.ALL.contain(name) || ArchitectureTest.ALL.containPackage(name));
  }

  private static List<String> options() throws IOException {
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.list(Sources.root().resolve("etc/jvm"))) {
      for (Path file : files.toList()) {
        lines.addAll(Files.readAllLines(file));
      }
    }
    return lines;
  }
}
