package io.pika.cli.show;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** How values are written for people. */
public final class Cells {
  private static final List<String> BYTE_UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB");
  private static final Pattern PLURAL_ENDING = Pattern.compile("(ies|s)\\b");

  private Cells() {}

  /** Scalars as they are, yes and no for truth, lists with commas, nothing for null. */
  public static String text(JsonNode value) {
    if (value.isMissingNode() || value.isNull()) {
      return "";
    }
    if (value.isBoolean()) {
      return value.asBoolean() ? "yes" : "no";
    }
    if (value.isArray()) {
      List<String> parts = new ArrayList<>();
      value.forEach(part -> parts.add(text(part)));
      return String.join(",", parts);
    }
    return value.isContainer() ? value.toString() : value.asString();
  }

  /**
   * A number and what it counts: {@code 1,000 keys}, {@code 1 function library}.
   *
   * @param plural a noun phrase whose first word that ends in s is the counted noun, with a regular plural
   */
  public static String count(long count, String plural) {
    if (count != 1) {
      return String.format(Locale.ROOT, "%,d %s", count, plural);
    }
    return "1 "
        + PLURAL_ENDING.matcher(plural).replaceFirst(ending -> ending.group().equals("ies") ? "y" : "")
            .replace(" that are ", " that is ");
  }

  public static String bytes(long bytes) {
    double value = bytes;
    int unit = 0;
    while (value >= 1024 && unit < BYTE_UNITS.size() - 1) {
      value /= 1024;
      unit++;
    }
    String digits = unit == 0 || value >= 100 ? "%.0f %s" : "%.1f %s";
    return String.format(Locale.ROOT, digits, value, BYTE_UNITS.get(unit));
  }

  /** The two largest units: {@code 2d 3h}, {@code 5m 1s}, {@code 12s}. */
  public static String duration(Duration duration) {
    long seconds = Math.max(0, duration.toSeconds());
    if (seconds >= 86_400) {
      return seconds / 86_400 + "d " + seconds % 86_400 / 3600 + "h";
    }
    if (seconds >= 3600) {
      return seconds / 3600 + "h " + seconds % 3600 / 60 + "m";
    }
    return seconds >= 60 ? seconds / 60 + "m " + seconds % 60 + "s" : seconds + "s";
  }
}
