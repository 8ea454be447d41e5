package io.pika.cli.source;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.transfer.Choice;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.Omissions;
import io.pika.cli.transfer.Tally;
import io.pika.proxy.rdb.IgnoredValue;
import io.pika.proxy.rdb.RdbEntry;
import io.pika.proxy.rdb.RdbFile;
import io.pika.proxy.rdb.RdbType;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Reads an imported RDB file again and looks up each of its keys in the table. For one thread. */
final class RdbKeyCheck implements RdbFile.ModuleListener {
  private static final Duration REPLY = Duration.ofSeconds(60);
  private static final int BATCH_KEYS = 1_000;
  private static final int HEAP_SHARE = 4;
  /** For the difference between the clocks of the importer and the table. */
  private static final long TOLERANCE_MS = 5_000;

  private final ImportOptions options;
  private final Meter meter;
  private final List<RdbEntry.Key> batch = new ArrayList<>();
  private final Omissions missing = new Omissions();

  RdbKeyCheck(ImportOptions options, Meter meter) {
    this.options = options;
    this.meter = meter;
  }

  /** Returns the missing keys. None if a log follows the snapshot, because that may have deleted any. */
  List<Omissions.Omission> find(InputStream in) throws IOException {
    RdbFile file = new RdbFile(in, RdbFile.Position.START, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    file.skipModules(this);
    try (RedisConnection table = RedisConnection.open(options.table(), REPLY)) {
      for (RdbEntry entry = file.next(); entry != null; entry = file.next()) {
        if (entry instanceof RdbEntry.Key key) {
          file.value(new IgnoredValue());
          add(key, table);
        }
      }
      lookUp(table);
    }
    return file.rest().read() < 0 ? missing.all() : List.of();
  }

  /** A hash with expiring fields disappears with its last field, so it is not looked up. */
  private void add(RdbEntry.Key key, RedisConnection table) throws IOException {
    Choice choice = options.choice();
    if (choice.takesDatabase(key.database()) && choice.takesKey(key.name())
        && !RdbSource.EXPIRING_HASHES.contains(key.type())) {
      batch.add(key);
    }
    if (batch.size() == BATCH_KEYS) {
      lookUp(table);
    }
  }

  private void lookUp(RedisConnection table) throws IOException {
    List<RedisReply> found = SourceComparison.askEach(table, "EXISTS",
        batch.stream().map(RdbEntry.Key::name).toList());
    long soonMs = System.currentTimeMillis() + TOLERANCE_MS;
    for (int i = 0; i < batch.size(); i++) {
      RdbEntry.Key key = batch.get(i);
      if (found.get(i).number() == 0 && (key.expireAtMs() == 0 || key.expireAtMs() > soonMs)) {
        missing.add("missing keys of the snapshot", 1, Tally.shown(key.name()));
      }
    }
    meter.addExpiryChecks(batch.size());
    batch.clear();
  }

  @Override
  public boolean reads(RdbType type) {
    return true;
  }

  @Override
  public void key(long database, byte[] name, String moduleType) {
    // The import has reported it.
  }

  @Override
  public void auxiliary(String moduleType) {
    // The import has reported it.
  }
}
