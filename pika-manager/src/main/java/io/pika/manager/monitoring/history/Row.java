package io.pika.manager.monitoring.history;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SortedMap;

/**
 * The figures of one step of time, of everybody; packed, because there are thousands of them in memory.
 *
 * <pre>
 * | at u64, in seconds | values of each u8 | (subject u64, value f32 ...) ... |
 * </pre>
 */
final class Row {
  private static final int VALUES = Series.COUNT;

  private final long atSeconds;
  private final long[] subjects;
  private final float[] values;

  private Row(long atSeconds, long[] subjects, float[] values) {
    this.atSeconds = atSeconds;
    this.subjects = subjects;
    this.values = values;
  }

  /** @param values by {@link Subject#code}, each at its series' place */
  static Row of(long atSeconds, SortedMap<Long, float[]> values) {
    long[] subjects = values.keySet().stream().mapToLong(Long::longValue).toArray();
    float[] all = new float[subjects.length * VALUES];
    for (int i = 0; i < subjects.length; i++) {
      System.arraycopy(values.get(subjects[i]), 0, all, i * VALUES, VALUES);
    }
    return new Row(atSeconds, subjects, all);
  }

  /** When the step began. */
  long atSeconds() {
    return atSeconds;
  }

  /** NaN: there is none. */
  float value(Subject subject, Series series) {
    int index = Arrays.binarySearch(subjects, subject.code());
    return index < 0 ? Float.NaN : values[index * VALUES + series.place()];
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(9 + subjects.length * (8 + 4 * VALUES)).putLong(atSeconds)
        .put((byte) VALUES);
    for (int i = 0; i < subjects.length; i++) {
      out.putLong(subjects[i]);
      for (int value = 0; value < VALUES; value++) {
        out.putFloat(values[i * VALUES + value]);
      }
    }
    return out.array();
  }

  /** Also of a version that knew fewer or more series. */
  static Row decode(ByteBuffer in) {
    long atSeconds = in.getLong();
    int written = Byte.toUnsignedInt(in.get());
    int count = in.remaining() / (8 + 4 * written);
    long[] subjects = new long[count];
    float[] values = new float[count * VALUES];
    Arrays.fill(values, Float.NaN);
    for (int i = 0; i < count; i++) {
      subjects[i] = in.getLong();
      for (int value = 0; value < written; value++) {
        float one = in.getFloat();
        if (value < VALUES) {
          values[i * VALUES + value] = one;
        }
      }
    }
    return new Row(atSeconds, subjects, values);
  }
}
