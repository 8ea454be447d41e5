package io.pika.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The manager's routes, from its OpenAPI document. One that can be tried without effect is two: {@code POST /api/v1/moves?dry-run}. */
final class Routes {
  private static final Pattern LINE = Pattern
      .compile("^ {2}(/\\S*):|^ {4}(get|post|put|delete):|(- \\{name: dry-run,|parameters/dryRun)",
          Pattern.MULTILINE);
  private static final String DRY_RUN = "?dry-run";

  /** In the order of the document. */
  private final List<String> names = new ArrayList<>();

  Routes() throws IOException {
    try (InputStream document = Routes.class.getResourceAsStream("/openapi.yaml")) {
      if (document == null) {
        throw new IOException("the manager's openapi.yaml is not there");
      }
      Matcher line = LINE.matcher(new String(document.readAllBytes(), StandardCharsets.UTF_8));
      String path = "";
      while (line.find()) {
        if (line.group(1) != null) {
          path = line.group(1);
        } else if (line.group(2) != null) {
          names.add(line.group(2).toUpperCase(Locale.ROOT) + " " + path);
        } else if (path.startsWith("/api/")) {
          names.add(names.getLast() + DRY_RUN);
        }
      }
    }
  }

  List<String> names() {
    return names.stream().filter(name -> name.contains(" /api/v1/")).toList();
  }

  /** The route that a request goes to: the one with the fewest variables that fits. */
  String name(String request) {
    String path = request.replaceAll("\\?.*", "") + (request.contains("dry-run=true") ? DRY_RUN : "");
    return names.stream()
        .filter(name -> path.matches(name.replace("?", "\\?").replaceAll("\\{\\w+}", "[^/]+")))
        .min(Comparator.comparingLong(name -> name.chars().filter(letter -> letter == '{').count()))
        .orElseThrow(() -> new IllegalStateException("the manager documents no route for " + request));
  }
}
