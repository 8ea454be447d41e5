package io.pika.cli.transfer;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import io.pika.proxy.rdb.RdbType.Kind;
import io.pika.proxy.routing.SlotHash;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;

/**
 * Keys of our own in the table, one in each slot, that say up to which offset of a log the slot's commands are done. They
 * are written in the same transaction as the commands, and go away when an import is complete.
 *
 * <pre>pika:import:{tag}:mark[.shard-N] = run SPACE offset</pre>
 */
public final class Marks {
  private static final String PREFIX = "pika:import:";
  private static final String SUFFIX = ":mark";
  private static final Duration REPLY = Duration.ofSeconds(30);
  private static final int SLOTS_MAX = 16384;
  private static final long NONE = -1;

  private final RedisAddress table;
  private final String run;
  private final byte[][] names;
  private final long[] done;
  private final boolean atomic;

  private Marks(RedisAddress table, String run, RedisConnection connection, String shardSuffix)
      throws IOException {
    int slots = slots(connection);
    this.atomic = slots > 1 && isAtomic(connection);
    this.table = table;
    this.run = run;
    this.names = names(slots, shardSuffix);
    this.done = new long[slots];
    Arrays.fill(done, NONE);
  }

  /** What earlier starts of this import have done. */
  public static Marks load(RedisAddress table, String run, String shardSuffix) throws IOException {
    try (RedisConnection connection = RedisConnection.open(table, REPLY)) {
      Marks marks = new Marks(table, run, connection, shardSuffix);
      for (byte[] name : marks.names) {
        connection.send(ascii("GET"), name);
      }
      connection.flush();
      for (int slot = 0; slot < marks.names.length; slot++) {
        marks.done[slot] = offset(checked(connection.read()), run);
      }
      return marks;
    }
  }

  int slots() {
    return names.length;
  }

  /** Whether a mark can share a transaction with keys of other slots. */
  boolean isAtomic() { return atomic; }

  /** Only a table with cross-slot transactions lets a client watch two slots. These tags never share one of several slots. */
  static boolean isAtomic(RedisConnection connection) throws IOException {
    return !connection.call("WATCH", PREFIX + "{a}", PREFIX + "{b}").isError();
  }

  /** Up to which offset a slot was done when this import was started; what comes later is not in here. */
  long done(int slot) {
    return done[slot];
  }

  /** All marks are gone from the table. */
  void forget() {
    Arrays.fill(done, NONE);
  }

  /** The mark, to be set together with what is done up to an offset. */
  TargetKey key(int slot, long after) {
    return new TargetKey(names[slot], ascii(run + " " + after), Kind.STRING, 0);
  }

  /** The import is complete. */
  public void delete() throws IOException {
    try (RedisConnection connection = RedisConnection.open(table, REPLY)) {
      for (byte[] name : names) {
        connection.send(ascii("UNLINK"), name);
      }
      connection.flush();
      for (int i = 0; i < names.length; i++) {
        checked(connection.read());
      }
    }
  }

  /** Whether what a mark says reaches so far. */
  static boolean isDone(RedisReply mark, Step step) throws RedisTrouble {
    return offset(checked(mark), run(step)) >= step.before();
  }

  /** A mark that cannot be read must not pass for an absent one, or its commands would run twice. A user without access wrote none. */
  private static RedisReply checked(RedisReply reply) throws RedisTrouble {
    if (reply.isError() && !reply.text().startsWith("NOPERM")) {
      throw new RedisTrouble(reply.text());
    }
    return reply;
  }

  /** A mark that says that all is done up to a step, and not that one. */
  static byte[] before(Step step) {
    return ascii(run(step) + " " + (step.before() - 1));
  }

  private static String run(Step step) {
    String value = new String(step.key().writtenTo(), StandardCharsets.US_ASCII);
    return value.substring(0, value.indexOf(' '));
  }

  private static long offset(RedisReply mark, String run) {
    String text = mark instanceof RedisReply.Bulk ? mark.text() : "";
    return text.startsWith(run + " ") ? Long.parseLong(text.substring(run.length() + 1)) : NONE;
  }

  /** A server that has no slots has one. */
  static int slots(RedisConnection connection) throws IOException {
    byte[] last = SlotTags.inSlot(SLOTS_MAX - 1, SLOTS_MAX);
    RedisReply reply = connection.call(ascii("SLOTSHASHKEY"), last);
    return reply instanceof RedisReply.Items(var slots) ? (int) slots.getFirst().number() + 1 : 1;
  }

  private static byte[][] names(int slots, String shardSuffix) {
    byte[][] names = new byte[slots][];
    int found = 0;
    for (int i = 0; found < slots; i++) {
      byte[] tag = ascii(Integer.toString(i, Character.MAX_RADIX));
      int slot = SlotHash.slot(tag, slots);
      if (names[slot] == null) {
        names[slot] = ascii(
            PREFIX + "{" + new String(tag, StandardCharsets.US_ASCII) + "}" + SUFFIX + shardSuffix);
        found++;
      }
    }
    return names;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
