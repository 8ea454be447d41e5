package io.pika.node.json.path;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.pika.proxy.protocol.RefusalException;
import java.util.Objects;

/** Compiles the regular expressions of filters. RE2/J cannot be interrupted, so the work is bounded and paid for first. */
final class FilterPatterns {
  private static final int MAX_LENGTH = 512;
  /** Of a pattern with its counted repetitions written out. RE2/J recurses over that form. */
  private static final int MAX_EXPANDED_LENGTH = 2048;
  /** RE2/J refuses more, so a larger number in braces is invalid or the code of a character. */
  private static final int MAX_REPETITIONS = 1000;
  private static final int STEPS_PER_UNICODE_CLASS = 4096;
  /** RE2/J's case tables lack these Cyrillic letters, and its search for their other cases never ends. */
  private static final int FIRST_UNFOLDABLE = 0x1c80;
  private static final int LAST_UNFOLDABLE = 0x1c88;
  /** RE2/J folds no range beyond this. */
  private static final int LAST_FOLDED = 0x1044f;
  private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d*,)?(\\d{1,9}),?\\}");
  private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP]");
  private static final Pattern IGNORE_CASE = Pattern.compile("\\(\\?[msU]*i");
  private static final Pattern CHARACTER = Pattern.compile("(?s)\\\\x\\{0*([[:xdigit:]]{1,6})\\}|\\\\?(.)");

  private FilterPatterns() {}

  static Pattern compile(String expression, PathBudget budget) {
    if (expression.length() > MAX_LENGTH || expandedLength(expression) > MAX_EXPANDED_LENGTH) {
      throw new RefusalException("ERR the regular expression is too large");
    }
    budget.spend(MAX_EXPANDED_LENGTH);
    for (Matcher found = UNICODE_CLASS.matcher(expression); found.find();) {
      budget.spend(STEPS_PER_UNICODE_CLASS);
    }
    if (IGNORE_CASE.matcher(expression).find()) {
      budget.spend(foldedCharacters(expression));
    }
    try {
      return Pattern.compile(expression);
    } catch (PatternSyntaxException e) {
      throw new RefusalException("ERR invalid regular expression: " + e.getDescription());
    }
  }

  /** An upper bound: every hyphen after the first bracket is taken to form a range. Refuses the letters that cannot be folded. */
  private static long foldedCharacters(String expression) {
    long count = 0;
    int previous = 0;
    int beforePrevious = 0;
    boolean sawBracket = false;
    for (Matcher found = CHARACTER.matcher(expression); found.find();) {
      String digits = found.group(1);
      int last = digits == null
          ? Objects.requireNonNull(found.group(2)).codePointAt(0)
          : Integer.parseInt(digits, 16);
      int first = sawBracket && previous == '-' ? Math.min(beforePrevious, last) : last;
      if (first <= LAST_UNFOLDABLE && last >= FIRST_UNFOLDABLE) {
        throw new RefusalException("ERR the regular expression cannot ignore the case of U+1C80 to U+1C88");
      }
      count += Math.max(0, Math.min(last, LAST_FOLDED) - first) + 1;
      sawBracket |= last == '[';
      beforePrevious = previous;
      previous = last;
    }
    return count;
  }

  /** An upper bound: a repeated group or quotation is taken to contain everything before it. */
  private static double expandedLength(String expression) {
    double length = 0;
    int from = 0;
    for (Matcher found = REPETITION.matcher(expression); found.find(); from = found.end()) {
      length += found.start() - from;
      int number = Integer.parseInt(found.group(1));
      int count = number > MAX_REPETITIONS ? 1 : Math.max(1, number);
      boolean isGroup = expression.startsWith(")", found.start() - 1)
          || expression.startsWith("\\E", found.start() - 2);
      length = isGroup ? length * count : length + count;
    }
    return length + expression.length() - from;
  }
}
