package io.pika.cli.source;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.transfer.CommandTaker;
import io.pika.cli.transfer.Place;
import io.pika.cli.transfer.Samples;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.rdb.RdbFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Imports a server that runs as its replica: its RDB file first, then the commands that came meanwhile and come from then
 * on. Both are kept on disk until the table has them, so the source is done with its file soon, and a killed importer goes
 * on.
 */
final class ReplicaImport {
  private static final int HEAP_SHARE = 4;
  private static final Duration MAX_OUTAGE = Duration.ofMinutes(10);
  private static final long WAIT_MS = 100;
  private static final int ROUNDS = 10;
  private static final Pattern OFFSET = Pattern.compile("(?m)^master_repl_offset:(\\d+)");

  private final ImportOptions options;
  private final RedisAddress source;
  private final Following following;
  private final BooleanSupplier stopped;
  private final ImportRun run;
  private ServerInfo infoAtStop = new ServerInfo("");

  /** @param stopped somebody has said stop */
  ReplicaImport(ImportRun run, RedisAddress source, Following following, BooleanSupplier stopped) {
    this.options = run.options();
    this.source = source;
    this.following = following;
    this.stopped = stopped;
    this.run = run;
  }

  /** The source's INFO from just before the last write that was followed; empty unless the user stopped the import. */
  ServerInfo infoAtStop() {
    return infoAtStop;
  }

  void transfer() throws IOException, ImportTrouble {
    Path directory = run.spoolDirectory();
    Path identityFile = directory.resolve("source");
    if (!Files.exists(identityFile) || options.dryRun()) {
      try (ReplicaLink link = ReplicaLink.full(source)) {
        delete(directory);
        Files.createDirectories(directory);
        link.saveRdb(directory.resolve("dump.rdb"), run.meter()::totalBytes, run.meter()::bytes);
        new ReplicaIdentity(link.id(), link.offset()).save(identityFile);
        apply(directory, link);
      }
    } else {
      apply(directory, null);
    }
  }

  /** @param open a connection that stands at the end of the spool; null: there is none yet */
  private void apply(Path directory, @Nullable ReplicaLink open)
      throws IOException, ImportTrouble {
    Place start = run.start();
    ReplicaIdentity identity = ReplicaIdentity.load(directory.resolve("source"));
    if (following == Following.SNAPSHOT && start instanceof Place.InLog) {
      throw new ImportTrouble(
          "this import was following its source; resume it with --follow or --until-caught-up");
    }
    // A resumed import may have followed the source before.
    if (following != Following.SNAPSHOT || start != null) {
      run.expectLog();
    }
    if (following == Following.SNAPSHOT || options.dryRun()) {
      readRdb(directory, start);
      // The source may have moved on, so only the snapshot can prove that a key is missing.
      if (options.looksForMissingKeys()) {
        run.lookUpKeys(directory.resolve("dump.rdb"));
      }
    } else {
      try (Spool spool = Spool.open(directory, identity.start());
          ReplicaLink link = open == null ? resumed(identity, spool) : open;
          Receiver receiver = new Receiver(source, link, directory.resolve("source"), spool,
              () -> doneOffset(identity))) {
        if (!(start instanceof Place.InLog)) {
          readRdb(directory, start);
        }
        Place.InLog from = start instanceof Place.InLog log
            ? log
            : new Place.InLog(identity.start(),
                RdbHeader.read(directory.resolve("dump.rdb")).streamDatabase());
        new Follower(spool, receiver, from).run();
      }
    }
  }

  private ReplicaLink resumed(ReplicaIdentity identity, Spool spool) throws IOException, ImportTrouble {
    ReplicaLink link = ReplicaLink.from(source, identity.id(), spool.end());
    if (link.isFull()) {
      link.close();
      throw new ImportTrouble(
          "cannot resume: the source's replication backlog no longer has the writes since the last run. To start again,"
              + " delete " + run.statePath()
              + " and its .spool, and the table's keys (FLUSHDB); a larger repl-backlog-size"
              + " at the source prevents this");
    }
    link.identity(identity.start()).save(spool.directory().resolve("source"));
    return link;
  }

  private void readRdb(Path directory, @Nullable Place start) throws IOException {
    RdbFile.Position from = start instanceof Place.InRdb(RdbFile.Position at) ? at : RdbFile.Position.START;
    Path file = directory.resolve("dump.rdb");
    run.meter().totalBytes(Files.size(file));
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(from.offset());
      RdbFile rdb = new RdbFile(in, from, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
      rdb.recallTemplates(() -> Files.newInputStream(file));
      new RdbSource(run).read(rdb);
    }
    run.compare();
  }

  private long doneOffset(ReplicaIdentity identity) {
    return run.reached() instanceof Place.InLog(long offset, long _) ? offset : identity.start();
  }

  /** Does what comes into the spool. */
  private final class Follower {
    private final Spool spool;
    private final Receiver receiver;
    private final Spool.Reader in;
    private final LogReader reader;
    private final LogSource log;
    private final CommandTaker taker;
    private long sourceOffset;
    /** The source's offset when the stop was noticed. */
    private long stopOffset;

    Follower(Spool spool, Receiver receiver, Place.InLog from) throws IOException {
      this.spool = spool;
      this.receiver = receiver;
      this.in = spool.from(from.offset());
      this.reader = new LogReader(in, from.offset());
      this.taker = run.commands();
      this.log = new LogSource(run, taker, from, LogSource.Origin.SERVER);
      this.sourceOffset = from.offset();
    }

    /** Until it has caught up or was stopped; then keys of both sides are compared, as often as the source changes them. */
    void run() throws IOException {
      try (in; SourceClient questions = new SourceClient(address(), MAX_OUTAGE)) {
        follow(questions);
        List<Samples.Sample> different = run.compareLive(questions, ReplicaImport.this.options.choice());
        for (int round = 0; round < ROUNDS && !different.isEmpty(); round++) {
          follow(questions);
          different = run.compareAgain(questions, different);
        }
        run.differ(different);
      }
    }

    private RedisAddress address() {
      return source.withDatabase(
          options.choice().database().isPresent()
              ? Long.toString(options.choice().database().getAsLong())
              : null);
    }

    private void follow(SourceClient questions) throws IOException {
      stopOffset = Long.MAX_VALUE;
      while (true) {
        receiver.check();
        if (stopOffset == Long.MAX_VALUE && stopped.getAsBoolean()) {
          infoAtStop = questions.ask(ServerInfo::read);
          stopOffset = askOffset(questions);
        }
        // A source that is still being written may never let the spool run empty.
        if (stopOffset <= reader.offset() && !log.isInTransaction()) {
          taker.end(log.safe());
          return;
        }
        Request request = reader.taken();
        if (request != null) {
          log.take(request, reader.offset());
          run.meter().lagBytes(Math.max(0, Math.max(sourceOffset, spool.end()) - reader.offset()));
        } else if (!reader.read()) {
          taker.rest(log.safe());
          if (run.reached() instanceof Place.InLog(long offset, long _)) {
            spool.discard(offset);
          }
          if (isOver(questions)) {
            taker.end(log.safe());
            return;
          }
          waitForMore();
        }
      }
    }

    private boolean isOver(SourceClient questions) throws IOException {
      boolean caughtUp = askOffset(questions) <= in.at() && !log.isInTransaction();
      return stopOffset <= in.at() || caughtUp && following == Following.UNTIL_CAUGHT_UP;
    }

    private long askOffset(SourceClient questions) throws IOException {
      Matcher told = OFFSET
          .matcher(questions.ask(connection -> connection.demand("INFO", "replication")).text());
      if (!told.find()) {
        throw new IOException("the source does not report master_repl_offset, so its lag is unknown");
      }
      sourceOffset = Long.parseLong(told.group(1));
      run.meter().lagBytes(Math.max(0, sourceOffset - reader.offset()));
      return sourceOffset;
    }

    private void waitForMore() throws InterruptedIOException {
      try {
        spool.await(in.at(), WAIT_MS);
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted");
      }
    }
  }

  static void delete(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(directory);
  }
}
