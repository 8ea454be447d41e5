package io.pika.cli.mirror;

import io.pika.cli.redis.Connector;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.source.KeyListing;
import io.pika.cli.source.ScanExtras;
import io.pika.cli.source.ServerInfo;
import io.pika.cli.source.Shard;
import io.pika.cli.transfer.FieldExpiry;
import io.pika.cli.transfer.KeyFeed;
import java.io.IOException;

/** One server or table of a {@link Keyspace}, and what it was found to support. Thread-safe. */
final class Server {
  private static final String PROBE = "pika:import:probe";

  private final Shard shard;
  private final Connector connector;
  private final KeyListing listing;
  private final Dialect dialect;
  private final boolean hasExpiryInstants;
  private final boolean hasFieldExpiry;
  private final boolean isRangeTable;
  private String process;

  Server(Shard shard, Connector connector) throws IOException {
    this.shard = shard;
    this.connector = connector;
    this.listing = new KeyListing(shard);
    this.dialect = Dialect.of(shard.info());
    this.process = process(shard.info());
    try (RedisConnection connection = connector.open()) {
      RedisReply instant = connection.call("PEXPIRETIME", PROBE);
      hasExpiryInstants = !instant.isError() || instant.text().startsWith("MOVED")
          || dialect == Dialect.TABLE;
      RedisReply fields = connection.call("HPEXPIRETIME", PROBE, "FIELDS", "1", PROBE);
      hasFieldExpiry = !FieldExpiry.isUnsupported(fields) && !ScanExtras.isUnknownCommand(fields);
      isRangeTable = dialect == Dialect.TABLE
          && connection.call("INFO", "cluster").text().contains("table_partition:range");
    }
  }

  Shard shard() {
    return shard;
  }

  Connector connector() {
    return connector;
  }

  KeyListing listing() {
    return listing;
  }

  Dialect dialect() {
    return dialect;
  }

  /** Whether it reports and accepts expiry times as instants, and not only as the time left. */
  boolean hasExpiryInstants() {
    return hasExpiryInstants;
  }

  boolean hasFieldExpiry() {
    return hasFieldExpiry;
  }

  /** How far an expiry time can be off. Kvrocks may store seconds, and a time left also depends on when it is read. */
  long expiryToleranceMs() {
    if (!hasExpiryInstants) {
      return 5_000;
    }
    return dialect == Dialect.KVROCKS ? 1_000 : 0;
  }

  /** Whether a key is replaced in one step. A temporary name would belong to another server of Codis. */
  boolean replacesAtomically() {
    return dialect.isRedisLike() && shard.codis() == null;
  }

  byte[] temporaryName(byte[] key) {
    return (isRangeTable ? KeyFeed.Staging.SUFFIX : KeyFeed.Staging.HASH_TAG).temporaryName(key);
  }

  /** True once for each restart that may have lost data. */
  boolean hasRestarted(RedisConnection connection) throws IOException {
    if (dialect == Dialect.TABLE) {
      return false;
    }
    String now = process(new ServerInfo(connection.call("INFO", "server").text()));
    synchronized (this) {
      boolean restarted = !now.equals(process);
      process = now;
      return restarted;
    }
  }

  private static String process(ServerInfo info) {
    return info.field("run_id") + " " + info.field("process_id");
  }

  @Override
  public String toString() {
    return shard.address().toString();
  }
}
