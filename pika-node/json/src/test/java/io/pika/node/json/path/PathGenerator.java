package io.pika.node.json.path;

import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes random documents and paths from a few names and values, so that paths often match. */
final class PathGenerator {
  private static final String NAMES = "a b c é";
  private static final String SCALARS = "0 1 -1 1.0 -0.0 1e308 -1e308 9223372036854775807 9223372036854775808 "
      + "-9223372036854775808 true false null \"\" \"a\" \"ab\" \"😀\"";
  private static final String INDEXES = "0 0 1 2 -1 -2 -9 2147483648 -99999999999999999999";
  private static final String PATTERN_PARTS = "a b . ^ $ | * + ? ( ) (a|b) (a*)* (?i) (?i:a) [a-z] [^a] [ ] - \\d \\pL "
      + "\\b \\Q \\E {2} {0,40} {999} { \\x{1c80} \\x{10ffff} [\\x{100}-\\x{2000}] é 😀";
  private static final String DAMAGE = "$@.*[]()?!,:'\"\\&|=<>~-09e \t\0é";

  private final Random random;

  PathGenerator(long seed) {
    this.random = new Random(seed);
  }

  String document(int depth) {
    return switch (depth == 0 ? 0 : random.nextInt(7)) {
      case 0 -> pick(SCALARS);
      case 1, 2, 3 -> "[" + several(0, 5, ",", () -> document(depth - 1)) + "]";
      default -> "{" + several(0, 5, ",", () -> "\"" + pick(NAMES) + "\":" + document(depth - 1)) + "}";
    };
  }

  /** Valid, except for some regular expressions. */
  String path() {
    return "$" + several(1, 3, "", () -> step(2));
  }

  /** A path with characters inserted or removed, or a part repeated up to the limit on its length and beyond. */
  String damagedPath() {
    StringBuilder path = new StringBuilder(path());
    for (int edits = random.nextInt(1, 4); edits > 0 && !path.isEmpty(); edits--) {
      int from = random.nextInt(path.length());
      int to = Math.min(path.length(), from + random.nextInt(1, 9));
      switch (random.nextInt(4)) {
        case 0 -> path.delete(from, to);
        case 1 -> path.insert(from, path.substring(from, to).repeat(1 << random.nextInt(12)));
        default -> path.insert(from, DAMAGE.charAt(random.nextInt(DAMAGE.length())));
      }
    }
    return path.toString();
  }

  String operand(int depth) {
    return random.nextInt(3) == 0 ? pick(SCALARS) : pick("@ @ @ $") + several(0, 2, "", () -> step(depth));
  }

  String pattern() {
    return several(1, 6, "", () -> pick(PATTERN_PARTS));
  }

  private String step(int depth) {
    return random.nextBoolean()
        ? pick(". . ..") + pick(NAMES + " * *")
        : (random.nextInt(4) == 0 ? "..[" : "[") + several(1, 2, ",", () -> selector(depth)) + "]";
  }

  private String selector(int depth) {
    return switch (random.nextInt(depth == 0 ? 4 : 7)) {
      case 0 -> "*";
      case 1 -> "'" + pick(NAMES) + "'";
      case 2 -> pick(INDEXES);
      case 3 -> several(2, 3, ":", () -> random.nextBoolean() ? "" : pick(INDEXES));
      default -> "?" + filter(depth - 1);
    };
  }

  private String filter(int depth) {
    return switch (random.nextInt(depth == 0 ? 6 : 8)) {
      case 0 -> operand(depth);
      case 1 -> operand(depth) + " =~ '" + pattern() + "'";
      case 6 -> "!(" + filter(depth - 1) + ")";
      case 7 -> several(2, 3, pick("&& ||"), () -> filter(depth - 1));
      default -> operand(depth) + " " + pick("== != < <= > >=") + " " + operand(depth);
    };
  }

  private String several(int min, int max, String separator, Supplier<String> part) {
    return Stream.generate(part).limit(random.nextInt(min, max + 1)).collect(Collectors.joining(separator));
  }

  private String pick(String words) {
    String[] all = words.split(" ", -1);
    return all[random.nextInt(all.length)];
  }
}
