package io.pika.tests.launcher;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.load.Requests;
import io.pika.tests.bench.load.Template;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;

/**
 * Numbered strings whose incompressible values follow from the number and a version, so that a test of any size needs no model.
 *
 * @param valueBytes a multiple of 8
 */
record VersionedKeys(int valueBytes) {
  /** The version of a key that does not exist. */
  static final int DELETED = 0;
  static final int BATCH = 128;
  /** Unanswered writes of a load: enough to keep a server busy. */
  static final int WINDOW = 32 * BATCH;
  static final Template GET = Template.of("GET k:{key}", 0);
  private static final int DIGITS = 8;
  private static final int KEY_BYTES = "k:".length() + DIGITS;
  private static final int READS_AT_A_TIME = 1000;

  long bytesPerKey() {
    return (long) KEY_BYTES + valueBytes;
  }

  /** Gives each key that the supplier names this version. A batch is valid until the next one is made. */
  Requests writes(IntSupplier numbers, int version) {
    boolean deletes = version == DELETED;
    byte[] beforeKey = ((deletes ? "*2\r\n$3\r\nDEL" : "*3\r\n$3\r\nSET") + "\r\n$" + KEY_BYTES + "\r\n")
        .getBytes(US_ASCII);
    byte[] beforeValue = ("\r\n$" + valueBytes + "\r\n").getBytes(US_ASCII);
    byte[] end = "\r\n".getBytes(US_ASCII);
    ByteBuffer batch = ByteBuffer
        .allocateDirect(
            BATCH * (beforeKey.length + KEY_BYTES + beforeValue.length + valueBytes + end.length));
    return new Requests() {
      @Override
      public int batch() {
        return BATCH;
      }

      @Override
      public ByteBuffer next(int connection) {
        batch.clear();
        for (int i = 0; i < BATCH; i++) {
          int number = numbers.getAsInt();
          batch.put(beforeKey).put(key(number));
          if (!deletes) {
            putValue(batch.put(beforeValue), number, version);
          }
          batch.put(end);
        }
        return batch.flip();
      }
    };
  }

  /** Reads the keys with these numbers, and describes each reply that is not the key's current version. */
  List<String> wrongReplies(RespConnection client, int[] numbers, IntUnaryOperator versions)
      throws IOException {
    List<String> wrong = new ArrayList<>();
    for (int from = 0; from < numbers.length; from += READS_AT_A_TIME) {
      int to = Math.min(numbers.length, from + READS_AT_A_TIME);
      for (int at = from; at < to; at++) {
        client.send("GET".getBytes(US_ASCII), key(numbers[at]));
      }
      client.flush();
      for (int at = from; at < to; at++) {
        RespValue reply = client.read();
        int version = versions.applyAsInt(numbers[at]);
        if (!reply.equals(expected(numbers[at], version))) {
          wrong.add("key " + numbers[at] + " of version " + version + " is "
              + (reply instanceof RespValue.Bulk bulk ? bulk.length() + " other bytes" : reply));
        }
      }
    }
    return wrong;
  }

  private RespValue expected(int number, int version) {
    if (version == DELETED) {
      return new RespValue.Null();
    }
    ByteBuffer value = ByteBuffer.allocate(valueBytes);
    putValue(value, number, version);
    return new RespValue.Bulk(value.array());
  }

  private static byte[] key(int number) {
    byte[] key = new byte[KEY_BYTES];
    key[0] = 'k';
    key[1] = ':';
    int rest = number;
    for (int at = KEY_BYTES - 1; at >= KEY_BYTES - DIGITS; at--) {
      key[at] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    return key;
  }

  private void putValue(ByteBuffer out, int number, int version) {
    SplittableRandom random = new SplittableRandom(((long) version << Integer.SIZE) | number);
    for (int at = 0; at < valueBytes; at += Long.BYTES) {
      out.putLong(random.nextLong());
    }
  }
}
