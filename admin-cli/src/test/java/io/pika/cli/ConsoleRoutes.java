package io.pika.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the console asks the manager for, read from its source: its API module has one route for each property, and nobody else knows a
 * path, but for the stream of events.
 */
final class ConsoleRoutes {
  private static final String MODULE = "dashboard-web/src/main/console/api/manager.ts";
  private static final Pattern PROPERTY = Pattern.compile("^  (\\w+): (.*(?:\\n {4}.*)*)", Pattern.MULTILINE);
  private static final Pattern CALL = Pattern
      .compile("=>\\s*(get|post|put|remove)(?:<.*?>)?\\(([`'])(.*?)\\2(.*)", Pattern.DOTALL);
  private static final Pattern STREAM = Pattern.compile("EventSource\\('/api/v1(.*?)'\\)");
  private static final Map<String, String> METHODS = Map.of("get", "GET", "post", "POST", "put", "PUT",
      "remove", "DELETE");

  private ConsoleRoutes() {}

  /** As {@link Routes} names them. */
  static TreeSet<String> read(Path root, Routes routes) throws IOException {
    TreeSet<String> used = new TreeSet<>();
    String module = Files.readString(root.resolve(MODULE));
    Matcher property = PROPERTY.matcher(module.substring(module.indexOf("export const session")));
    while (property.find()) {
      Matcher call = CALL.matcher(property.group(2));
      if (!call.find()) {
        throw new IllegalStateException(MODULE + ": no route is found in " + property.group());
      }
      String dryRun = call.group(4).contains("DRY_RUN") ? "?dry-run=true" : "";
      words(property.group(2), call.group(3)).forEach(path -> used.add(
          routes.name(METHODS.get(call.group(1)) + " /api/v1" + path.replaceAll("\\$\\{path\\(\\w+\\)}", "/7")
              + dryRun)));
    }
    try (Stream<Path> sources = Files.walk(root.resolve("dashboard-web/src/main/console"))) {
      for (Path source : sources.filter(file -> file.toString().toLowerCase(Locale.ROOT).endsWith(".ts"))
          .toList()) {
        Matcher stream = STREAM.matcher(Files.readString(source));
        while (stream.find()) {
          used.add(routes.name("GET /api/v1" + stream.group(1)));
        }
      }
    }
    return used;
  }

  /** {@code /${order}} with each of the words that {@code order: 'pause' | 'resume'} allows. */
  private static Stream<String> words(String property, String path) {
    Matcher variable = Pattern.compile("\\$\\{(\\w+)}").matcher(path);
    if (!variable.find()) {
      return Stream.of(path);
    }
    Matcher type = Pattern.compile(variable.group(1) + ": ((?:'\\w+'(?: \\| )?)+)").matcher(property);
    if (!type.find()) {
      throw new IllegalStateException(MODULE + ": it is not known what " + variable.group() + " may be");
    }
    return Stream.of(type.group(1).replace("'", "").split(" \\| "))
        .map(word -> path.replace(variable.group(), word));
  }
}
