package io.pika.cli.command.data;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Libraries;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.feed.FeedChoice;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Ports;
import io.pika.cli.mirror.MirrorImport;
import io.pika.cli.redis.RedisAddress;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import io.pika.cli.source.FileImport;
import io.pika.cli.source.Following;
import io.pika.cli.source.ImportOptions;
import io.pika.cli.source.ImportResult;
import io.pika.cli.source.ImportTrouble;
import io.pika.cli.source.ReplicationRefusedException;
import io.pika.cli.source.ServerImport;
import io.pika.cli.transfer.Choice;
import io.pika.cli.transfer.DeferredExpiry;
import io.pika.cli.transfer.Existing;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.OnRefusal;
import io.pika.cli.transfer.Tally;
import io.pika.core.text.SecretText;
import io.pika.proxy.protocol.Glob;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "import", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Import data from Redis, Valkey, Kvrocks, Pika or Codis into a table.",
    "Repeat the command to resume an interrupted import. The exit code is 1 if data could not be imported or"
        + " verification found a difference. Values are verified for a random sample of keys."}, footer = {
            "", "Examples:",
            "  ./pika import dump.rdb --dry-run",
            "  ./pika import appendonlydir --table shop",
            "  ssh old cat dump.rdb | ./pika import - --table shop",
            "  ./pika import dump.rdb --to redis://acme:secret@gateway:9220/3",
            "  ./pika import redis://old:6379 --follow",
            "  ./pika import redis://old:6379 --scan --rate 5000",
            "  ./pika import dump.rdb --to redis://10.0.0.5:9221 --db 3 --match 'user:*'", "",
            "See docs/import.md for live migration, Redis Cluster and verification."})
public final class ImportCommand implements Callable<Integer> {
  private static final int LANES_MAX = 64;

  private final Surroundings surroundings;

  @Parameters(paramLabel = "SOURCE", description = "An RDB file, an append-only file (AOF), an AOF directory, - for standard input, or a server: redis://[user:password@]host:port[/db].") private String source = "";

  @Option(names = "--to", paramLabel = "ADDRESS", description = "Address of a node or gateway: redis://[user:password@]host:port[/table], or rediss:// or pika:// for TLS. Default: the first node of the local cluster.") private @Nullable String to;

  @Option(names = "--table", paramLabel = "NAME", description = "Target table, such as shop or acme/shop. Default: the table in --to, or the default table.") private @Nullable String table;

  @Option(names = "--password-file", paramLabel = "FILE", description = "File with the table's password. Default: PIKA_TABLE_PASSWORD.") private @Nullable Path passwordFile;

  @Option(names = "--dir", paramLabel = "DIR", description = "Local cluster directory. Default: PIKA_DIR, else .pika in the checkout, or ~/.pika for a package.") private @Nullable Path dir;

  @Option(names = "--db", paramLabel = "N", description = "Source database. 'all' merges every database into one key space. Default: the database in the source URL, or 0.") private @Nullable String database;

  @Option(names = "--match", paramLabel = "PATTERN", description = "Import only keys that match this glob pattern.") private @Nullable String match;

  @ArgGroup private @Nullable ExistingKeys existing;

  /** At most one of them. */
  static final class ExistingKeys {
    @Option(names = "--replace", description = "Overwrite keys that exist in the table. Without this option or --skip-existing, the table must be empty.") boolean replace;

    @Option(names = "--skip-existing", description = "Keep keys that exist in the table. Logged commands still apply to them.") boolean skip;
  }

  @Option(names = "--dry-run", description = "Check the source and count its keys by type, without writing. With --follow, also name the method and its limits.") private boolean dryRun;

  @Option(names = "--workers", paramLabel = "N", defaultValue = "4", description = "Number of connections to the table, from 1 to 64. Default: ${DEFAULT-VALUE}.") private int workers;

  @Option(names = "--state", paramLabel = "FILE", description = "Checkpoint file for resuming. Default: pika-import-HASH.state in the working directory.") private @Nullable Path state;

  @Option(names = "--verify", paramLabel = "N|N%", defaultValue = "1000", description = "Number or percentage of keys whose values are compared. 0 turns verification off. Default: ${DEFAULT-VALUE}.") private String verify = "1000";

  @Option(names = "--follow", description = "Follow the source's writes until Ctrl-C, by replication if it allows that.") private boolean follow;

  @Option(names = "--until-caught-up", description = "Follow the source's writes until the lag is zero.") private boolean untilCaughtUp;

  @Option(names = "--scan", description = "Read the source with SCAN instead of replication.") private boolean scan;

  @Option(names = "--feed", paramLabel = "FEED", description = "Follow without replication, and learn of changed keys from 'notifications' or 'monitor'. Default: the first that the source offers.") private FeedChoice.@Nullable Method feed;

  @Option(names = "--enable-notifications", description = "If the source is followed without replication, turn on its keyspace notifications until the import ends.") private boolean enableNotifications;

  @Option(names = "--rate", paramLabel = "KEYS", defaultValue = "0", description = "Maximum keys per second for scanning and verifying a server. Default: no limit.") private long rate;

  @Option(names = "--source-password-file", paramLabel = "FILE", description = "File with the source's password. Default: PIKA_SOURCE_PASSWORD.") private @Nullable Path sourcePasswordFile;

  @Option(names = "--source-ca-file", paramLabel = "FILE", description = "PEM file with CA certificates for a rediss:// source. Default: the Java trust store.") private @Nullable Path sourceCaFile;

  @Option(names = "--ca-file", paramLabel = "FILE", description = "PEM file with CA certificates for a rediss:// target. Default: the Java trust store.") private @Nullable Path caFile;

  @Option(names = "--skip-modules", description = "Skip module keys and commands without failing. The report still lists them.") private boolean skipModules;

  @Option(names = "--strict", description = "Stop at the first key or command that cannot be imported.") private boolean strict;

  @Mixin private final OutputOptions output = new OutputOptions();

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public ImportCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Libraries.quiet();
    Screen screen = output.screen(surroundings);
    ImportOptions options = options();
    Tally tally = new Tally(strict ? OnRefusal.STOP : OnRefusal.GO_ON);
    Meter meter = new Meter();
    DeferredExpiry expiry = new DeferredExpiry();
    RemainingWork remaining = new RemainingWork(options, tally, meter, expiry);
    Following following = following();
    long began = System.nanoTime();
    try (Stop stop = new Stop(screen, following, remaining::describe);
        ImportWatch watch = new ImportWatch(screen, tally, meter)) {
      ImportResult result = isServer()
          ? importServer(options,
              new ServerImport.Reading(following, scan, rate, stop, surroundings.screen()::hint),
              remaining)
          : new FileImport(options, tally, meter, expiry).run(surroundings.in());
      checkDefaultDatabase(result);
      watch.close();
      new ImportReport(new ImportReport.Subject(source, "table", options.table(), dryRun), result,
          System.nanoTime() - began).show(screen);
      return result.isGood() ? ExitCode.OK : ExitCode.FAILED;
    } catch (ImportTrouble trouble) {
      screen.hint("pika: " + trouble.getMessage());
      return ExitCode.REFUSED;
    } catch (IOException trouble) {
      if (screen.form() == OutputForm.TABLE && remaining.hasWritten()) {
        screen.hint(remaining.describe());
      }
      throw trouble;
    }
  }

  /** Follows by replication if the source allows it, and otherwise by its changed keys. */
  private ImportResult importServer(ImportOptions options, ServerImport.Reading reading, RemainingWork work)
      throws IOException, ImportTrouble, InterruptedException {
    RedisAddress address = sourceAddress();
    MirrorImport mirror = new MirrorImport(options, reading, new FeedChoice(feed, enableNotifications),
        work.tally(),
        work.meter());
    if (reading.following() != Following.SNAPSHOT && (scan || feed != null || mirror.isNeeded(address))) {
      return mirror.run(address);
    }
    try (
        ServerImport server = new ServerImport(options, reading, work.tally(), work.meter(), work.expiry())) {
      return server.run(address);
    } catch (ReplicationRefusedException refused) {
      reading.hints().accept("the source refuses replication (" + refused.getMessage() + ")");
    }
    return mirror.run(address);
  }

  private Following following() {
    if (!isServer() && (follow || untilCaughtUp || scan || rate != 0)) {
      throw usage(
          "--follow, --until-caught-up, --scan and --rate need a server as the source: redis://host:port");
    }
    if ((feed != null || enableNotifications) && !follow && !untilCaughtUp) {
      throw usage("--feed and --enable-notifications need --follow or --until-caught-up");
    }
    if (feed == FeedChoice.Method.MONITOR && enableNotifications) {
      throw usage("--feed monitor does not use notifications; leave out --enable-notifications");
    }
    return untilCaughtUp ? Following.UNTIL_CAUGHT_UP : follow ? Following.UNTIL_STOPPED : Following.SNAPSHOT;
  }

  /** Copying nothing is a failure if the data is in another database, and the user did not choose this one. */
  private void checkDefaultDatabase(ImportResult result) throws IOException {
    Tally tally = result.tally();
    boolean chosen = database != null || (isServer() && sourceAddress().database() != null);
    long found = tally.keys() + tally.commands() + tally.existingKeys() + tally.expiredKeys()
        + tally.unmatchedKeys() + tally.failedKeys();
    if (!chosen && found == 0 && result.from().isEmpty()) {
      for (long other : tally.otherDatabasesWithData()) {
        tally.leftOut("databases with data, while database 0 has none (choose with --db)", 1,
            Long.toString(other));
      }
    }
  }

  private boolean isServer() { return RedisAddress.isAddress(source) && !new File(source).exists(); }

  private RedisAddress sourceAddress() throws IOException {
    try {
      return RedisAddress.parse(source).trusting(sourceCaFile).withPassword(SecretText
          .find(sourcePasswordFile, surroundings.environment(), "PIKA_SOURCE_PASSWORD").orElse(null));
    } catch (IllegalArgumentException wrong) {
      throw usage(wrong.getMessage() == null ? source : wrong.getMessage());
    }
  }

  private ImportOptions options() throws IOException {
    if (workers < 1 || workers > LANES_MAX) {
      throw usage("--workers must be from 1 to " + LANES_MAX);
    }
    VerifyOption sample;
    try {
      sample = VerifyOption.parse(verify);
    } catch (IllegalArgumentException wrong) {
      throw usage(String.valueOf(wrong.getMessage()));
    }
    return new ImportOptions(source, address(), choice(), existing(), dryRun, workers, state, sample.keys(),
        sample.share(), skipModules);
  }

  private Optional<Existing> existing() {
    ExistingKeys given = existing;
    if (given == null) {
      return Optional.empty();
    }
    return Optional.of(given.skip ? Existing.SKIP : Existing.REPLACE);
  }

  private Choice choice() throws IOException {
    return new Choice(database(), match == null ? null : new Glob(match.getBytes(StandardCharsets.UTF_8)));
  }

  /** Empty: all databases. */
  private OptionalLong database() throws IOException {
    String path = isServer() ? sourceAddress().database() : null;
    // A path that is not a number names a table of another cluster.
    String inAddress = path != null && path.matches("\\d+") ? path : null;
    if (inAddress != null && database != null && !inAddress.equals(database)) {
      throw usage("the source's address names database " + inAddress + " and --db names " + database
          + "; give only one");
    }
    String chosen = database != null ? database : Objects.requireNonNullElse(inAddress, "0");
    if (chosen.equalsIgnoreCase("all")) {
      return OptionalLong.empty();
    }
    if (!chosen.matches("\\d{1,9}")) {
      throw usage("--db is " + chosen + "; it must be a database number, or all");
    }
    return OptionalLong.of(Long.parseLong(chosen));
  }

  private RedisAddress address() throws IOException {
    try {
      RedisAddress given = to == null ? localNode() : RedisAddress.parse(to);
      return given.trusting(caFile).withPassword(password()).withDatabase(table).withTenantLogin();
    } catch (IllegalArgumentException wrong) {
      throw usage("--to: " + wrong.getMessage());
    }
  }

  private RedisAddress localNode() throws IOException {
    Ports ports = surroundings.dir(dir).description().map(ClusterDir.Description::ports)
        .orElse(new Ports(Ports.DEFAULT_BASE));
    return new RedisAddress("127.0.0.1", ports.client(1), false, null, null, null);
  }

  private @Nullable String password() throws IOException {
    return SecretText.find(passwordFile, surroundings.environment(), "PIKA_TABLE_PASSWORD").orElse(null);
  }

  private ParameterException usage(String problem) {
    return new ParameterException(spec.commandLine(), problem);
  }
}
