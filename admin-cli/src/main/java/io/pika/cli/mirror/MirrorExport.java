package io.pika.cli.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.cli.feed.FeedChoice;
import io.pika.cli.redis.Connector;
import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.source.ImportResult;
import io.pika.cli.source.ImportTrouble;
import io.pika.cli.transfer.Fingerprint;
import io.pika.cli.transfer.Tally;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a Redis, Valkey, Kvrocks, Pika or Codis equal to a serverless table.
 *
 * @param name identifies the table, whichever gateway serves it
 * @param gateway where the table is reached, for messages
 * @param replaces the user allows the target's keys to be overwritten and deleted
 * @param state null: a file in the working directory
 */
public record MirrorExport(String name, RedisAddress gateway, Connector table, RedisAddress address,
    boolean replaces, @Nullable Path state) {

  /** Checks both sides and describes the method, without writing. */
  public ImportResult dryRun(MirrorOptions options, Tally tally) throws IOException, ImportTrouble {
    Keyspace source = source();
    MirrorCheckpoint checkpoint = checkpoint();
    if (!target(options, checkpoint).isEmpty(options.choice())) {
      tally
          .note("the target has keys, which will be overwritten or deleted where they differ from the table");
    }
    MirrorCheckpoint.describe(checkpoint.chooseFeeds(source, new FeedChoice(null, false)), tally);
    return new ImportResult(tally, 0, List.of(), "");
  }

  public ImportResult run(MirrorOptions options, MirrorSession session)
      throws IOException, ImportTrouble, InterruptedException {
    Keyspace source = source();
    MirrorCheckpoint checkpoint = checkpoint();
    return checkpoint.run(new MirrorPlan(source, target(options, checkpoint), options, false),
        checkpoint.chooseFeeds(source, new FeedChoice(null, false)), session);
  }

  private Keyspace source() throws IOException, ImportTrouble {
    try (RedisConnection connection = table.open()) {
      RedisReply reply = connection.call("PKCHANGES", "$");
      if (reply.isError()) {
        throw new ImportTrouble(
            "an export to a server needs the changes of a serverless table, but PKCHANGES replies: "
                + reply.text());
      }
    }
    return Keyspace.ofTable(gateway, table);
  }

  private Keyspace target(MirrorOptions options, MirrorCheckpoint checkpoint)
      throws IOException, ImportTrouble {
    String database = Objects.requireNonNullElse(address.database(), "0");
    if (!database.matches("\\d{1,9}")) {
      throw new ImportTrouble("the target's database must be a number, not " + database);
    }
    Keyspace target = Keyspace.ofServers(address, Long.parseLong(database));
    for (Server server : target.servers()) {
      // It could be the exported table itself, whose new values the export would overwrite with older ones.
      if (server.dialect() == Dialect.TABLE) {
        throw new ImportTrouble(
            "the target is a table of Pika Serverless; copy between tables with pika import");
      }
      if (server.shard().info().field("role").equals("slave")) {
        throw new ImportTrouble(server + " is a replica; export to its master");
      }
    }
    if (!replaces && checkpoint.earlier().isEmpty() && !target.isEmpty(options.choice())) {
      throw new ImportTrouble("the target has keys already; --replace overwrites them, and deletes those that"
          + " the table does not have");
    }
    return target;
  }

  private MirrorCheckpoint checkpoint() throws IOException, ImportTrouble {
    Path path = state != null
        ? state
        : Path.of(
            "pika-export-" + Fingerprint.of((name + " " + address.identity()).getBytes(UTF_8)) + ".state");
    return MirrorCheckpoint.load(path, name, address.identity());
  }
}
