package io.pika.node.search.query;

import io.pika.node.search.schema.Field;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A pattern for one word or tag. */
public sealed interface Term {
  boolean matches(String word, SearchBudget budget);

  /** Null if it matches no other forms of a word in that field. */
  default @Nullable String stemIn(Field field) {
    return this instanceof Word word && !field.has(Field.Option.NOSTEM) ? word.stem() : null;
  }

  /** In a stemmed field, it also matches the words with this stem, unless that is null. */
  record Word(String text, @Nullable String stem) implements Term {
    @Override
    public boolean matches(String word, SearchBudget budget) {
      return text.equals(word);
    }
  }

  /** Words that start with the text. */
  record Prefix(String text) implements Term {
    @Override
    public boolean matches(String word, SearchBudget budget) {
      return word.startsWith(text);
    }
  }

  /** Suffixes, infixes and {@code w'...'}. */
  record Wildcard(WordPattern pattern) implements Term {
    @Override
    public boolean matches(String word, SearchBudget budget) {
      return pattern.matches(word, budget);
    }
  }

  /**
   * Words within a Levenshtein distance, in code points. As in Redis, a word also matches if it does so without its last letter, and is the
   * start of another match. So {@code %at%} finds "ta".
   */
  record Fuzzy(String text, int distance) implements Term {
    @Override
    public boolean matches(String word, SearchBudget budget) {
      if (Math
          .abs(word.codePointCount(0, word.length()) - text.codePointCount(0, text.length())) > distance) {
        return false;
      }
      int[] letters = text.codePoints().toArray();
      int[] row = IntStream.rangeClosed(0, letters.length).toArray();
      int withoutLast = letters.length;
      for (int found : word.codePoints().toArray()) {
        withoutLast = row[letters.length];
        budget.spend(row.length);
        int diagonal = row[0]++;
        for (int j = 1; j < row.length; j++) {
          int replaced = diagonal + (found == letters[j - 1] ? 0 : 1);
          diagonal = row[j];
          row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
        }
      }
      return row[letters.length] <= distance
          || (withoutLast <= distance && IntStream.of(row).anyMatch(edits -> edits <= distance));
    }
  }
}
