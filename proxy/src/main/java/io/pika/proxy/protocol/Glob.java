package io.pika.proxy.protocol;

import java.nio.charset.StandardCharsets;
import java.util.function.IntConsumer;

/**
 * Redis' patterns for keys: {@code *}, {@code ?}, {@code [abc]}, {@code [^a]}, {@code [a-z]} and backslash,
 * with the same results as {@code stringmatchlen} also for broken patterns, and for bytes beyond 127 (which
 * are below the others in ranges, as C's char is signed). Takes no stack. Its time may be pattern times key, so it
 * gives up after some tens of milliseconds.
 */
public final class Glob {
  private static final long STEPS = 1 << 24;
  private static final long STEPS_OF_A_BYTE = 4;
  private static final int STEPS_PER_REPORT = 1 << 14;
  /** The fixed cost of trying a name. */
  private static final int STEPS_PER_NAME = 8;
  private static final RefusalException TOO_SLOW = new RefusalException(
      "ERR the pattern takes too long to match a name of this length");

  private final byte[] pattern;
  /** The pattern is one star: Redis asks for it first, so that it alone finds the empty key. */
  private final boolean everything;

  public Glob(byte[] pattern) {
    this.pattern = pattern;
    this.everything = pattern.length == 1 && pattern[0] == '*';
  }

  /** The pattern, read as UTF-8. */
  @Override
  public String toString() {
    return new String(pattern, StandardCharsets.UTF_8);
  }

  /** False also where that takes too long to find out: for who has nobody to tell. */
  public boolean surelyMatches(byte[] key) {
    try {
      return matches(key);
    } catch (RefusalException tooSlow) {
      return false;
    }
  }

  /** Treats a single slow match as a mismatch, but lets the refusal of an exhausted {@link #budget} through. */
  public boolean surelyMatches(byte[] key, IntConsumer budget) {
    try {
      return matches(key, budget);
    } catch (RefusalException tooSlow) {
      budget.accept(0);
      return false;
    }
  }

  /** @throws RefusalException it takes too long; never where pattern times key is below sixteen million */
  public boolean matches(byte[] key) {
    return matches(key, steps -> {});
  }

  /** A limit shared by several matches: it throws {@link RefusalException} once it has been told of more steps than given. */
  public static IntConsumer budget(long maxSteps) {
    long[] left = {maxSteps};
    return steps -> {
      left[0] -= steps;
      if (left[0] < 0) {
        throw TOO_SLOW;
      }
    };
  }

  /** @param work told of the steps taken, in batches; it may throw to end the match */
  public boolean matches(byte[] key, IntConsumer work) {
    if (everything) {
      return true;
    }
    int at = 0;
    int place = 0;
    // Where to go on when what follows the last star does not fit here: the star takes one byte more.
    int afterStar = -1;
    int starEnd = 0;
    long steps = STEPS + STEPS_OF_A_BYTE * key.length;
    long reported = steps + STEPS_PER_NAME;
    while (at < pattern.length && place < key.length) {
      if (pattern[at] == '*') {
        afterStar = skipStars(at);
        reported += afterStar - at;
        at = afterStar;
        if (at == pattern.length) {
          work.accept((int) (reported - steps));
          return true;
        }
        starEnd = place;
        continue;
      }
      int next = next(at);
      steps -= next - at;
      if (steps < 0) {
        throw TOO_SLOW;
      }
      if (reported - steps >= STEPS_PER_REPORT) {
        work.accept((int) (reported - steps));
        reported = steps;
      }
      if (fits(at, key[place])) {
        at = next;
        place++;
        if (at < pattern.length || place == key.length) {
          continue;
        }
      }
      if (afterStar < 0) {
        work.accept((int) (reported - steps));
        return false;
      }
      at = afterStar;
      place = ++starEnd;
    }
    int end = key.length == 0 ? at : skipStars(at);
    work.accept((int) (reported - steps) + end - at);
    return place == key.length && end == pattern.length;
  }

  private int skipStars(int from) {
    int at = from;
    while (at < pattern.length && pattern[at] == '*') {
      at++;
    }
    return at;
  }

  private boolean fits(int at, byte candidate) {
    return switch (pattern[at]) {
      case '?' -> true;
      case '[' -> fitsClass(at, candidate);
      case '\\' -> pattern[at + 1 < pattern.length ? at + 1 : at] == candidate;
      default -> pattern[at] == candidate;
    };
  }

  /** The place after the element at {@code at}. */
  private int next(int at) {
    return switch (pattern[at]) {
      case '[' -> Math.min(classEnd(at) + 1, pattern.length);
      case '\\' -> Math.min(at + 2, pattern.length);
      default -> at + 1;
    };
  }

  private boolean fitsClass(int open, byte candidate) {
    boolean not = isNegated(open);
    int end = classEnd(open);
    boolean found = false;
    int at = firstOfClass(open);
    while (at < end) {
      int size = memberSize(at);
      found |= switch (size) {
        case 1 -> pattern[at] == candidate;
        case 2 -> pattern[at + 1] == candidate;
        default -> isBetween(candidate, pattern[at], pattern[at + 2]);
      };
      at += size;
    }
    return found != not;
  }

  /** The place of the closing bracket; where there is none, the end of the pattern. */
  private int classEnd(int open) {
    int at = firstOfClass(open);
    while (at < pattern.length && pattern[at] != ']') {
      at += memberSize(at);
    }
    return Math.min(at, pattern.length);
  }

  /** Bytes of a member: {@code x}, {@code \x} or {@code x-y}. */
  private int memberSize(int at) {
    int left = pattern.length - at;
    if (left >= 2 && pattern[at] == '\\') {
      return 2;
    }
    return left >= 3 && pattern[at + 1] == '-' ? 3 : 1;
  }

  private boolean isNegated(int open) {
    return open + 1 < pattern.length && pattern[open + 1] == '^';
  }

  private int firstOfClass(int open) {
    return open + (isNegated(open) ? 2 : 1);
  }

  private static boolean isBetween(byte candidate, byte one, byte other) {
    return candidate >= Math.min(one, other) && candidate <= Math.max(one, other);
  }
}
