package io.pika.cli.source;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.show.Cells;
import io.pika.cli.transfer.Choice;
import io.pika.cli.transfer.CommandFeed;
import io.pika.cli.transfer.CommandTaker;
import io.pika.cli.transfer.DeferredExpiry;
import io.pika.cli.transfer.DryLog;
import io.pika.cli.transfer.DryRun;
import io.pika.cli.transfer.Existing;
import io.pika.cli.transfer.FieldExpiry;
import io.pika.cli.transfer.KeyFeed;
import io.pika.cli.transfer.KeyTaker;
import io.pika.cli.transfer.Lanes;
import io.pika.cli.transfer.Marks;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.Omissions;
import io.pika.cli.transfer.Place;
import io.pika.cli.transfer.Samples;
import io.pika.cli.transfer.StateFile;
import io.pika.cli.transfer.StateFile.State;
import io.pika.cli.transfer.StateKeeper;
import io.pika.cli.transfer.Tally;
import io.pika.cli.transfer.ValueTaker;
import io.pika.cli.transfer.Verifier;
import io.pika.proxy.rdb.UnsupportedPart;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The table's side of one import, from the first look at the table to the last comparison. */
final class ImportRun implements AutoCloseable {
  private static final Duration REPLY = Duration.ofSeconds(30);
  private static final int RUN_BYTES = 8;
  private static final int LIVE_SAMPLES = 1_000;

  private final ImportOptions options;
  private final Tally tally;
  private final Meter meter;
  private final Random random = new Random();
  private Samples samples;
  private final List<Tally.Failure> different = new ArrayList<>();
  private final DeferredExpiry expiry;
  private final String shardSuffix;
  private boolean resumed;
  private boolean replaysLog;
  private boolean tableHadKeys;
  private boolean isRangeTable;
  private boolean tableExpiresFields;
  /** Keys of the snapshot that may expire before they are counted. */
  private long expiringKeys;
  private int compared;
  private @Nullable Lanes lanes;
  private @Nullable Marks marks;
  private @Nullable StateFile stateFile;
  private @Nullable StateKeeper keeper;
  private @Nullable Place start;
  private Existing existing = Existing.REPLACE;

  /** @param shardSuffix see {@link Shard#suffix} */
  ImportRun(ImportOptions options, Tally tally, Meter meter, DeferredExpiry expiry, String shardSuffix) {
    this.expiry = expiry;
    this.shardSuffix = shardSuffix;
    this.options = options;
    this.tally = tally;
    this.meter = meter;
    this.samples = fresh();
  }

  /**
   * Looks at the table, and at what an earlier start of the same import has written down.
   *
   * @param identity what tells the source from others, and from itself at another time; null: it cannot be gone on with
   */
  void begin(@Nullable String identity) throws IOException, ImportTrouble {
    if (options.dryRun()) {
      return;
    }
    Optional<State> begun = Optional.empty();
    if (identity != null) {
      stateFile = new StateFile(statePath());
      begun = begun(stateFile, identity);
      if (begun.isPresent() && begun.get().place() != null && isTableEmpty()) {
        tally.note("the table has none of the keys of the earlier run, so the import started again");
        begun = Optional.empty();
      }
      if (begun.isEmpty()) {
        // A spool without its checkpoint holds an old snapshot.
        ReplicaImport.delete(spoolDirectory());
      }
    }
    State state = begun.orElseGet(
        () -> new State(identity == null ? "" : withChoice(identity), options.table().identity(), newRun(),
            null,
            List.of(), false));
    start = state.place();
    tally.resume(state.losses());
    if (state.deferredFields()) {
      expiry.resumeFields();
    }
    resumed = begun.isPresent();
    inspectTable();
    Lanes opened = new Lanes(options.lanes(), options.table(), tally);
    lanes = opened;
    marks = isRangeTable ? null : Marks.load(options.table(), state.run(), shardSuffix);
    if (stateFile != null) {
      keeper = new StateKeeper(stateFile, state, opened::reached, tally, expiry);
    }
  }

  /** Where an earlier start had come to; null: this is the first. */
  @Nullable
  Place start() {
    return start;
  }

  /** A log will be replayed, so no key may expire before the end. */
  void expectLog() throws IOException {
    requireHashTable();
    replaysLog = true;
    if (resumed) {
      expiry.resume();
    }
  }

  /** The deadline with which a key of the snapshot is written. */
  long deadline(long expireAtMs) {
    return replaysLog ? expiry.defer(expireAtMs) : expireAtMs;
  }

  /** Waits for the writes in flight, then gives all keys their real deadlines. */
  void restoreExpiry() throws IOException {
    if (lanes != null) {
      lanes.drain();
      expiry.restore(options.table(), tally, meter);
    }
  }

  ImportOptions options() {
    return options;
  }

  Tally tally() {
    return tally;
  }

  Meter meter() {
    return meter;
  }

  Samples samples() {
    return samples;
  }

  /** Counts a key or command of a module. @param what a plural noun phrase */
  void moduleData(String what, byte[] name) throws IOException {
    moduleData(what, name, "--skip-modules accepts this");
  }

  /** Counts a module value of a snapshot that cannot be read. A scan does not depend on the encoding of JSON. */
  void unreadableModuleValue(String moduleType, byte[] name) throws IOException {
    moduleData("keys of type " + moduleType, name,
        "--scan of the live server reads JSON in any encoding; --skip-modules accepts the loss");
  }

  private void moduleData(String what, byte[] name, String advice) throws IOException {
    if (options.skipModules()) {
      tally.skipped().add(what, 1, Tally.shown(name));
    } else {
      tally.leftOut(what + " (" + advice + ")", 1, Tally.shown(name));
    }
  }

  /** Ends a value. RESTORE refuses a dump with skipped parts, so such a value is written by commands. */
  void endValue(ValueTaker value, byte[] key, byte @Nullable [] dump, Map<UnsupportedPart, Long> skipped)
      throws IOException {
    for (Map.Entry<UnsupportedPart, Long> part : skipped.entrySet()) {
      tally.leftOut(part.getKey().description(), part.getValue(), Tally.shown(key));
    }
    value.end(skipped.isEmpty() ? dump : null);
  }

  /** Where keys go. */
  KeyTaker keys() {
    return lanes == null
        ? new DryRun(tally)
        : new KeyFeed(lanes, options.table(), tally, existing, expiry,
            isRangeTable ? KeyFeed.Staging.SUFFIX : KeyFeed.Staging.HASH_TAG);
  }

  /** Where the commands of a log go. */
  CommandTaker commands() throws IOException {
    requireHashTable();
    return lanes == null || marks == null
        ? new DryLog(tally, options.table(), options.choice())
        : new CommandFeed(lanes, marks, options.choice(), expiry);
  }

  /** All keys are in the table as they were in the source, and no command has changed them yet: they are compared now. */
  void compare() throws IOException {
    List<Samples.Sample> drawn = samples.all();
    if (!options.dryRun() && existing != Existing.SKIP) {
      compared += drawn.size();
      differ(drawn);
    }
    samples = fresh();
  }

  /** Compares keys of a source that goes on; those that differ, perhaps because they have just changed. */
  List<Samples.Sample> compareLive(SourceClient source, Choice choice) throws IOException {
    int count = options.sampleKeys() > 0 || options.sampleShare() == 0 ? options.sampleKeys() : LIVE_SAMPLES;
    List<Samples.Sample> drawn = source.ask(connection -> LiveSamples.draw(connection, count, choice));
    compared += drawn.size();
    return differing(drawn);
  }

  /** Compares these keys again. */
  List<Samples.Sample> compareAgain(SourceClient source, List<Samples.Sample> before) throws IOException {
    return differing(source.ask(connection -> LiveSamples.again(connection, before)));
  }

  /** These keys differ in the end. */
  void differ(List<Samples.Sample> samples) throws IOException {
    different
        .addAll(Verifier.compare(options.table(), samples).stream().map(Verifier.Difference::told).toList());
  }

  private List<Samples.Sample> differing(List<Samples.Sample> samples) throws IOException {
    return Verifier.compare(options.table(), samples).stream().map(Verifier.Difference::sample).toList();
  }

  /**
   * Ends the verification of a file, and reports its extent.
   *
   * @param file null for standard input, which cannot be read again
   */
  void verifyFile(@Nullable Path file) throws IOException {
    if (!options.looksForMissingKeys()) {
      return;
    }
    if (replaysLog || tally.commands() > 0) {
      noteExtent("a sample of the snapshot and of strings last written by SET,"
          + " not the results of other commands or the key count");
      return;
    }
    boolean counts = options.verifies() && !resumed;
    long missing = counts ? compareKeyCount() : 0;
    if (counts && !tableHadKeys && expiringKeys == 0 && options.choice().database().isPresent()) {
      noteExtent("the sampled keys, as read from the file, and the key count");
    } else if (file == null) {
      tally.note(
          "standard input cannot be read again, and here the key count does not prove that no key is missing");
    } else {
      noteExtent("the sampled keys, as read from the file, and the presence of its keys");
      lookUpKeys(file);
      return;
    }
    // With several databases, one name may have been written more than once.
    if (missing > 0 && options.choice().database().isPresent()) {
      tally.mismatch(new Omissions.Omission("missing keys", missing, List.of()));
    }
  }

  private void noteExtent(String extent) {
    if (options.verifies()) {
      tally.note("verification covers " + extent);
    }
  }

  /** Reports the keys of an imported RDB file that the table lacks. */
  void lookUpKeys(Path file) throws IOException {
    try (BufferedInputStream raw = new BufferedInputStream(Files.newInputStream(file));
        InputStream in = FileFormat.contents(raw, file.toString())) {
      new RdbKeyCheck(options, meter).find(in).forEach(tally::mismatch);
    }
  }

  /** Reports extra keys by their number, and returns how many are missing at least. */
  private long compareKeyCount() throws IOException {
    try (RedisConnection connection = RedisConnection.open(options.table(), REPLY)) {
      long keys = connection.demand("DBSIZE").number();
      Omissions.Omission extra = new Omissions.Omission("keys that the source does not have",
          keys - tally.keys(), List.of());
      if (extra.count() > 0 && options.existing().isPresent()) {
        tally.note("--replace kept " + extra.describe());
      } else if (extra.count() > 0) {
        tally.mismatch(extra);
      }
      return tally.keys() - expiringKeys - keys;
    }
  }

  /** Up to where everything is in the table; null: nothing is since this was started. */
  @Nullable
  Place reached() {
    return lanes == null ? null : lanes.reached();
  }

  /** Nothing was written, so there is nothing to resume. */
  void abandon() throws IOException {
    if (keeper != null) {
      keeper.close();
      keeper = null;
    }
    if (stateFile != null) {
      stateFile.delete();
    }
  }

  /** The import is complete. @param from where it went on, in words; empty: at the start */
  ImportResult end(String from) throws IOException {
    if (keeper != null) {
      keeper.close();
      keeper = null;
    }
    restoreExpiry();
    // Only now: whoever is killed here goes on at the end, and has no command to do twice.
    if (marks != null) {
      marks.delete();
    }
    if (stateFile != null) {
      stateFile.delete();
    }
    if (!options.dryRun() && !options.verifies() && compared == 0) {
      tally.note(options.looksForMissingKeys()
          ? "with --skip-existing, values are not compared with the source"
          : "the table was not compared with the source");
    }
    return new ImportResult(tally, compared, different, from);
  }

  @Override
  public void close() throws IOException {
    if (keeper != null) {
      keeper.close();
    }
    if (lanes != null) {
      lanes.close();
    }
  }

  private Samples fresh() {
    return new Samples(options.sampleKeys(), options.sampleShare(), random);
  }

  private String newRun() {
    byte[] run = new byte[RUN_BYTES];
    random.nextBytes(run);
    return HexFormat.of().formatHex(run);
  }

  Path statePath() {
    Path chosen = options.state();
    return chosen == null
        ? StateFile.defaultPath(Path.of(""), options.source(), options.table(), shardSuffix)
        : chosen.resolveSibling(chosen.getFileName() + shardSuffix);
  }

  /** A dry run has its own, so that it cannot remove that of a real import. */
  Path spoolDirectory() {
    return statePath().resolveSibling(statePath().getFileName() + (options.dryRun() ? ".dry-run" : ".spool"));
  }

  /** Whether the table may hold keys of another source. */
  boolean tableHadKeys() {
    return tableHadKeys;
  }

  boolean isRangeTable() { return isRangeTable; }

  boolean tableExpiresFields() {
    return tableExpiresFields;
  }

  void countExpiringKey() {
    expiringKeys++;
  }

  /** Whether other shards write to the table too. */
  boolean isShard() { return !shardSuffix.isEmpty(); }

  /** The state of this import if it was begun before, even if it had not come to its first place. */
  private Optional<State> begun(StateFile file, String identity) throws IOException, ImportTrouble {
    Optional<State> found = file.load();
    if (found.isEmpty()) {
      return found;
    }
    State state = found.get();
    // State files from before tenants do not name the user, and those from before 0.4.0 do not name the keys.
    if (List.of(withChoice(identity), identity).contains(state.source())
        && List.of(options.table().identity(), options.table().toString()).contains(state.table())) {
      return found;
    }
    if (state.place() == null) {
      return Optional.empty();
    }
    throw new ImportTrouble(file.path() + " is the state of an import of " + state.source() + " into "
        + state.table() + "; delete it, or name another file with --state");
  }

  private String withChoice(String identity) {
    return identity + ", " + options.choice().describe();
  }

  private boolean isTableEmpty() throws IOException {
    try (RedisConnection connection = RedisConnection.open(options.table(), REPLY)) {
      return connection.call("DBSIZE") instanceof RedisReply.Int(long keys) && keys == 0;
    }
  }

  private void inspectTable() throws IOException, ImportTrouble {
    existing = options.existing().orElse(Existing.REPLACE);
    try (RedisConnection connection = RedisConnection.open(options.table(), REPLY)) {
      isRangeTable = connection.call("INFO", "cluster").text().contains("table_partition:range");
      tableExpiresFields = !FieldExpiry
          .isUnsupported(connection.call("HPEXPIRETIME", "pika:import:probe", "FIELDS", "1", "probe"));
      if (options.existing().isPresent()) {
        RedisReply size = connection.call("DBSIZE");
        tableHadKeys = size.isError() || size.number() > 0;
        return;
      }
      long keys = connection.demand("DBSIZE").number();
      if (keys > 0 && !resumed) {
        throw new ImportTrouble(
            "the table has " + Cells.count(keys, "keys")
                + " already; choose what happens to keys that are also in the source with --replace or --skip-existing");
      }
    }
  }

  /** {@link Marks} need a key in every slot, and slots that stay as they are. */
  private void requireHashTable() throws IOException {
    if (isRangeTable) {
      throw new IOException(
          "a range table cannot replay a command log; import an RDB file or a server's snapshot");
    }
  }
}
