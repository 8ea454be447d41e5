package io.pika.cli.source;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisTrouble;
import io.pika.cli.show.Cells;
import io.pika.cli.transfer.DeferredExpiry;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.Omissions;
import io.pika.cli.transfer.Tally;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Imports a running source: one server, or all shards of a Redis Cluster or Codis in parallel. No shard writes before all have checked the
 * table, and none drops its resume state before all have finished.
 */
public final class ServerImport implements AutoCloseable {
  /**
   * How the source is read.
   *
   * @param scan by SCAN, even if it accepts replicas
   * @param keysPerSecond limit of a scan, over all shards; 0: none
   * @param stopped the user has asked to stop following
   * @param hints takes messages for the user, from any thread
   */
  public record Reading(Following following, boolean scan, long keysPerSecond, BooleanSupplier stopped,
      Consumer<String> hints) {}

  private final ImportOptions options;
  private final Reading reading;
  private final Tally tally;
  private final Meter meter;
  private final DeferredExpiry expiry;
  private final Map<Shard, ServerInfo> infoAtStop = new ConcurrentHashMap<>();
  private final Map<Shard, ImportRun> runs = new LinkedHashMap<>();
  private volatile boolean scanned;

  public ServerImport(ImportOptions options, Reading reading, Tally tally, Meter meter,
      DeferredExpiry expiry) {
    this.options = options;
    this.reading = reading;
    this.tally = tally;
    this.meter = meter;
    this.expiry = expiry;
  }

  /** Throws {@link ReplicationRefusedException} if the source is to be followed and refuses. */
  public ImportResult run(RedisAddress source) throws IOException, ImportTrouble, InterruptedException {
    List<Shard> shards = Shard.discover(source);
    boolean codis = shards.getFirst().codis() != null;
    for (Shard shard : shards) {
      ImportRun run = new ImportRun(options, tally, meter.addPart(), expiry, shard.suffix());
      runs.put(shard, run);
      run.begin((reading.scan ? "scan of " : "replica of ") + source
          + (shard.isClustered() ? " slots " + shard.slots() : "") + ", " + options.choice().database());
    }
    try {
      transferAll();
    } catch (ReplicationRefusedException refused) {
      if (runs.values().stream().anyMatch(run -> run.start() != null || run.reached() != null)) {
        throw new IOException("the source refuses replication part of the way: " + refused.getMessage(),
            refused);
      }
      for (ImportRun run : runs.values()) {
        run.abandon();
      }
      throw refused;
    }
    ImportResult result = end();
    meter.finishCopy();
    if (shards.getFirst().isClustered()) {
      tally.note(codis
          ? "the source is Codis, and its servers were read directly: "
              + shards.stream().map(Shard::address).toList()
          : "the source is a Redis Cluster of " + Cells.count(shards.size(), "shards"));
    }
    if ((codis || shards.getFirst().isClustered())
        && !layout(Shard.discover(source)).equals(layout(shards))) {
      throw new RedisTrouble(
          "slots moved between the source's shards during the import, so keys may be missing; import again into an empty table");
    }
    if (options.looksForMissingKeys()) {
      compare(shards);
    }
    return result;
  }

  /** A snapshot is right for its instant even if the source has moved on. A scan and a cutover are right only if they are equal now. */
  private void compare(List<Shard> shards) throws IOException, InterruptedException {
    if (!scanned && reading.following == Following.SNAPSHOT && !canRead(shards.getFirst())) {
      tally.note("the source allows only replication, so the table was compared only with its snapshot");
      return;
    }
    List<Omissions.Omission> found = new ArrayList<>();
    for (Shard shard : shards) {
      for (long database : databases(shard)) {
        found.addAll(new MissingKeys(options, shard, database, tally, meter).find(reading.keysPerSecond));
      }
    }
    try (SourceComparison comparison = new SourceComparison(options, shards, tally, meter)) {
      if (options.verifies() && options.choice().database().isPresent()) {
        found.addAll(comparison.run(reading.keysPerSecond));
      } else if (options.verifies()) {
        tally.note("with --db all, verification covers only the sampled keys and the presence of the others");
      }
      if (scanned || reading.following == Following.UNTIL_STOPPED || comparison.isSourceUnchanged()) {
        found.forEach(tally::mismatch);
      } else {
        found.forEach(each -> tally
            .note("the source is being written to; by now the table differs by " + each.describe()));
      }
      for (Shard shard : shards) {
        checkCurrent(shard, comparison.info(shard));
      }
    }
  }

  private Set<Long> databases(Shard shard) {
    OptionalLong chosen = options.choice().database();
    Set<Long> databases = new TreeSet<>(Set.of(chosen.orElse(0)));
    if (chosen.isEmpty()) {
      databases.addAll(shard.info().keysByDatabase().keySet());
    }
    return databases;
  }

  /** Reports writes that the table cannot have, and that a sample of its values would probably overlook. */
  private void checkCurrent(Shard shard, ServerInfo now) {
    if (now.field("master_link_status").equals("down")) {
      tally.note(shard.address() + " is a replica that has lost its master, so it may lack recent writes");
    }
    ServerInfo atStop = infoAtStop.get(shard);
    long writes = atStop == null || reading.following != Following.UNTIL_STOPPED
        ? 0
        : now.writesSince(atStop);
    if (writes == 0) {
      return;
    }
    Omissions.Omission late = new Omissions.Omission("writes that the source took after the stop", writes,
        List.of());
    // The counter covers all keys of all databases, and on a replica also their expiry.
    if (now.field("role").equals("master") && options.choice().match() == null
        && now.keysByDatabase().keySet().stream().allMatch(options.choice()::takesDatabase)) {
      tally.mismatch(late);
    } else {
      tally.note("the table may lack " + late.describe());
    }
  }

  private static boolean canRead(Shard shard) throws IOException {
    try (SourceClient client = new SourceClient(shard.address(), Duration.ofMinutes(1))) {
      return !client.ask(connection -> connection.call("PTTL", "0")).text().startsWith("NOPERM");
    }
  }

  private static List<String> layout(List<Shard> shards) {
    CodisProxy codis = shards.getFirst().codis();
    return codis == null ? shards.stream().map(Shard::slots).toList() : codis.servers();
  }

  /** The first failure interrupts the other shards. */
  private void transferAll() throws IOException, ImportTrouble, InterruptedException {
    ExecutorService threads = Executors
        .newThreadPerTaskExecutor(Thread.ofPlatform().daemon().name("shard-", 0).factory());
    try {
      ExecutorCompletionService<Shard> finished = new ExecutorCompletionService<>(threads);
      runs.forEach((shard, run) -> finished.submit(() -> {
        transfer(shard, run);
        return shard;
      }));
      for (int i = 0; i < runs.size(); i++) {
        finished.take().get();
      }
    } catch (ExecutionException failure) {
      switch (failure.getCause()) {
        case IOException error -> throw error;
        case UncheckedIOException error -> throw error.getCause();
        case ImportTrouble refusal -> throw refusal;
        case null, default -> throw new IllegalStateException("the import failed unexpectedly", failure);
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private void transfer(Shard shard, ImportRun run) throws IOException, ImportTrouble {
    if (!reading.scan && shard.codis() == null) {
      try {
        ReplicaImport replica = new ReplicaImport(run, shard.address(), reading.following, reading.stopped);
        replica.transfer();
        infoAtStop.put(shard, replica.infoAtStop());
        if (options.dryRun() && reading.following != Following.SNAPSHOT) {
          tally.note("method: replication, which replays every write in order");
          tally.note("limit: if the source's backlog does not cover an outage, the import must start again");
        }
        return;
      } catch (ReplicationRefusedException refused) {
        if (reading.following != Following.SNAPSHOT) {
          throw refused;
        }
        reading.hints
            .accept("the source refuses replication (" + refused.getMessage() + "); it is read by SCAN");
      }
    }
    scanned = true;
    new ScanImport(run, shard, Math.ceilDiv(reading.keysPerSecond, runs.size())).transfer();
  }

  private ImportResult end() throws IOException {
    String from = runs.values().stream().anyMatch(run -> run.start() != null)
        ? "the last checkpoint"
        : "";
    int compared = 0;
    List<Tally.Failure> different = new ArrayList<>();
    for (ImportRun run : runs.values()) {
      ImportResult result = run.end(from);
      ReplicaImport.delete(run.spoolDirectory());
      compared += result.compared();
      different.addAll(result.different());
    }
    return new ImportResult(tally, compared, different, from);
  }

  @Override
  public void close() throws IOException {
    for (ImportRun run : runs.values()) {
      run.close();
    }
  }
}
