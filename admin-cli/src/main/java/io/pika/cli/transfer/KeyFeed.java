package io.pika.cli.transfer;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.transfer.Step.Role;
import io.pika.proxy.rdb.RdbType.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes keys to the table: small ones many to a batch, large ones piece by piece under a name of our own in the same
 * slot, which becomes the key's name at the end. So nobody sees half a key, and a key that was begun can be begun again.
 * For one thread.
 */
public final class KeyFeed implements KeyTaker {
  /** A value that is longer goes in pieces. */
  public static final int WHOLE_BYTES = 128 << 10;
  private static final int BATCH_BYTES = 128 << 10;
  private static final int BATCH_STEPS = 1024;
  /** Of a step, beside its words. */
  private static final int STEP_BYTES = 64;
  private static final Duration REPLY = Duration.ofSeconds(30);
  private static final String OWN_NAMES = "pika:import:";

  private final Lanes lanes;
  private final RedisAddress table;
  private final Tally tally;
  private final Existing existing;
  private final DeferredExpiry expiry;
  private List<Step> open = new ArrayList<>();
  private long openBytes;
  private final Staging staging;

  /** How the temporary name of a large key is kept in the key's slot. */
  public enum Staging {
    HASH_TAG,
    /** For range tables: the name sorts directly after the key. */
    SUFFIX;

    public byte[] temporaryName(byte[] key) {
      return switch (this) {
        case HASH_TAG -> SlotTags.beside(key, OWN_NAMES, Fingerprint.of(key));
        case SUFFIX -> ByteBuffer.allocate(key.length + 1 + OWN_NAMES.length()).put(key).put((byte) 0)
            .put(ascii(OWN_NAMES)).array();
      };
    }

    public static boolean isTemporary(byte[] key) {
      String name = new String(key, StandardCharsets.ISO_8859_1);
      return name.startsWith(OWN_NAMES + "{") || name.endsWith("\0" + OWN_NAMES);
    }
  }

  public KeyFeed(Lanes lanes, RedisAddress table, Tally tally, Existing existing, DeferredExpiry expiry,
      Staging staging) {
    this.staging = staging;
    this.expiry = expiry;
    this.lanes = lanes;
    this.table = table;
    this.tally = tally;
    this.existing = existing;
  }

  @Override
  public ValueTaker key(byte[] name, Kind kind, long expireAtMs) {
    return new ValueWriter(this, name, kind, expireAtMs);
  }

  @Override
  public void library(byte[] code) throws IOException {
    try (RedisConnection connection = RedisConnection.open(table, REPLY)) {
      loadLibrary(connection, code, tally);
    }
  }

  public static void loadLibrary(RedisConnection connection, byte[] code, Tally tally) throws IOException {
    RedisReply reply = connection.call(ascii("FUNCTION"), ascii("LOAD"), ascii("REPLACE"), code);
    if (reply.isError()) {
      tally.refused("FUNCTION LOAD", reply.text());
    } else {
      tally.note("function library " + reply.text() + " was loaded");
    }
  }

  /** Always deferred: a hash must not shrink or vanish while it is written and compared. */
  long fieldDeadline(long expireAtMs) {
    return expiry.deferField(expireAtMs);
  }

  void string(byte[] name, byte[] value, long expireAtMs) throws IOException {
    List<byte[]> words = new ArrayList<>(List.of(ascii("SET"), name, value));
    if (expireAtMs != 0) {
      words.add(ascii("PXAT"));
      words.add(ascii(Long.toString(Math.max(1, expireAtMs))));
    }
    if (existing == Existing.SKIP) {
      words.add(ascii("NX"));
    }
    whole(new TargetKey(name, name, Kind.STRING, expireAtMs), words, name.length + value.length);
  }

  /** @param payload as DUMP gives it */
  void dumped(byte[] name, Kind kind, byte[] payload, long expireAtMs) throws IOException {
    List<byte[]> words = new ArrayList<>(List.of(ascii("RESTORE"), name,
        ascii(Long.toString(Math.max(0, expireAtMs))), payload, ascii("ABSTTL")));
    if (existing == Existing.REPLACE) {
      words.add(ascii("REPLACE"));
    }
    whole(new TargetKey(name, name, kind, expireAtMs), words, name.length + payload.length);
  }

  /** A key whose value comes piece by piece. */
  Pieces pieces(byte[] name, Kind kind, long expireAtMs) throws IOException {
    flush(null);
    byte[] own = staging.temporaryName(name);
    return new Pieces(new TargetKey(name, own, kind, expireAtMs), lanes.nextLane());
  }

  @Override
  public void reached(Place place) throws IOException {
    if (openBytes >= BATCH_BYTES || open.size() >= BATCH_STEPS) {
      flush(place);
    }
  }

  @Override
  public void end(Place place) throws IOException {
    flush(place);
    lanes.drain();
  }

  private void whole(TargetKey key, List<byte[]> words, long bytes) {
    open.add(Step.of(key, Role.WHOLE, words.toArray(byte[][]::new)));
    openBytes += bytes + STEP_BYTES;
  }

  private void flush(@Nullable Place after) throws IOException {
    if (open.isEmpty() && after == null) {
      return;
    }
    lanes.put(lanes.nextLane(), new Batch(open, after));
    open = new ArrayList<>();
    openBytes = 0;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** A key that is written piece by piece; each piece is on its own, so that one can tell what of it is there. */
  final class Pieces {
    private final TargetKey key;
    private final int lane;
    private long items;

    private Pieces(TargetKey key, int lane) throws IOException {
      this.key = key;
      this.lane = lane;
      step(Role.PIECE, List.<byte[][]>of(new byte[][]{ascii("UNLINK"), key.writtenTo()}));
    }

    /** What commands call the key for now. */
    byte[] name() {
      return key.writtenTo();
    }

    /** Commands that may be done twice. */
    void piece(List<byte[][]> commands) throws IOException {
      step(Role.PIECE, commands);
    }

    /** Items for the list's end. */
    void items(byte[][] push) throws IOException {
      lanes.put(lane,
          new Batch(List.of(new Step(key, Role.LIST_PIECE, List.<byte[][]>of(push), items)), null));
      items += push.length - 2;
    }

    /** The value is complete. */
    void end() throws IOException {
      if (key.expireAtMs() != 0) {
        step(Role.PIECE, List.<byte[][]>of(new byte[][]{ascii("PEXPIREAT"), key.writtenTo(),
            ascii(Long.toString(Math.max(1, key.expireAtMs())))}));
      }
      String rename = existing == Existing.SKIP ? "RENAMENX" : "RENAME";
      step(Role.LAST, List.<byte[][]>of(new byte[][]{ascii(rename), key.writtenTo(), key.name()}));
    }

    private void step(Role role, List<byte[][]> commands) throws IOException {
      lanes.put(lane, new Batch(List.of(new Step(key, role, commands, 0)), null));
    }
  }
}
