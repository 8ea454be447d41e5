package io.pika.node.search.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.proxy.protocol.Glob;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A pattern for one word or tag. */
public sealed interface Term {
  boolean matches(String word, SearchBudget budget);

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
  record Wildcard(Glob glob) implements Term {
    @Override
    public boolean matches(String word, SearchBudget budget) {
      return glob.matches(word.getBytes(UTF_8), budget::spend);
    }
  }

  /** Words within a Levenshtein distance. */
  record Fuzzy(String text, int distance) implements Term {
    @Override
    public boolean matches(String word, SearchBudget budget) {
      if (Math.abs(word.length() - text.length()) > distance) {
        return false;
      }
      int[] row = IntStream.rangeClosed(0, word.length()).toArray();
      for (int i = 0; i < text.length(); i++) {
        budget.spend(row.length);
        int diagonal = row[0]++;
        for (int j = 1; j < row.length; j++) {
          int replaced = diagonal + (text.charAt(i) == word.charAt(j - 1) ? 0 : 1);
          diagonal = row[j];
          row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
        }
      }
      return row[word.length()] <= distance;
    }
  }
}
