package io.pika.node.search.query;

import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A field's text with the places of a query's words. The index has no offsets, so the text is analyzed again. */
final class MarkedText {
  /** Matches that are at most this many words apart share a fragment. */
  private static final int MAX_GAP_WORDS = 8;
  /** Turns a summary's length in words into characters. */
  private static final long WORD_CHARACTERS = 6;
  private static final int MARK_BYTES = 48;
  private static final Pattern SPACES = Pattern.compile("\\s+");

  private final String text;
  private final DocumentMatch match;
  private final List<Mark> marks = new ArrayList<>();
  /** The words so far, without stop words. */
  private int position;

  /** What surrounds each match. */
  record Tags(String open, String close) {
    static final Tags BOLD = new Tags("<b>", "</b>");
    static final Tags NONE = new Tags("", "");
  }

  /** The best fragments, each with about so many words of context and followed by the separator. */
  record Summary(int fragments, int words, String separator) {
    static final Summary DEFAULT = new Summary(3, 20, "... ");
  }

  /** @param word its number in the query */
  private record Mark(int from, int to, int position, int word) {}

  private record Fragment(List<Mark> marks, double score) {
    int from() {
      return marks.getFirst().from;
    }

    int to() {
      return marks.getLast().to;
    }

    int unmarkedWords() {
      return marks.getLast().position - marks.getFirst().position + 1 - marks.size();
    }
  }

  MarkedText(String text, Field field, List<Clause.Text> words, DocumentMatch match) {
    this.text = text;
    this.match = match;
    if (!field.has(Field.Option.NOINDEX)) {
      Analyzer analyzer = match.options().schema.analyzer();
      UnaryOperator<String> stemmer = analyzer.stemmer();
      Analyzer.scan(text, (word, from, to) -> {
        if (!analyzer.stopWords().contains(word)) {
          position++;
          find(words, field, word, stemmer.apply(word))
              .ifPresent(found -> marks.add(new Mark(from, to, position, found.number())));
          match.budget().checkRoom((long) MARK_BYTES * marks.size());
        }
      });
    }
  }

  private Optional<Clause.Text> find(List<Clause.Text> words, Field field, String word, String stem) {
    match.budget().spend(1L + words.size());
    return words.stream().filter(each -> each.term().matches(word, match.budget())
        || word.equals(each.term().stemIn(field)) || stem.equals(each.term().stemIn(field))).findFirst();
  }

  /** Empty if the text stays as it is. */
  Optional<String> render(@Nullable Tags tags, @Nullable Summary summary) {
    if (marks.isEmpty()) {
      return tags == null && summary != null ? beginning(summary) : Optional.empty();
    }
    Tags used = Objects.requireNonNullElse(tags, Tags.NONE);
    return Optional.of(summary == null ? tagged(0, text.length(), marks, used) : summarized(summary, used));
  }

  private String tagged(int from, int to, List<Mark> within, Tags tags) {
    match.budget().checkRoom(to - from + (long) within.size() * (tags.open.length() + tags.close.length()));
    StringBuilder out = new StringBuilder();
    int at = from;
    for (Mark mark : within) {
      out.append(text, at, mark.from).append(tags.open).append(text, mark.from, mark.to).append(tags.close);
      at = mark.to;
    }
    return out.append(text, at, to).toString();
  }

  private Optional<String> beginning(Summary summary) {
    long length = WORD_CHARACTERS * ((long) summary.words * summary.fragments + 1);
    if (length >= text.length()) {
      return Optional.empty();
    }
    String head = collapsed(
        text.substring(0, text.offsetByCodePoints(0, text.codePointCount(0, (int) length))));
    int end = head.length();
    while (end > 0 && Analyzer.isWordPart(head.charAt(end - 1))) {
      end--;
    }
    return Optional.of(end == 0 ? head : head.substring(0, end).stripTrailing());
  }

  private String summarized(Summary summary, Tags tags) {
    List<Fragment> best = fragments().stream().sorted(Comparator.comparingDouble(Fragment::score).reversed())
        .limit(summary.fragments).sorted(Comparator.comparingInt(Fragment::from)).toList();
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < best.size(); i++) {
      Fragment fragment = best.get(i);
      int from = fragment.from();
      int to = fragment.to();
      if (summary.words > fragment.unmarkedWords()) {
        long reach = WORD_CHARACTERS * ((summary.words - fragment.unmarkedWords()) / 2);
        from = wordStart((int) Math.max(from - reach, i == 0 ? 0 : best.get(i - 1).to()), from);
        to = wordEnd(to,
            (int) Math.min(to + reach, i + 1 == best.size() ? text.length() - 1 : best.get(i + 1).from()));
      }
      out.append(collapsed(tagged(from, to, fragment.marks, tags))).append(summary.separator);
      match.budget().checkRoom(out.length());
    }
    return out.toString();
  }

  /** A fragment scores for each different word, and more for a rare one. */
  private List<Fragment> fragments() {
    List<Fragment> all = new ArrayList<>();
    int first = 0;
    for (int next = 1; next <= marks.size(); next++) {
      if (next == marks.size() || marks.get(next).position - marks.get(next - 1).position > MAX_GAP_WORDS) {
        List<Mark> own = marks.subList(first, next);
        all.add(new Fragment(own, own.stream().map(Mark::word).distinct()
            .mapToDouble(word -> match.scoring().of(Scoring.Scorer.TFIDF, word, 1, 0)).sum()));
        first = next;
      }
    }
    return all;
  }

  /** Moves forward over the rest of a word and the separators after it, at most to the limit. */
  private int wordStart(int from, int limit) {
    int at = from;
    while (at < limit && Analyzer.isWordPart(text.charAt(at))) {
      at++;
    }
    while (at < limit && !Analyzer.isWordPart(text.charAt(at))) {
      at++;
    }
    return at;
  }

  /** The same backward from the last character. Returns an exclusive end. */
  private int wordEnd(int limit, int last) {
    int at = last;
    while (at > limit && Analyzer.isWordPart(text.charAt(at))) {
      at--;
    }
    while (at > limit && !Analyzer.isWordPart(text.charAt(at))) {
      at--;
    }
    return at + 1;
  }

  private static String collapsed(String text) {
    return SPACES.matcher(text).replaceAll(" ");
  }
}
