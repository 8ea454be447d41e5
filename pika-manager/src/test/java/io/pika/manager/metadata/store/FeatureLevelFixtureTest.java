package io.pika.manager.metadata.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.EmbeddedMetadataStore;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.Write;
import io.pika.core.model.Acks;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless;
import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.TableDescriptor;
import io.pika.core.topology.TopologyCodec;
import io.pika.manager.jobs.task.Descriptors;
import io.pika.manager.metadata.export.MetadataTransfer;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.TaskState;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import io.pika.testkit.disk.FakeDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The fixture is what clusters at feature level 2 have stored; it must never be edited. */
final class FeatureLevelFixtureTest {
  @Test
  void levelTwoIsImportedReadWrittenAndExportedUnchanged() throws Exception {
    List<Write.Put> fixture = Files.readAllLines(Path.of("src/test/resources/fixtures/feature-level-2.txt"))
        .stream()
        .map(line -> line.split(" ", 2)).map(parts -> new Write.Put(Bytes.of(parts[0]), Bytes.of(parts[1])))
        .toList();
    try (MetadataStore store = EmbeddedMetadataStore.open(new FakeDisk(),
        EmbeddedMetadataStore.Bounds.DEFAULT, () -> 1)) {
      MetadataTransfer.Place place = new MetadataTransfer.Place(store, "test");
      ManagerLevels.publish(store, store.grant(Duration.ofMinutes(1)));
      MetadataTransfer.fill(place, fixture);
      ClusterState state = new StateStore(store, new Compare.Absent(Layout.MOVED)).load();
      NodeRecord node = state.nodes().getFirst();
      TableRecord table = Objects.requireNonNull(state.table("shop"));

      assertThat(state.config())
          .isEqualTo(new ClusterConfig(2, List.of(new WalGroup(1, List.of(1, 2, 3), List.of(1, 2, 4)))));
      assertThat(node.info().profile())
          .isEqualTo(new NodeProfile("node-4", Set.of(NodeRole.WAL, NodeRole.STORAGE), 8, 9));
      assertThat(table.serverless())
          .isEqualTo(new Serverless(1, new Serverless.Storage(4, 3, "c/7-5/"), 300_000,
              new Activation(Phase.SUSPENDED, "e", 42, Bytes.of("w"))));
      assertThat(Stream
          .<Change>of(new Change.ConfigPut(state.config()), new Change.NodePut(node),
              new Change.TablePut(table))
          .map(Layout::write).toList()).isEqualTo(fixture);
      assertThat(MetadataTransfer.read(place)).isEqualTo(fixture);
    }
  }

  @Test
  void aHigherLevelIsRefused() {
    Bytes config = Records.write(new ClusterConfig(FeatureLevel.MAX + 1, List.of()));
    assertThatThrownBy(() -> StateStore.check(List.of(new Write.Put(Layout.CONFIG, config))))
        .isInstanceOf(StateStore.UnknownLayout.class)
        .hasMessageContaining("feature level " + (FeatureLevel.MAX + 1));
  }

  @Test
  void aBranchAndItsJobAreReadAndWrittenUnchanged() throws Exception {
    List<Bytes> fixture = Files.readAllLines(Path.of("src/test/resources/fixtures/branch-job.txt")).stream()
        .map(Bytes::of).toList();
    TableRecord table = Records.table(fixture.getFirst());
    JobRecord job = Records.job(fixture.getLast());

    assertThat(table.details().lineage()).isEqualTo(new Lineage(Lineage.Kind.BRANCH, "shop", 7, "c/7-5/", 4));
    assertThat(job.task())
        .isEqualTo(new TaskState(Map.of("atMs", "4"), new TaskState.Progress(1, 2, "slots"), "w"));
    assertThat(List.of(Records.write(table), Records.write(job))).isEqualTo(fixture);
  }

  @Test
  void aTableDescriptorOfVersionOneIsRead() throws Exception {
    TableDescriptor table = Descriptors.parse(ByteString.fromHex(
        Files.readString(Path.of("src/test/resources/fixtures/table-descriptor-v1.txt")).strip()));
    Request.Backends backends = new Request.Backends.Chosen(1, 1);

    assertThat(Descriptors.serverless(table, backends)).isEqualTo(
        new JobRequest.CreateServerlessTable("shop", 4, "hash", CrossSlot.SERVE, 100, 50, backends,
            Origin.MANAGER));
    assertThat(Descriptors.classic(table).replication()).isEqualTo(new Replication(3, Acks.of(2)));
    assertThat(table.getBlocked()).isTrue();
    assertThat(Descriptors.attachments(table, AttachmentKind.USER))
        .extracting(user -> user.getName() + "=" + user.getContent().toStringUtf8()).containsExactly("ann=x");
  }

  @Test
  void theAtomicModeIsReadFromARecordAndFromADescriptor() {
    TableRecord table = Records.table(Bytes
        .of("""
            {"id":7,"n":"shop","s":4,"st":"READY","b":false,"p":"","x":"ATOMIC","r":[[0,3,4,2]],"at":5,"v":6,"a":{}}"""));
    assertThat(Records.table(Records.write(table))).isEqualTo(table);
    assertThat(TopologyCodec.decode(TopologyCodec.encode(table.table())).crossSlot())
        .isEqualTo(CrossSlot.ATOMIC);
    assertThat(Descriptors.classic(Descriptors.parse(ByteString.fromHex("08014801a80101"))).crossSlot())
        .isEqualTo(CrossSlot.ATOMIC);
    assertThat(Descriptors.classic(Descriptors.parse(ByteString.fromHex("08014801"))).crossSlot())
        .isEqualTo(CrossSlot.REFUSE);
  }
}
