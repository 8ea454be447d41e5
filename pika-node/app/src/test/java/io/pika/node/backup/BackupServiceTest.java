package io.pika.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.BackupProto.Append;
import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.BackupAnswer;
import io.pika.core.rpc.BackupProto.BackupAnswer.State;
import io.pika.core.rpc.BackupProto.BackupOrder;
import io.pika.core.rpc.BackupProto.Capture;
import io.pika.core.rpc.BackupProto.Commit;
import io.pika.core.rpc.BackupProto.Cut;
import io.pika.core.rpc.BackupProto.Describe;
import io.pika.core.rpc.BackupProto.ListPage;
import io.pika.core.rpc.BackupProto.Load;
import io.pika.core.rpc.BackupProto.ReadLog;
import io.pika.core.rpc.BackupProto.Replay;
import io.pika.core.rpc.BackupProto.SlotSet;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.control.lease.EpochFences;
import io.pika.node.control.lease.Lease;
import io.pika.node.control.lease.TopologyLeadership;
import io.pika.node.encryption.KeySource;
import io.pika.node.engine.spi.Followers;
import io.pika.node.log.LogException;
import io.pika.node.objectstore.ObjectStores;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.SlotImage;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.Entry;
import io.pika.node.store.transaction.TransactionGate;
import io.pika.node.store.transaction.TransactionGate.Step;
import io.pika.node.store.transaction.TransactionKeys;
import io.pika.node.transaction.protocol.DecisionRow;
import io.pika.node.transaction.protocol.PreparedRow;
import io.pika.node.transaction.protocol.TransactionId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One data node's operations, called in the order in which the manager calls them. */
class BackupServiceTest {
  private static final String ID = "20300101-000000-00000001";
  private static final int SOURCE = 1;
  private static final int SLOTS = 2;

  private final Path directory;
  private final Path bucket;
  private final Topology topology = new Topology();
  private final StoreBench bench;
  private BackupService service;
  private int lastTable = SOURCE;

  BackupServiceTest(@TempDir Path directory) {
    this.directory = directory;
    bucket = directory.resolve("bucket");
    bench = new StoreBench(directory.resolve("store"));
    service = open(directory, topology, bench);
    place(SOURCE, TableState.READY, 1);
  }

  private static BackupService open(Path directory, Topology topology, StoreBench bench) {
    var leadership = new TopologyLeadership(topology, new Lease(() -> 0), new EpochFences(), 1);
    return new BackupService(new BackupService.Options("cluster", topology,
        ObjectStores.open(directory.resolve("bucket").toString(), "", ""),
        directory.resolve("temporary"), InstantSource.system(),
        new BackupService.Data(bench.store(), leadership, Followers.NOT_ASKED), null, KeySource.NONE,
        bench.store().admission()));
  }

  @AfterEach
  void close() {
    service.close();
    bench.close();
  }

  @Test
  void archiveRestoresEveryPointInTime() throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    Map<Long, List<String>> expected = new TreeMap<>();
    put(0, "first");
    Backup backup = backUp();
    for (int step = 1; step <= 12; step++) {
      for (int write = 0; write < 5; write++) {
        put(random.nextInt(SLOTS), "key" + random.nextInt(8));
        bench.run(SOURCE, random.nextInt(SLOTS),
            keys -> keys.delete(StoreBench.bytes("key" + random.nextInt(8))));
      }
      expected.put(bench.nowMs, contents(SOURCE));
      bench.store().flush();
      backup = step % 4 == 0 ? archive(backup) : backup;
    }
    done(order().setVerify(true));
    for (Map.Entry<Long, List<String>> point : expected.entrySet()) {
      assertThat(contents(restoreAt(point.getKey()))).isEqualTo(point.getValue());
    }
  }

  @Test
  void verifyNamesEveryMissingOrDamagedObject() throws Exception {
    writeSample();
    assertThat(objects("backups/data")).hasSizeGreaterThan(6);
    for (Path object : objects("backups/data")) {
      byte[] intact = Files.readAllBytes(object);
      Files.delete(object);
      assertBroken(object, "is missing");
      byte[] damaged = intact.clone();
      damaged[10] ^= 1;
      Files.write(object, damaged);
      assertBroken(object, "is damaged");
      Files.write(object, intact);
    }
    done(order().setVerify(true));
  }

  @Test
  void damagedEntryIsReportedAndCanBeDeleted() throws Exception {
    writeSample();
    Path entry = objects("backups/catalog").getFirst();
    Files.write(entry, new byte[3]);
    assertThat(done(order().setList(ListPage.getDefaultInstance())).getProblems(0))
        .contains(bucket.relativize(entry).toString());
    done(order().setDelete(true));
    assertThat(objects("")).isEmpty();
  }

  @Test
  void backupIsDeletedFromAStoreThatRefusesWrites() throws Exception {
    writeSample();
    // Every PUT starts with a temporary file in this directory.
    Path incoming = bucket.resolve(".incoming");
    Files.delete(incoming);
    Files.createFile(incoming);
    assertThat(run(capture(0)).getError()).contains("PUT");
    done(order().setDelete(true));
    assertThat(objects("")).containsExactly(incoming);
  }

  @Test
  void trimmedLogIsAGap() throws Exception {
    Backup backup = backUp();
    service.close();
    bench.reopen();
    service = open(directory, topology, bench);
    for (int key = 0; key < 200; key++) {
      put(0, "key" + key);
    }
    bench.store().flush();
    assertThat(run(readLog(backup)).getState()).isEqualTo(State.GAP);
  }

  @Test
  void leaderWithOtherRecordsIsAGap() throws Exception {
    Backup backup = backUp();
    put(0, "lost");
    backup = archive(backup);
    bench.store().dropTable(SOURCE);
    for (String leader : List.of("behind", "level", "ahead")) {
      assertThat(run(readLog(backup)).getState()).as(leader).isEqualTo(State.GAP);
      put(0, leader);
    }
  }

  @Test
  void staleAppendChangesNothing() throws Exception {
    Backup backup = backUp();
    put(0, "key");
    Backup first = archive(backup);
    assertThat(archive(backup)).isEqualTo(first);
  }

  @Test
  void repeatedAttemptKeepsTheFirstBackupAndLeavesNoObjects() throws Exception {
    put(0, "key");
    Backup first = backUp();
    List<Path> objects = objects("");
    put(1, "later");
    assertThat(backUp()).isEqualTo(first);
    done(order().setDiscard(true));
    assertThat(objects("")).isEqualTo(objects);
  }

  @Test
  void unfinishedBackupIsNotListedAndCanBeDiscarded() throws Exception {
    put(0, "key");
    done(capture(0));
    assertThat(done(order().setList(ListPage.getDefaultInstance())).getBackupsList()).isEmpty();
    assertThat(done(order().setListPending(true)).getPendingList()).containsExactly(ID);
    done(order().setDiscard(true));
    assertThat(objects("")).isEmpty();
  }

  @Test
  void onlyTheLeaderCapturesAndOnlyANewTableIsLoaded() throws Exception {
    put(0, "key");
    Backup backup = backUp();
    place(SOURCE, TableState.READY, 2);
    assertThat(run(cut(Cut.Step.SNAPSHOT, 0)).getError()).contains("does not lead slot 0");
    place(2, TableState.READY, 1);
    assertThat(run(load(backup.getManifest(), 2)).getError()).contains("not being restored");
    assertThat(contents(2)).isEmpty();
  }

  @Test
  void transactionsPauseForTheSnapshotsButNotForTheUpload() throws Exception {
    put(0, "before");
    done(cut(Cut.Step.SNAPSHOT, 0));
    assertThat(Step.values()).noneMatch(this::admits);
    done(cut(Cut.Step.CONFIRM, 0));
    assertThat(Step.values()).allMatch(this::admits);
    put(0, "after");
    bench.store().flush();
    place(2, TableState.CREATING, 1);
    done(load(done(upload(0)).getManifest(), 2));
    assertThat(bench.keys(2, 0)).containsExactly("before");
    assertThat(bench.store().images().count()).isZero();
  }

  @Test
  void expiredPauseFailsTheCutOnlyIfATransactionHasPassed() throws Exception {
    done(cut(Cut.Step.SNAPSHOT, 0));
    done(cut(Cut.Step.SNAPSHOT, 1));
    bench.nowMs += TransactionGate.MAX_PAUSE_MS;
    assertThat(admits(Step.DECIDE)).isTrue();
    assertThat(run(cut(Cut.Step.CONFIRM, 0)).getState()).isEqualTo(State.UNAVAILABLE);
    assertThat(run(upload(0)).getError()).contains("not confirmed");
    done(cut(Cut.Step.CONFIRM, 1));
  }

  @Test
  void newLeaderDuringThePauseFailsTheCut() throws Exception {
    done(cut(Cut.Step.SNAPSHOT, 0));
    place(SOURCE, TableState.READY, 2);
    assertThat(run(cut(Cut.Step.CONFIRM, 0)).getError()).contains("does not lead slot 0");
  }

  @Test
  void releaseEndsARepeatedSnapshotStep() throws Exception {
    put(0, "key");
    done(cut(Cut.Step.SNAPSHOT, 0));
    done(cut(Cut.Step.SNAPSHOT, 0));
    done(cut(Cut.Step.RELEASE, 0));
    assertThat(Step.values()).allMatch(this::admits);
    assertThat(bench.store().images().count()).isZero();
    assertThat(run(upload(0)).getState()).isEqualTo(State.UNAVAILABLE);
  }

  /** The image has the first steps, and the archive the rest. One step is logged by a clock that is ahead. */
  @ParameterizedTest
  @CsvSource({"0, 0", "0, 1", "0, 2", "0, 3", "1, 1", "1, 2", "2, 2", "2, 3"})
  void restoreStopsBeforeAStepWhoseCauseHasALaterTime(int inImage, int ahead) throws Exception {
    for (int step = 0; step < inImage; step++) {
      logTransactionStep(step);
    }
    Backup backup = backUp();
    long atMs = bench.nowMs + 10;
    List<String> expected = List.of();
    for (int step = inImage; step < 4; step++) {
      expected = step == ahead ? contents(SOURCE) : expected;
      bench.nowMs = step == ahead ? atMs + 1 : atMs;
      logTransactionStep(step);
    }
    bench.nowMs += 10;
    archive(backup);
    assertThat(contents(restoreAt(atMs))).isEqualTo(expected);
    assertThat(contents(restoreAt(atMs + 1))).isEqualTo(contents(SOURCE));
  }

  /** PREPARE and COMMIT are steps 0 and 2, in slot 1. DECIDE and FORGET are steps 1 and 3, in slot 0. */
  private void logTransactionStep(int step) throws LogException {
    TransactionId id = new TransactionId(1, 1);
    int slot = 1 - step % 2;
    bench.runInBatch(SOURCE, slot, (batch, keys) -> {
      InternalKeys rows = new InternalKeys(batch, SOURCE, slot);
      if (step == 1 || step == 2) {
        keys.put(StoreBench.bytes("key"), Entry.string(StoreBench.bytes("value"), 0));
      }
      switch (step) {
        case 0 -> rows.put(TransactionKeys.prepared(), new PreparedRow(id, 1, 0, 0, Bytes.EMPTY).encode());
        case 1 -> rows.put(DecisionRow.key(id), new DecisionRow(id, 0, SLOTS, List.of(1)).encode());
        case 2 -> rows.delete(TransactionKeys.prepared());
        default -> rows.delete(DecisionRow.key(id));
      }
    });
  }

  private boolean admits(Step step) {
    return bench.store().transactionGate().admits(SOURCE, 0, step);
  }

  /** The fixture has the objects of {@link #writeSample}, one per line as key and Base64 content. It must never be regenerated. */
  @Test
  void backupOfFormatVersion1StaysReadable() throws Exception {
    try (InputStream fixture = Objects.requireNonNull(getClass().getResourceAsStream("backup-v1.txt"))) {
      for (String line : new String(fixture.readAllBytes(), StandardCharsets.US_ASCII).lines().toList()) {
        String[] fields = line.split(" ", 2);
        Files.createDirectories(bucket.resolve(fields[0]).getParent());
        Files.write(bucket.resolve(fields[0]), Base64.getDecoder().decode(fields[1]));
      }
    }
    done(order().setVerify(true));
    BackupAnswer described = done(order().setDescribe(Describe.getDefaultInstance()));
    assertThat(described.getTableDescriptor().toStringUtf8()).isEqualTo("descriptor");
    int table = restoreAt(described.getBackups(0).getArchive().getUntilMs());
    assertThat(bench.keys(table, 0)).containsExactly("a", "c");
    assertThat(bench.keys(table, 1)).containsExactly("b", "d");
  }

  private void writeSample() throws Exception {
    put(0, "a");
    put(1, "b");
    Backup backup = backUp();
    put(0, "c");
    backup = archive(backup);
    put(1, "d");
    archive(backup);
  }

  private void assertBroken(Path object, String problem) throws InterruptedException {
    BackupAnswer answer = run(order().setVerify(true));
    assertThat(answer.getError()).contains(bucket.relativize(object) + " " + problem);
    assertThat(answer.getState()).isEqualTo(State.BROKEN);
  }

  private void place(int table, TableState state, int leader) {
    topology.apply(new TopologyChange(topology.version() + 1, false, List.of(),
        List.of(new Table(table, "table" + table, SLOTS, state, false, "",
            List.of(new SlotRange(0, SLOTS - 1, 1, leader, List.of(leader))))),
        List.of(), List.of()));
  }

  private void put(int slot, String key) throws LogException {
    bench.nowMs++;
    bench.run(SOURCE, slot,
        keys -> keys.put(StoreBench.bytes(key), Entry.string(StoreBench.bytes("at " + bench.nowMs), 0)));
  }

  private List<String> contents(int table) {
    List<String> entries = new ArrayList<>();
    IntStream.range(0, SLOTS).forEach(slot -> {
      try (SlotImage image = bench.store().images().take(table, slot)) {
        image.read(null, (key, value) -> entries.add(slot + Arrays.toString(key) + Arrays.toString(value)));
      }
    });
    return entries;
  }

  private List<Path> objects(String prefix) throws IOException {
    try (Stream<Path> files = Files.walk(bucket.resolve(prefix))) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private Backup backUp() throws InterruptedException {
    return done(order().setCommit(
        Commit.newBuilder().setBackup(Backup.newBuilder().setId(ID).setTable(SOURCE).setSlotCount(SLOTS))
            .addManifests(done(capture(1)).getManifest()).addManifests(done(capture(0)).getManifest())
            .setTableDescriptor(ByteString.copyFromUtf8("descriptor"))))
        .getBackups(0);
  }

  private Backup archive(Backup backup) throws InterruptedException {
    bench.nowMs++;
    return done(order().setAppend(
        Append.newBuilder().setVersion(backup.getVersion()).setSegment(done(readLog(backup)).getSegment())))
        .getBackups(0);
  }

  private int restoreAt(long atMs) throws InterruptedException {
    place(++lastTable, TableState.CREATING, 1);
    done(load(done(order().setReplay(Replay.newBuilder().setAtMs(atMs).setScratch("scratch"))).getManifest(),
        lastTable));
    return lastTable;
  }

  private BackupOrder.Builder capture(int slot) throws InterruptedException {
    for (Cut.Step step : List.of(Cut.Step.FLUSH, Cut.Step.SNAPSHOT, Cut.Step.CONFIRM)) {
      done(cut(step, slot));
    }
    return upload(slot);
  }

  /** Each slot stands for the share of one leader. */
  private static BackupOrder.Builder cut(Cut.Step step, int slot) {
    return order().setCut(
        Cut.newBuilder().setId("cut" + slot).setStep(step).setSlots(slots(SOURCE, slot)).setHoldLog(true));
  }

  private static BackupOrder.Builder upload(int slot) {
    return order().setCapture(Capture.newBuilder().setSlots(slots(SOURCE, slot)).setCut("cut" + slot));
  }

  private static BackupOrder.Builder readLog(Backup backup) {
    return order().setReadLog(ReadLog.newBuilder().setBackup(backup).setSlots(slots(SOURCE, 0, 1)));
  }

  private static BackupOrder.Builder load(String manifest, int table) {
    return order().setLoad(Load.newBuilder().setManifest(manifest).setSlots(slots(table, 0, 1)));
  }

  private static SlotSet slots(int table, Integer... slots) {
    return SlotSet.newBuilder().setTable(table).setSlotCount(SLOTS).addAllSlots(List.of(slots)).build();
  }

  private static BackupOrder.Builder order() {
    return BackupOrder.newBuilder().setId(UUID.randomUUID().toString()).setBackup(ID);
  }

  private BackupAnswer done(BackupOrder.Builder order) throws InterruptedException {
    BackupAnswer answer = run(order);
    assertThat(answer.getState()).as(answer.getError()).isEqualTo(State.DONE);
    return answer;
  }

  private BackupAnswer run(BackupOrder.Builder order) throws InterruptedException {
    BackupAnswer answer;
    do {
      answer = service.poll(order.build());
    } while (answer.getState() == State.RUNNING);
    return answer;
  }
}
