package io.pika.build;

import com.google.errorprone.ErrorProneJavacPlugin;
import com.google.errorprone.scanner.BuiltInCheckerSuppliers;
import com.sun.source.util.JavacTask;
import com.sun.source.util.Plugin;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reports Error Prone's default warnings as errors, in every file that the baseline does not list.
 *
 * <p>Error Prone has no per-file severities, and javac starts each plugin only once. This plugin therefore starts a second instance in the
 * same compilation, which reuses the attributed trees and skips the baseline's files.
 */
public final class ErrorProneWarnings implements Plugin {
  private static final String BASELINE = "/errorprone-baseline.txt";

  @Override
  public String getName() { return "ErrorProneWarnings"; }

  @Override
  public void init(JavacTask task, String... arguments) {
    List<String> options = new ArrayList<>();
    options.add("-XepDisableAllChecks");
    BuiltInCheckerSuppliers.ENABLED_WARNINGS
        .forEach(check -> options.add("-Xep:" + check.canonicalName() + ":ERROR"));
    options.add("-XepExcludedPaths:.*/(target/generated-.*|" + baselinePattern() + ")");
    new ErrorProneJavacPlugin().init(task, options.toArray(String[]::new));
  }

  private static String baselinePattern() {
    try (InputStream in = ErrorProneWarnings.class.getResourceAsStream(BASELINE)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
          .filter(line -> !line.startsWith("#")).map(Pattern::quote).collect(Collectors.joining("|"));
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot read " + BASELINE, failure);
    }
  }
}
