package io.pika.node.search.query;

import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Syntax;
import io.pika.proxy.protocol.RefusalException;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A position in a query or an expression. It bounds the length and the nesting for both parsers. */
public final class TextCursor {
  private static final int MAX_LENGTH = 64 << 10;
  private static final int MAX_NESTING = 128;

  private final String text;
  private int at;
  private int nesting;

  public TextCursor(String text) {
    Syntax.checkLimit(text.length(), MAX_LENGTH, "characters in a query");
    this.text = text;
  }

  public <T> T nested(Supplier<T> parser) {
    Syntax.checkLimit(++nesting, MAX_NESTING, "levels of nesting");
    T parsed = parser.get();
    nesting--;
    return parsed;
  }

  /** The character so many places ahead, or -1. */
  public int ahead(int offset) {
    return at + offset < text.length() ? text.charAt(at + offset) : -1;
  }

  /** Skips white space. */
  public int peek() {
    while (ahead(0) >= 0 && ahead(0) <= ' ') {
      at++;
    }
    return ahead(0);
  }

  public void skip() {
    at++;
  }

  public boolean sees(String token) {
    return peek() >= 0 && text.regionMatches(true, at, token, 0, token.length());
  }

  public boolean take(String token) {
    boolean found = sees(token);
    at += found ? token.length() : 0;
    return found;
  }

  /** Takes the token only if the next character after it is accepted. */
  public boolean takeBefore(String token, IntPredicate next) {
    int before = at;
    boolean found = take(token) && next.test(peek());
    at = found ? at : before;
    return found;
  }

  /** Runs a test that may read on, and returns to this position. */
  boolean lookAhead(BooleanSupplier test) {
    int before = at;
    boolean passed = test.getAsBoolean();
    at = before;
    return passed;
  }

  public void expect(String token) {
    if (!take(token)) {
      throw expected("`" + token + "`");
    }
  }

  public void expectEnd() {
    if (peek() >= 0) {
      throw expected("the end");
    }
  }

  /** A backslash before an ASCII letter or digit is no escape. */
  boolean seesEscape() {
    return ahead(0) == '\\' && !(ahead(1) < 128 && Character.isLetterOrDigit(ahead(1)));
  }

  /** Accepted and escaped characters, with their backslashes. */
  public String raw(IntPredicate accepted) {
    int from = at;
    while (seesEscape() ? ahead(1) >= 0 : ahead(0) >= 0 && accepted.test(ahead(0))) {
      at += seesEscape() ? 2 : 1;
    }
    return text.substring(from, at);
  }

  /** The length of the pattern's match at the cursor; 0 if there is none. */
  int lengthOf(Pattern pattern) {
    Matcher matcher = pattern.matcher(text).region(at, text.length());
    return matcher.lookingAt() ? matcher.end() - at : 0;
  }

  String takeCharacters(int count) {
    at += count;
    return text.substring(at - count, at);
  }

  public String word() {
    String word = raw(Analyzer::isWordPart);
    if (word.isEmpty()) {
      throw expected("a word");
    }
    return unescape(word);
  }

  /** Whether a quotation starts here. An apostrophe without a partner does not start one. */
  public boolean seesQuote() {
    return peek() == '"' || (peek() == '\'' && text.indexOf('\'', at + 1) > 0);
  }

  /** The text between the quotes, with its backslashes. */
  public String quoted() {
    char quote = text.charAt(at++);
    String inside = raw(letter -> letter != quote);
    expect(String.valueOf(quote));
    return inside;
  }

  public static String unescape(String raw) {
    return raw.indexOf('\\') < 0 ? raw : raw.replaceAll("\\\\(\\P{Alnum})", "$1");
  }

  public RefusalException expected(String what) {
    return new RefusalException("ERR Syntax error at offset " + at + ": expected " + what);
  }
}
