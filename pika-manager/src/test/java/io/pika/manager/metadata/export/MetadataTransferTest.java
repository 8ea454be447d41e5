package io.pika.manager.metadata.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.Election;
import io.pika.core.meta.EmbeddedMetadataStore;
import io.pika.core.meta.Lease;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.Write;
import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.TableState;
import io.pika.manager.metadata.export.MetadataTransfer.Place;
import io.pika.manager.metadata.store.Layout;
import io.pika.manager.metadata.store.StateStore;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.cluster.ClusterRecord;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.cluster.Eras;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import io.pika.testkit.disk.FakeDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataTransferTest {
  /** More than two transactions take. */
  private static final int TABLES = 300;

  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path directory;

  private Place old;
  private Place fresh;
  private Path file;

  @BeforeEach
  void fillOneStore() throws Exception {
    old = new Place(store(), "old");
    fresh = new Place(store(), "new");
    file = directory.resolve("metadata.jsonl");
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.ClusterPut(
        new ClusterRecord("cluster-1", 1, true, new Eras(List.of(new Eras.Era(5, 0, 1))))));
    changes.add(new Change.AttachmentPut(new AttachmentKey(7, AttachmentKind.USER, "änn"),
        new Attachment("änn", 3, Bytes.of(new byte[]{0, -1, 10, 13}))));
    for (int id = 1; id <= TABLES; id++) {
      changes
          .add(new Change.TablePut(new TableRecord(id, "t-" + id, 8, TableState.CREATING, false, "hash\"\n",
              CrossSlot.REFUSE, Replication.NONE, List.of(), 5, 6, Map.of(), List.of())));
    }
    StateStore state = new StateStore(old.store(), new Compare.Absent(Bytes.of("nobody")));
    state.load();
    for (int from = 0; from < changes.size(); from += 100) {
      List<Change> some = new ArrayList<>(changes.subList(from, Math.min(from + 100, changes.size())));
      some.add(new Change.CountersPut(Counters.FIRST));
      state.commit(some);
    }
  }

  @AfterEach
  void close() {
    old.store().close();
    fresh.store().close();
  }

  private static MetadataStore store() throws IOException {
    return EmbeddedMetadataStore.open(new FakeDisk(), EmbeddedMetadataStore.Bounds.DEFAULT, System::nanoTime);
  }

  private static ClusterState load(Place from) {
    return new StateStore(from.store(), new Compare.Absent(Bytes.of("nobody"))).load();
  }

  private static void assertRefused(Step step, String why) {
    assertThatExceptionOfType(TransferRefused.class).isThrownBy(step::run).withMessageContaining(why);
  }

  private interface Step {
    void run() throws Exception;
  }

  @Test
  void whatWasExportedIsTheSameInAnotherStore() throws Exception {
    MetadataFile.write(file, MetadataTransfer.read(old));
    MetadataTransfer.fill(fresh, MetadataFile.read(file));
    assertThat(MetadataTransfer.read(fresh)).isEqualTo(MetadataTransfer.read(old)).hasSize(TABLES + 3);
    assertThat(load(fresh).tables()).isEqualTo(load(old).tables());
    assertThat(load(fresh).attachments()).isEqualTo(load(old).attachments());
  }

  @Test
  void theFileIsForItsOwnerOnlyAndNeverReplacesAnother() throws Exception {
    MetadataFile.write(file, MetadataTransfer.read(old));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-------");
    assertThat(MetadataFile.isOpen(file)).isFalse();
    assertRefused(() -> MetadataFile.write(file, List.of()), "already exists");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    assertThat(MetadataFile.isOpen(file)).isTrue();
  }

  @Test
  void aFileThatIsCutOffAnywhereIsRefused() throws Exception {
    MetadataFile.write(file, MetadataTransfer.read(old).subList(0, 3));
    byte[] whole = Files.readAllBytes(file);
    Path torn = directory.resolve("torn");
    for (int length = 0; length < whole.length - 1; length++) {
      Files.write(torn, java.util.Arrays.copyOf(whole, length));
      assertThatExceptionOfType(TransferRefused.class).as("%s bytes", length)
          .isThrownBy(() -> MetadataFile.read(torn));
    }
  }

  @Test
  void aFileThatWasChangedOrIsOfAnotherVersionIsRefused() throws Exception {
    MetadataFile.write(file, MetadataTransfer.read(old));
    String text = Files.readString(file);
    Files.writeString(file, text.replace("t-17\"", "t-18\""));
    assertRefused(() -> MetadataFile.read(file), "was modified");
    Files.writeString(file, text.replaceFirst("\"version\":1", "\"version\":2"));
    assertRefused(() -> MetadataFile.read(file), "version 2");
    Files.writeString(file, "# Title\n");
    assertRefused(() -> MetadataFile.read(file), "not written by ./pika meta export");
  }

  @Test
  void onlyAnEmptyStoreIsFilled() {
    assertRefused(() -> MetadataTransfer.fill(old, MetadataTransfer.read(old)), "already contains metadata");
    assertRefused(() -> MetadataTransfer.read(fresh), "no metadata in new");
  }

  @Test
  void whatNoManagerOfThisVersionUnderstandsIsNotImported() {
    List<Write.Put> newer = List.of(new Write.Put(Bytes.of("pika/2/thing"), Bytes.of("{}")));
    assertRefused(() -> MetadataTransfer.fill(fresh, newer), "this version cannot read");
    assertRefused(() -> MetadataTransfer.read(fresh), "no metadata in new");
  }

  @Test
  void aStoreThatAManagerWorksWithIsLeftAlone() throws Exception {
    Lease lease = fresh.store().grant(Duration.ofMinutes(1));
    new Election(fresh.store(), Layout.ELECTION).campaign(lease, Bytes.of("http://manager-1"));
    List<Write.Put> all = MetadataTransfer.read(old);
    assertRefused(() -> MetadataTransfer.fill(fresh, all), "http://manager-1 is using new");
    assertRefused(() -> MetadataTransfer.migrate(fresh, old), "http://manager-1 is using new");
    lease.revoke();
    MetadataTransfer.fill(fresh, all);
  }

  /** As after a crash in the middle: there is the mark, and some of it. */
  @Test
  void anImportThatWasBrokenOffIsRefusedByManagersAndBegunAnewByTheNextOne() throws Exception {
    fresh.store().commit(new Transaction(List.of(), List.of(new Write.Put(Layout.UNFINISHED, Bytes.of("x")),
        new Write.Put(Bytes.of("pika/1/table/0000ffff"), Bytes.of("{}")))));
    assertThatExceptionOfType(StateStore.UnknownLayout.class).isThrownBy(() -> load(fresh))
        .withMessageContaining("run it again");
    MetadataTransfer.fill(fresh, MetadataTransfer.read(old));
    assertThat(load(fresh).tables()).isEqualTo(load(old).tables());
  }

  @Test
  void afterAMigrationManagersRefuseTheOldStore() throws Exception {
    ClusterState before = load(old);
    assertThat(MetadataTransfer.migrate(old, fresh)).isEqualTo(TABLES + 3);
    assertThat(load(fresh).tables()).isEqualTo(before.tables());
    assertThatExceptionOfType(StateStore.UnknownLayout.class).isThrownBy(() -> load(old))
        .withMessageContaining("was moved to new");
  }
}
