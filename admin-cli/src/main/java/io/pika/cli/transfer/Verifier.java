package io.pika.cli.transfer;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.transfer.Samples.Sample;
import io.pika.proxy.rdb.RdbType.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Compares drawn keys with what the table has. */
public final class Verifier {
  private static final Duration REPLY = Duration.ofSeconds(60);
  private static final byte[] EXPIRES = "PEXPIRETIME".getBytes(StandardCharsets.US_ASCII);
  private static final long STAYS = -1;

  private Verifier() {}

  /** A key that differs, and how. */
  public record Difference(Sample sample, String how) {
    public Tally.Failure told() {
      return new Tally.Failure(Tally.shown(sample.key()), how);
    }
  }

  /** The keys that differ. */
  public static List<Difference> compare(RedisAddress table, List<Sample> samples) throws IOException {
    List<Difference> different = new ArrayList<>();
    try (RedisConnection connection = RedisConnection.open(table, REPLY)) {
      LiveKeys keys = new LiveKeys(connection);
      for (Sample sample : samples) {
        String difference = difference(connection, keys, sample);
        if (difference != null) {
          different.add(new Difference(sample, difference));
        }
      }
    }
    return different;
  }

  private static @Nullable String difference(RedisConnection connection, LiveKeys keys, Sample sample)
      throws IOException {
    RedisReply expires = connection.call(EXPIRES, sample.key());
    Kind kind = keys.kind(sample.key());
    long expireAtMs = sample.expireAtMs();
    if (expireAtMs > 0 && expireAtMs <= System.currentTimeMillis()) {
      boolean deferred = DeferredExpiry.real(expires.number()) != expires.number();
      return kind == null || deferred ? null : "it has expired in the source and is in the table";
    }
    if (kind != sample.kind()) {
      return "it is a " + name(sample.kind()) + " in the source and "
          + (kind == null ? "not in the table" : "a " + name(kind) + " in the table");
    }
    long expectedMs = expireAtMs == 0 ? STAYS : DeferredExpiry.real(expireAtMs);
    long actualMs = DeferredExpiry.real(expires.number());
    if (expireAtMs != Sample.UNKNOWN && actualMs != expectedMs) {
      return "it expires at " + expectedMs + " in the source and at " + actualMs + " in the table";
    }
    ValueDigest digest = new ValueDigest();
    keys.read(sample.key(), kind, digest);
    if (digest.elements() != sample.elements()) {
      return "the " + name(kind) + " has size " + sample.elements() + " in the source and "
          + digest.elements()
          + " in the table";
    }
    if (digest.sum() != sample.sum()) {
      return "the " + name(kind) + " has the same size but different contents";
    }
    return kind == Kind.HASH && sample.fieldExpirySum() != Sample.UNKNOWN
        ? fieldExpiryDifference(connection, sample)
        : null;
  }

  private static @Nullable String fieldExpiryDifference(RedisConnection connection, Sample sample)
      throws IOException {
    ValueDigest digest = new ValueDigest();
    Optional<RedisReply> error = FieldExpiry.copy(connection, sample.key(), digest);
    return digest.fieldExpirySum() == sample.fieldExpirySum()
        ? null
        : error.map(reply -> "cannot read the expiry times of its fields: " + reply.text())
            .orElse("the expiry times of its fields differ");
  }

  private static String name(Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }
}
