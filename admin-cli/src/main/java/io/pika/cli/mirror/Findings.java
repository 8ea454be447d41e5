package io.pika.cli.mirror;

import static io.pika.cli.mirror.Words.ascii;
import static io.pika.cli.mirror.Words.command;

import io.pika.cli.feed.ChangeFeed;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import io.pika.cli.source.ScanExtras;
import io.pika.cli.transfer.Tally;
import io.pika.core.bytes.Bytes;
import io.pika.proxy.rdb.RdbType.Kind;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** What the workers learn about keys, beside whether they are equal. Thread-safe. */
final class Findings {
  private static final int MAX_REMEMBERED_KEYS = 100_000;
  private static final String PIKA_HLL_BYTES = Integer.toString(1 << 17);
  private static final byte[] HLL_MAGIC = ascii("HYLL");
  private static final int HLL_HEADER_BYTES = 16;

  private final MirrorPlan plan;
  private final Tally tally;
  private final List<ChangeFeed> feeds;
  private final Set<Bytes> reported = ConcurrentHashMap.newKeySet();
  private final Set<Bytes> unwatched = ConcurrentHashMap.newKeySet();
  private final Set<Bytes> staged = ConcurrentHashMap.newKeySet();
  private final AtomicLong repairs = new AtomicLong();
  private volatile @Nullable String doubt;

  Findings(MirrorPlan plan, List<ChangeFeed> feeds, Tally tally) {
    this.plan = plan;
    this.feeds = List.copyOf(feeds);
    this.tally = tally;
  }

  /** Notes what cannot be copied faithfully, and what can change unreported. */
  void inspect(byte[] key, Content content, Server source, Server target) throws IOException {
    if (content instanceof Content.Unsupported(String type) && isNew(key)) {
      if (plan.skipModules()) {
        tally.skipped().add("keys of type " + type, 1, Tally.shown(key));
      } else {
        tally.leftOut("keys of type " + type + " (--skip-modules accepts this)", 1, Tally.shown(key));
      }
    } else if (content instanceof Content.Small small && !target.dialect().isRedisLike()
        && isHyperLogLog(small) && isNew(key)) {
      tally.leftOut("HyperLogLogs (not convertible; copied as plain strings)", 1, Tally.shown(key));
    } else if (content instanceof Content.Large large
        && feeds.get(plan.source().servers().indexOf(source)).misses(large.kind())) {
      if (unwatched.size() < MAX_REMEMBERED_KEYS) {
        unwatched.add(Bytes.of(key));
      } else {
        doubt("too many keys can change without a notification");
      }
    }
  }

  /** Looks for the HyperLogLogs of Pika, which have one size. */
  void inspectLarge(byte[] key, Content.Large value, Server source, Links links) throws IOException {
    if (source.dialect() == Dialect.PIKA && value.kind() == Kind.STRING
        && links.to(source).call(command("STRLEN", key)).text().equals(PIKA_HLL_BYTES)
        && links.to(source).call(command("GET", key)) instanceof RedisReply.Bulk(byte[] bytes)
        && isNew(key)) {
      new ScanExtras(source.shard().info(), tally).checkPikaString(key, bytes);
    }
  }

  private static boolean isHyperLogLog(Content.Small value) {
    byte[] first = value.words().getFirst();
    return value.kind() == Kind.STRING && first.length > HLL_HEADER_BYTES
        && Arrays.equals(first, 0, HLL_MAGIC.length, HLL_MAGIC, 0, HLL_MAGIC.length);
  }

  /** Before version 4, Pika can keep a value of each type under one name. A table has room for one. */
  void secondType(byte[] key) throws IOException {
    if (isNew(key)) {
      tally.leftOut("values whose name Pika also uses for another type", 1, Tally.shown(key));
    }
  }

  /** A key is read many times, but reported once. Beyond the bound it may be counted twice. */
  private boolean isNew(byte[] key) {
    return reported.size() < MAX_REMEMBERED_KEYS
        ? reported.add(Bytes.of(key))
        : !reported.contains(Bytes.of(key));
  }

  void written(Kind kind) {
    tally.written(kind);
  }

  /** False for the error of a key whose type has just changed. */
  static boolean isRefusal(String error) {
    return !error.startsWith("WRONGTYPE");
  }

  /** Throws if the user has asked to stop at the first refusal. */
  void refused(byte[] key, String error) throws RedisTrouble {
    if (isRefusal(error)) {
      tally.stopIfAsked("cannot copy the key " + Tally.shown(key) + ": " + error);
    }
  }

  void countRepair() {
    repairs.incrementAndGet();
  }

  /** How often a comparison has found a difference. */
  long repairs() {
    return repairs.get();
  }

  /** The names under which large values are being built. */
  Set<Bytes> staged() {
    return staged;
  }

  /** Keys that can change without a report. */
  Set<Bytes> unwatched() {
    return unwatched;
  }

  /** Only a scan after the stop can show that the sides are equal. */
  void doubt(String reason) {
    doubt = reason;
  }

  Optional<String> doubt() {
    return Optional.ofNullable(doubt);
  }
}
