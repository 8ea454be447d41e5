package io.pika.cli.mirror;

import io.pika.cli.feed.ChangeFeed;
import io.pika.cli.feed.FeedChoice;
import io.pika.cli.redis.Connector;
import io.pika.cli.redis.RedisAddress;
import io.pika.cli.source.Following;
import io.pika.cli.source.ImportOptions;
import io.pika.cli.source.ImportResult;
import io.pika.cli.source.ImportTrouble;
import io.pika.cli.source.ScanExtras;
import io.pika.cli.source.ServerImport;
import io.pika.cli.source.Shard;
import io.pika.cli.transfer.DeferredExpiry;
import io.pika.cli.transfer.Existing;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.Place;
import io.pika.cli.transfer.StateFile;
import io.pika.cli.transfer.Tally;
import io.pika.proxy.protocol.Glob;
import io.pika.proxy.rdb.FieldTtls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Follows a source without replication into a table. */
public final class MirrorImport {
  private final ImportOptions options;
  private final ServerImport.Reading reading;
  private final FeedChoice choice;
  private final MirrorSession session;

  public MirrorImport(ImportOptions options, ServerImport.Reading reading, FeedChoice choice, Tally tally,
      Meter meter) {
    this.options = options;
    this.reading = reading;
    this.choice = choice;
    this.session = new MirrorSession(tally, meter, reading.stopped(), reading.hints());
  }

  /** Whether to go without trying replication: the source has none that is like Redis's, or an interrupted run did without. */
  public boolean isNeeded(RedisAddress source) throws IOException {
    if (new StateFile(statePath()).load().filter(state -> state.place() instanceof Place.InChanges)
        .isPresent()) {
      return true;
    }
    Shard first = Shard.discover(source).getFirst();
    return first.codis() != null || !Dialect.of(first.info()).isRedisLike();
  }

  public ImportResult run(RedisAddress address) throws IOException, ImportTrouble, InterruptedException {
    long database = options.choice().database().orElseThrow(
        () -> new ImportTrouble("without replication, one database is followed at a time; give --db N"));
    if (options.existing().equals(Optional.of(Existing.SKIP))) {
      throw new ImportTrouble(
          "--skip-existing cannot follow a source without replication, which overwrites each changed key");
    }
    Keyspace source = Keyspace.ofServers(address, database);
    // It could be the target itself, whose new values the import would overwrite with older ones.
    if (source.servers().getFirst().dialect() == Dialect.TABLE) {
      throw new IOException("a table of Pika Serverless cannot be followed; import it without --follow");
    }
    // A resumed import deletes keys that only the table has, which is safe only for the keys that the first run took.
    Glob match = options.choice().match();
    MirrorCheckpoint checkpoint = MirrorCheckpoint.load(statePath(),
        address + ", database " + database + (match == null ? "" : ", keys " + match),
        options.table().identity());
    List<ChangeFeed> feeds = checkpoint.chooseFeeds(source, choice);
    if (options.dryRun()) {
      MirrorCheckpoint.describe(feeds, session.tally());
      return countKeys(address);
    }
    Keyspace table = Keyspace.ofTable(options.table(), Connector.to(options.table()));
    boolean empty = table.isEmpty(options.choice());
    if (!empty && checkpoint.earlier().isEmpty() && options.existing().isEmpty()) {
      throw new ImportTrouble(
          "the table has keys already; --replace overwrites those that are also in the source");
    }
    for (Server server : source.servers()) {
      session.hints()
          .accept("following " + server + " by " + feeds.get(source.servers().indexOf(server)).method());
      new ScanExtras(server.shard().info(), session.tally()).countOtherDatabases(options.choice());
    }
    MirrorOptions mirror = new MirrorOptions(options.choice(), reading.following(), options.lanes(),
        reading.keysPerSecond(), options.sampleKeys(), options.sampleShare(), FieldTtls.KEEP,
        options.skipModules());
    boolean keepsExtraKeys = !empty && checkpoint.earlier().map(Place.InChanges::keepsExtraKeys).orElse(true);
    return checkpoint.run(new MirrorPlan(source, table, mirror, keepsExtraKeys), feeds, session);
  }

  private ImportResult countKeys(RedisAddress address)
      throws IOException, ImportTrouble, InterruptedException {
    ServerImport.Reading once = new ServerImport.Reading(Following.SNAPSHOT, true, reading.keysPerSecond(),
        reading.stopped(), reading.hints());
    try (ServerImport scan = new ServerImport(options, once, session.tally(), session.meter(),
        new DeferredExpiry())) {
      return scan.run(address);
    }
  }

  private Path statePath() {
    Path chosen = options.state();
    return chosen == null
        ? StateFile.defaultPath(Path.of(""), options.source(), options.table(), "")
        : chosen;
  }
}
