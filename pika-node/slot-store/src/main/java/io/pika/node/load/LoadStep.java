package io.pika.node.load;

import java.util.Arrays;

/**
 * The steps of {@code PKPART LOAD attempt step...}. A step is its code, followed by its arguments. Entries and element names are as the
 * source stores them. Needs feature level 4.
 *
 * <p>The reply is an array of the slot's key count, its checkpoint, and the keys that a {@link #PATCH} could not open.
 */
public enum LoadStep {
  /** Fences all lower attempts. Every other step needs the slot's claim. */
  CLAIM('a', 0),
  /** {@code state}: replaces the slot's checkpoint. */
  CHECKPOINT('k', 1),
  /** Deletes all keys and indexes, and the checkpoint. */
  CLEAR('c', 0),
  /** {@code key entry}: writes a key whose entry has its whole value. */
  PUT('p', 2),
  /** {@code key}. */
  DELETE('d', 1),
  /** {@code key}: replaces a key by an unfinished collection, and opens that. */
  BEGIN('b', 1),
  /** {@code key}: opens an unfinished collection. */
  CONTINUE('n', 1),
  /** {@code key entry}: opens a finished collection of this kind. If there is none, its steps are skipped. */
  PATCH('o', 2),
  /** {@code part name value}. */
  PUT_ROW('r', 3),
  /** {@code part name}. */
  DELETE_ROW('x', 2),
  /** {@code part from to}. An empty end stands for none. */
  DELETE_RANGE('g', 3),
  /** {@code entry}: gives the open collection its type, head and expiry time. */
  END('e', 1);

  /** Where a row belongs. */
  public enum Part {
    ELEMENTS('e'),
    /** The expiry times of the open hash's fields. */
    EXPIRIES('t'),
    /** The slot's index definitions. */
    CATALOG('i');

    private final byte code;

    Part(char code) {
      this.code = (byte) code;
    }

    public byte[] encode() {
      return new byte[]{code};
    }

    static Part decode(byte[] word) {
      return word[0] == ELEMENTS.code ? ELEMENTS : word[0] == EXPIRIES.code ? EXPIRIES : CATALOG;
    }
  }

  private static final LoadStep[] BY_CODE = new LoadStep[128];

  static {
    Arrays.stream(values()).forEach(step -> BY_CODE[step.code] = step);
  }

  private final byte code;
  final int arguments;

  LoadStep(char code, int arguments) {
    this.code = (byte) code;
    this.arguments = arguments;
  }

  public byte[] encode() {
    return new byte[]{code};
  }

  static LoadStep decode(byte[] word) {
    LoadStep step = word.length == 1 && word[0] > 0 ? BY_CODE[word[0]] : null;
    if (step == null) {
      throw new IllegalArgumentException("a load has an unknown step");
    }
    return step;
  }

  /** Whether its first argument is a key. */
  public boolean namesKey() {
    return this == PUT || this == DELETE || this == BEGIN || this == CONTINUE || this == PATCH;
  }
}
