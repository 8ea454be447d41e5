package io.pika.tests.bench.search;

import java.util.ArrayList;
import java.util.List;

/** A query for the ten best documents and the exact number of matches. */
record TextQuery(String title, Kind kind, List<String> words) {
  static final int TOP = 10;
  static final String TEXT_FIELD = "body";
  static final String NUMBER_FIELD = "n";

  /** {@code SORTED} matches as {@code ALL_WORDS} does, and orders by the number instead of BM25. */
  enum Kind {
    ALL_WORDS, PHRASE, SORTED
  }

  record Result(long total, List<String> keys) {}

  String[] command(String index) {
    String text = String.join(" ", words);
    List<String> command = new ArrayList<>(
        List.of("FT.SEARCH", index, kind == Kind.PHRASE ? '"' + text + '"' : text, "NOCONTENT"));
    if (kind == Kind.SORTED) {
      command.addAll(List.of("SORTBY", NUMBER_FIELD));
    }
    return command.toArray(String[]::new);
  }
}
