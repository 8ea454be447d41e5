package io.pika.node.search.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.tartarus.snowball.SnowballStemmer;

/** Splits text into lowercase words, and stems them with Snowball. */
public record Analyzer(Language language, Set<String> stopWords) {
  public static final Analyzer DEFAULT = new Analyzer(Language.ENGLISH,
      Set.of(
          ("a an and are as at be but by for if in into is it no not of on or such that the their then there these "
              + "they this to was will with").split(" ")));
  private static final int MIN_STEMMED_LENGTH = 4;
  private static final int MAX_STEMMED_LENGTH = 64;
  private static final int MAX_WORDS = 200_000;

  /** The languages with a stemmer. */
  public enum Language {
    ARABIC, ARMENIAN, BASQUE, CATALAN, DANISH, DUTCH, ENGLISH, FINNISH, FRENCH, GERMAN, GREEK, HINDI,
    HUNGARIAN, INDONESIAN,
    IRISH, ITALIAN, LITHUANIAN, NEPALI, NORWEGIAN, PORTUGUESE, ROMANIAN, RUSSIAN, SERBIAN, SPANISH, SWEDISH,
    TAMIL, TURKISH, YIDDISH
  }

  public Analyzer in(String name) {
    return new Analyzer(Syntax.choice(Language.class, "language", name), stopWords);
  }

  public static boolean isWordPart(int letter) {
    return letter > 127 || letter == '_' || Character.isLetterOrDigit(letter);
  }

  public static String fold(String text) {
    return text.toLowerCase(Locale.ROOT);
  }

  /** Unicode's full case folding, which also equates ß with ss and both forms of sigma. Redis applies it to sortable values. */
  public static String foldFully(String text) {
    if (text.chars().allMatch(letter -> letter < 128)) {
      return fold(text);
    }
    StringBuilder folded = new StringBuilder(text.length());
    // One at a time, because the lower case of a sigma depends on its neighbors. The dotless i must not become an i.
    text.codePoints().mapToObj(Character::toString).forEach(
        letter -> folded.append(letter.equals("ı") ? letter : fold(fold(letter).toUpperCase(Locale.ROOT))));
    return folded.toString();
  }

  /** Without stop words. */
  public List<String> words(String text) {
    List<String> words = split(text);
    words.removeIf(stopWords::contains);
    return words;
  }

  /** With stop words. */
  public static List<String> split(String text) {
    List<String> words = new ArrayList<>();
    scan(text, (word, _, _) -> {
      words.add(word);
      checkWords(words.size());
    });
    return words;
  }

  /** Receives a word in lower case, and its place in the text. */
  public interface WordVisitor {
    void visit(String word, int from, int to);
  }

  /** A backslash makes the next character part of the word. */
  public static void scan(String text, WordVisitor visitor) {
    StringBuilder word = new StringBuilder();
    int from = 0;
    for (int at = 0; at <= text.length(); at++) {
      from = word.isEmpty() ? at : from;
      char letter = at < text.length() ? text.charAt(at) : ' ';
      if (letter == '\\' && at + 1 < text.length()) {
        word.append(text.charAt(++at));
      } else if (isWordPart(letter)) {
        word.append(letter);
      } else if (!word.isEmpty()) {
        visitor.visit(fold(word.toString()), from, at);
        word.setLength(0);
      }
    }
  }

  public static void checkWords(int count) {
    Syntax.checkLimit(count, MAX_WORDS, "words or tags in a document");
  }

  /** For one thread. */
  public UnaryOperator<String> stemmer() {
    String name = language.name().charAt(0) + fold(language.name().substring(1));
    try {
      SnowballStemmer stemmer = Class.forName("org.tartarus.snowball.ext." + name + "Stemmer")
          .asSubclass(SnowballStemmer.class).getConstructor().newInstance();
      return word -> {
        if (word.length() < MIN_STEMMED_LENGTH || word.length() > MAX_STEMMED_LENGTH) {
          return word;
        }
        stemmer.setCurrent(word);
        stemmer.stem();
        return stemmer.getCurrent();
      };
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("no stemmer for " + name, e);
    }
  }
}
