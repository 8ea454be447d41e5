package io.pika.node.search.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.schema.Field;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The names of an index's rows, see docs/internals/formats.md. Most are a prefix from here, followed by a document's key. */
public final class RowNames {
  /** Longer terms share postings, which is harmless because a posting only nominates a document. */
  private static final int MAX_TERM_BYTES = 96;
  private static final int FIELD_PREFIX_BYTES = 2;
  /** The first byte of the rows of a cell's vectors. */
  static final char MEMBER = 'q';

  private RowNames() {}

  static byte[] state() {
    return new byte[]{'a'};
  }

  static byte[] backfill() {
    return new byte[]{'b'};
  }

  public static byte[] documents() {
    return new byte[]{'d'};
  }

  static byte[] textState() {
    return new byte[]{'w'};
  }

  public static byte[] keyOfNumber(long number) {
    return ByteBuffer.allocate(1 + Long.BYTES).put((byte) 'k').putLong(number).array();
  }

  static byte[] ofField(char kind, Field field) {
    return new byte[]{(byte) kind, (byte) field.number()};
  }

  public static byte[] vectors(Field field) {
    return ofField('v', field);
  }

  static byte[] ofCell(char kind, Field field, int cell) {
    return ByteBuffer.allocate(FIELD_PREFIX_BYTES + Integer.BYTES).put(ofField(kind, field)).putInt(cell)
        .array();
  }

  public static byte[] member(Field field, int cell, Bytes key) {
    return join(members(field, cell), key.array());
  }

  public static byte[] members(Field field, int cell) {
    return ofCell(MEMBER, field, cell);
  }

  public static byte[] termsFrom(Field field, String prefix) {
    byte[] text = prefix.replace('\0', '\1').getBytes(UTF_8);
    return join(ofField('t', field), Arrays.copyOf(text, Math.min(text.length, MAX_TERM_BYTES)));
  }

  public static byte[] term(Field field, String term) {
    return join(termsFrom(field, term), new byte[1]);
  }

  /** Whether no other term has the same {@link #term}. */
  public static boolean hasOwnPostings(String term) {
    return term.getBytes(UTF_8).length < MAX_TERM_BYTES && term.chars().allMatch(letter -> letter > 1);
  }

  /** The prefix of the blocks of a {@link #term} or of {@link #termsFrom}. */
  public static byte[] blocks(byte[] terms) {
    byte[] prefix = terms.clone();
    prefix[0] = 'p';
    return prefix;
  }

  static byte[] block(byte[] term, long segment) {
    return ByteBuffer.allocate(term.length + Long.BYTES).put(blocks(term)).putLong(segment).array();
  }

  public static long segmentOf(byte[] block) {
    return ByteBuffer.wrap(block).getLong(block.length - Long.BYTES);
  }

  public static byte[] number(Field field, double number) {
    long bits = Double.doubleToLongBits(number + 0.0);
    return ByteBuffer.allocate(FIELD_PREFIX_BYTES + Long.BYTES).put(ofField('n', field))
        .putLong(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE).array();
  }

  /** The document that a row belongs to. */
  public static Bytes keyOf(byte[] name) {
    int from = switch (name[0]) {
      case 'd' -> 1;
      case 'v' -> FIELD_PREFIX_BYTES;
      case MEMBER -> FIELD_PREFIX_BYTES + Integer.BYTES;
      case 'n' -> FIELD_PREFIX_BYTES + Long.BYTES;
      default -> {
        int end = FIELD_PREFIX_BYTES;
        while (name[end] != 0) {
          end++;
        }
        yield end + 1;
      }
    };
    return Bytes.of(Arrays.copyOfRange(name, from, name.length));
  }

  public static byte[] join(byte[] prefix, byte[] rest) {
    return ByteBuffer.allocate(prefix.length + rest.length).put(prefix).put(rest).array();
  }

  /** The first name after all that start with the prefix. */
  public static byte[] end(byte[] prefix) {
    int length = prefix.length;
    while (prefix[length - 1] == -1) {
      length--;
    }
    byte[] end = Arrays.copyOf(prefix, length);
    end[length - 1]++;
    return end;
  }
}
