package io.pika.tests.launcher;

import static io.pika.testkit.process.ServerlessCluster.await;
import static io.pika.tests.launcher.TableObjects.files;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Member;
import io.pika.cli.local.Ports;
import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Soak;
import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.Pipeline;
import io.pika.tests.serverless.ReleasedBuild;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Upgrades a standalone server of {@link ReleasedBuild#safeguards} to the object format of feature level 4. */
@Soak
class FormatUpgradeIT {
  private static final String TENANT = "acme";
  private static final String TABLE = "acme/db0";
  private static final String BRANCH = "acme/branch";
  private static final int OLD_PLAIN = 2;
  private static final int OLD_ENCRYPTED = 3;
  private static final int NEW_FORMAT = 4;
  private static final String RESTORED = "acme/restored";
  /** A larger layer is converted to a partitioned one. */
  private static final long LARGE_LAYER_BYTES = 256 << 20;
  private static final VersionedKeys LARGE_DATA = new VersionedKeys(4096);
  /** 320 MB, whose merge has three steps. */
  private static final int LARGE_KEYS = 640 * VersionedKeys.BATCH;
  private static final int OVERWRITE_STRIDE = 640;

  private final int port = Launcher.freeBase(16_920);
  private Launcher pika;
  /** Makes the names of temporary tables unique. */
  private int copies;

  /**
   * What the earlier release has left besides the table and its branch.
   *
   * @param firstPhaseEnd a time in the table's history
   * @param backup the id of a backup of the second phase
   */
  private record Past(Instant firstPhaseEnd, String backup) {}

  @BeforeEach
  void prepare(@TempDir Path temporary) {
    pika = Launcher.ofCheckout(temporary, Map.of("PIKA_JAVA_HOME", System.getProperty("java.home")))
        .with(Launcher.SHORT_LIVED);
  }

  @AfterEach
  void saveLogAndStop() throws Exception {
    try {
      Path log = new ClusterDir(pika.dir()).log(new Member.Standalone());
      if (Files.exists(log)) {
        Path saved = Files.createDirectories(Path.of("target/serverless-logs/FormatUpgradeIT"));
        Files.copy(log, saved.resolve("standalone.log"), StandardCopyOption.REPLACE_EXISTING);
      }
    } finally {
      pika.run("down", "--purge", "--yes", "--kill");
    }
  }

  @Test
  void oldObjectsStayReadableAndMergesConvertTheTable() throws Exception {
    Past past = writeWithRelease(ReleasedBuild.safeguards());

    pika.succeed("up");
    assertThat(get("/upgrade").get("featureLevel").asInt()).isEqualTo(FeatureLevel.SAFEGUARDS);
    verifyAll(PhasedDataset.TAIL, past);
    writeAndFold(PhasedDataset.FOURTH);
    assertThat(formats(objects()).values()).as("formats before finalizing").contains(OLD_ENCRYPTED)
        .isSubsetOf(OLD_PLAIN, OLD_ENCRYPTED);

    finalizeUpgrade();
    writeNewFormatOverOld();
    shrinkAndAwaitMerge();
    verifyAll(PhasedDataset.SHRUNK, past);
    restart();
    verifyAll(PhasedDataset.SHRUNK, past);

    deleteHistoryAndAwaitOnlyNewFormat();
    restart();
    verify(TABLE, PhasedDataset.SHRUNK);
    verifyBackup(past.backup(), PhasedDataset.SECOND);
  }

  @Test
  void largeLayerIsPartitionedInTheBackgroundAcrossAKill() throws Exception {
    // Encryption is too slow without the optimizing compiler.
    pika = pika.with("JAVA_TOOL_OPTIONS=");
    TableObjects objects = restoreLargeTableWithRelease(ReleasedBuild.safeguards());
    assertThat(layers(objects)).hasSize(1);
    Layer old = layers(objects).getFirst();
    assertThat(old.getStoredBytes()).isGreaterThan(LARGE_LAYER_BYTES);

    pika.succeed("up");
    ProcessHandle server = pika.processes().getFirst();
    // A restored table is not merged until it is written.
    writeLargeTable(RESTORED, OVERWRITE_STRIDE, 2);
    verifyLargeTable(IntStream.range(0, LARGE_KEYS).filter(number -> number % 100 == 0));
    assertThat(layers(objects)).as("the layers before finalizing").contains(old);
    finalizeUpgrade();

    await("the merge has published a step",
        () -> layers(objects).stream().anyMatch(each -> each.getMerge() != 0));
    server.destroyForcibly();
    await("the server has ended", () -> !server.isAlive());
    assertThat(layers(objects)).as("the merge is open")
        .anyMatch(each -> each.getMerge() != 0 && each.getRoot().equals(old.getRoot()));

    pika.succeed("up");
    verifyLargeTable(IntStream.range(0, LARGE_KEYS));
    await("the merge has ended",
        () -> layers(objects).stream().noneMatch(each -> each.getMerge() != 0));
    assertThat(layers(objects)).filteredOn(each -> each.getStoredBytes() > LARGE_LAYER_BYTES).isNotEmpty()
        .allMatch(each -> each.getPacks() > 0);
    // The compute node forgets what it has read from the old layer.
    suspend(RESTORED);
    verifyLargeTable(IntStream.range(0, LARGE_KEYS));
  }

  @Test
  void documentsAndIndexesAnswerTheSameWhileTheyConvertAcrossAKill() throws Exception {
    Launcher released = startRelease(ReleasedBuild.safeguards());
    ReleasedIndexes indexes;
    try (RespConnection client = connect(TENANT)) {
      indexes = new ReleasedIndexes(client);
    }
    released.succeed("down");
    pika.succeed("up");
    ProcessHandle server = pika.processes().getFirst();
    try (RespConnection client = connect(TENANT)) {
      indexes.verifyAndWrite(client);
      long before = ReleasedIndexes.rowsOfTopTen(client);
      finalizeUpgrade();
      await("the conversion has begun", () -> ReleasedIndexes.rowsOfTopTen(client) < before * 95 / 100);
      server.destroyForcibly();
    }
    await("the server has ended", () -> !server.isAlive());

    pika.succeed("up");
    try (RespConnection client = connect(TENANT)) {
      assertThat(ReleasedIndexes.rowsOfTopTen(client)).as("the conversion is unfinished")
          .isGreaterThan(ReleasedIndexes.MATCHES);
      indexes.verifyAndWrite(client);
      TestCluster.await("the conversion has ended", Duration.ofMinutes(3),
          () -> ReleasedIndexes.rowsOfTopTen(client) < ReleasedIndexes.MATCHES / 2);
      indexes.verifyAndWrite(client);
    }
  }

  /** A backup has a single layer, and so has the table that is restored from it. */
  private TableObjects restoreLargeTableWithRelease(ReleasedBuild build) throws Exception {
    Launcher released = startRelease(build);
    writeLargeTable(TENANT, 1, 1);
    awaitJob(post("/backups/" + createBackup() + "/restore", Map.of("name", RESTORED)));
    drop(TABLE);
    String prefix = get(TestCluster.path(RESTORED)).at("/serverless/objectPrefix").asString();
    released.succeed("down");
    return new TableObjects(pika.dir(), prefix);
  }

  /** Writes the keys whose numbers are multiples of the stride. */
  private void writeLargeTable(String login, int stride, int version) throws IOException {
    IntStream numbers = IntStream.iterate(0, number -> number + stride);
    try (Pipeline pipeline = LargeDatabase.openPipeline(port, login)) {
      pipeline.run(LARGE_DATA.writes(numbers.iterator()::nextInt, version), Extent.of(LARGE_KEYS / stride),
          new Histogram(1));
    }
  }

  private void verifyLargeTable(IntStream numbers) throws IOException {
    try (RespConnection client = connect(RESTORED)) {
      assertThat(client.call("DBSIZE").number()).isEqualTo(LARGE_KEYS);
      assertThat(LARGE_DATA.wrongReplies(client, numbers.toArray(),
          number -> number % OVERWRITE_STRIDE == 0 ? 2 : 1)).isEmpty();
    }
  }

  private static List<Layer> layers(TableObjects objects) {
    return objects.head().getImage().getLayersList();
  }

  private void finalizeUpgrade() {
    await("the upgrade can be finalized", () -> get("/upgrade").get("canFinalize").asBoolean());
    assertThat(post("/upgrade/finalize", Map.of()).get("featureLevel").asInt())
        .isGreaterThanOrEqualTo(FeatureLevel.LARGE_TABLES);
  }

  /** Also creates the tenant and its table. */
  private Launcher startRelease(ReleasedBuild build) throws Exception {
    Launcher released = new Launcher(pika.temporary(), pika.dir(), build.root().resolve("pika"),
        pika.prefix());
    released.succeed("up", "--standalone", "--base-port", Integer.toString(port));
    post("/tenants", Map.of("name", TENANT, "password", TestCluster.passwordOf(TENANT)));
    try (RespConnection client = connect(TENANT)) {
      assertThat(client.call("DEL", "absent").number()).as("the first write creates the table").isZero();
    }
    return released;
  }

  /** Leaves the table and its branch with folded layers, and with deltas after them. */
  private Past writeWithRelease(ReleasedBuild build) throws Exception {
    Launcher released = startRelease(build);
    writeAndFold(PhasedDataset.FIRST);
    Instant firstPhaseEnd = Instant.ofEpochMilli(System.currentTimeMillis());
    await("the next millisecond", () -> System.currentTimeMillis() > firstPhaseEnd.toEpochMilli());
    writeAndFold(PhasedDataset.SECOND);
    String backup = createBackup();
    writeAndSuspend(PhasedDataset.TAIL);
    awaitJob(post(TestCluster.path(TABLE) + "/branches", Map.of("name", BRANCH)));
    released.succeed("down");
    return new Past(firstPhaseEnd, backup);
  }

  /** The image then has layers of both formats, and so has the source of the backup. */
  private void writeNewFormatOverOld() throws IOException {
    Map<String, Integer> before = formats(prefix());
    writeAndFold(PhasedDataset.FIFTH);
    Map<String, Integer> added = formats(prefix());
    added.keySet().removeAll(before.keySet());

    assertThat(added.keySet()).anyMatch(name -> name.endsWith(".pack"))
        .anyMatch(name -> name.endsWith(".delta"));
    assertThat(added.values()).as("formats after finalizing: %s", added).containsOnly(NEW_FORMAT);
    verify(TABLE, PhasedDataset.FIFTH);
    verifyBackup(createBackup(), PhasedDataset.FIFTH);
  }

  /** The fold leaves an image of over twice the live data. Only a merge makes it smaller. */
  private void shrinkAndAwaitMerge() throws IOException {
    long beforeBytes = storedBytes();
    writeAndFold(PhasedDataset.SHRUNK);
    await("a merge has dropped the overwritten values", () -> storedBytes() < beforeBytes * 2 / 3);
  }

  /** Without a branch and history, the prefix keeps only the objects that the current manifest uses. */
  private void deleteHistoryAndAwaitOnlyNewFormat() {
    drop(BRANCH);
    suspend(TABLE);
    send("PUT", TestCluster.path(TABLE) + "/retention", Map.of("retention", "0"));
    Path prefix = prefix();
    await("the table has only objects of the new format",
        () -> formats(prefix).values().stream().allMatch(format -> format == NEW_FORMAT));
    assertThat(formats(prefix).keySet()).anyMatch(name -> name.endsWith(".pack"));
  }

  private void verifyAll(PhasedDataset current, Past past) throws IOException {
    verify(TABLE, current);
    verify(BRANCH, PhasedDataset.TAIL);
    verifyCopy(TestCluster.path(TABLE) + "/branches", past.firstPhaseEnd(), PhasedDataset.FIRST);
    verifyBackup(past.backup(), PhasedDataset.SECOND);
  }

  private void verifyBackup(String backup, PhasedDataset expected) throws IOException {
    verifyCopy("/backups/" + backup + "/restore", null, expected);
  }

  /** Creates a table with a branch or restore request, checks it and drops it. */
  private void verifyCopy(String path, @Nullable Instant at, PhasedDataset expected) throws IOException {
    copies++;
    String name = TENANT + "/copy-" + copies;
    Map<String, String> body = at == null ? Map.of("name", name) : Map.of("name", name, "at", at.toString());
    awaitJob(post(path, body));
    verify(name, expected);
    drop(name);
  }

  private void verify(String table, PhasedDataset expected) throws IOException {
    try (RespConnection client = connect(table.equals(TABLE) ? TENANT : table)) {
      expected.verify(client, table);
    }
  }

  /** A fold archives a manifest when it is published. */
  private void writeAndFold(PhasedDataset phase) throws IOException {
    Path history = prefix().resolve("history");
    List<File> before = files(history.toFile()).toList();
    writeAndSuspend(phase);
    await("phase " + phase.phase() + " is folded",
        () -> files(history.toFile()).anyMatch(file -> !before.contains(file)));
  }

  private void writeAndSuspend(PhasedDataset phase) throws IOException {
    try (RespConnection client = connect(TENANT)) {
      phase.write(client);
    }
    suspend(TABLE);
  }

  private void suspend(String table) {
    post(TestCluster.path(table) + "/suspend", Map.of());
    await("the table is suspended",
        () -> get(TestCluster.path(table)).at("/serverless/state").asString().equals("suspended"));
  }

  private void restart() throws Exception {
    pika.succeed("down");
    pika.succeed("up");
  }

  private String createBackup() {
    return awaitJob(post(TestCluster.path(TABLE) + "/backups", Map.of())).get("result").get("backup")
        .asString();
  }

  private void drop(String table) {
    awaitJob(send("DELETE", TestCluster.path(table), null));
  }

  /** The size of the table's current image and deltas. */
  private long storedBytes() {
    return get(TestCluster.path(TABLE) + "/timeline").get("storedBytes").asLong();
  }

  private Path objects() {
    return pika.dir().resolve("objects");
  }

  private Path prefix() {
    return objects().resolve(get(TestCluster.path(TABLE)).at("/serverless/objectPrefix").asString());
  }

  /** The format version of each pack and delta below a directory, by path. */
  private static Map<String, Integer> formats(Path directory) {
    Map<String, Integer> formats = new TreeMap<>();
    for (File file : files(directory.toFile()).filter(each -> each.getName().matches(".*\\.(pack|delta)"))
        .toList()) {
      // | magic u32 | version u32 |
      try (DataInputStream in = new DataInputStream(Files.newInputStream(file.toPath()))) {
        in.skipNBytes(Integer.BYTES);
        formats.put(file.toString(), in.readInt());
      } catch (NoSuchFileException _) {
        // The server has deleted it since the listing.
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
    return formats;
  }

  private RespConnection connect(String login) throws IOException {
    RespConnection client = RespConnection.open("127.0.0.1", port, ServerlessCluster.TIMEOUT);
    assertThat(client.call("AUTH", login, TestCluster.passwordOf(TENANT))).isEqualTo(RespValue.OK);
    return client;
  }

  /** Returns the finished job. */
  private JsonNode awaitJob(JsonNode started) {
    String path = "/jobs/" + started.get("id").asLong();
    await("the end of " + started,
        () -> List.of("done", "failed").contains(get(path).get("status").asString()));
    JsonNode job = get(path);
    assertThat(job.get("status").asString()).as("%s", job).isEqualTo("done");
    return job;
  }

  private JsonNode get(String path) {
    return send("GET", path, null);
  }

  private JsonNode post(String path, Map<String, ?> body) {
    return send("POST", path, body);
  }

  /** Each request has its own connection, because the server restarts. */
  private JsonNode send(String method, String path, @Nullable Map<String, ?> body) {
    try (AdminApi api = new AdminApi(URI.create("http://127.0.0.1:" + new Ports(port).managerRest()),
        Files.readString(new ClusterDir(pika.dir()).adminToken()).strip())) {
      return api.send(method, path, body).good();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
