package io.pika.node.search.query;

import java.util.Arrays;

/** A pattern in which {@code ?} is one code point and {@code *} any number of them. A backslash makes the next character literal. */
public final class WordPattern {
  private static final int ONE = -1;
  private static final int ANY = -2;
  private static final int END = -3;

  /** Code points and wildcards, followed by {@link #END}. */
  private final int[] parts;
  private final String text;

  WordPattern(String pattern) {
    this.text = pattern;
    int[] letters = pattern.codePoints().toArray();
    int[] parsed = new int[letters.length + 1];
    int count = 0;
    int at = 0;
    while (at < letters.length) {
      int letter = letters[at++];
      parsed[count++] = switch (letter) {
        case '?' -> ONE;
        case '*' -> ANY;
        case '\\' -> at < letters.length ? letters[at++] : letter;
        default -> letter;
      };
    }
    parsed[count] = END;
    this.parts = Arrays.copyOf(parsed, count + 1);
  }

  String text() {
    return text;
  }

  /** The lower case of Σ depends on its place in the word, which a pattern does not show. */
  private static int withOneSigma(int letter) {
    return letter == 'ς' ? 'σ' : letter;
  }

  /** After a mismatch only the last star takes one more code point, so this needs no stack. */
  boolean matches(String word, SearchBudget budget) {
    int part = 0;
    int at = 0;
    int afterStar = -1;
    int starEnd = 0;
    while (at < word.length() || parts[part] == ANY) {
      budget.spend(1);
      if (parts[part] == ANY) {
        afterStar = ++part;
        starEnd = at;
      } else if (parts[part] == ONE || withOneSigma(parts[part]) == withOneSigma(word.codePointAt(at))) {
        part++;
        at += Character.charCount(word.codePointAt(at));
      } else if (afterStar >= 0) {
        starEnd += Character.charCount(word.codePointAt(starEnd));
        part = afterStar;
        at = starEnd;
      } else {
        return false;
      }
    }
    return parts[part] == END;
  }
}
