package io.pika.manager.metadata.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.EmbeddedMetadataStore;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.Write;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.Limits;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.net.Cidr;
import io.pika.core.rpc.TableDescriptor;
import io.pika.core.topology.TenantCodec;
import io.pika.manager.jobs.task.Descriptors;
import io.pika.manager.metadata.export.MetadataTransfer;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import io.pika.testkit.disk.FakeDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The fixtures are what clusters with tenants have stored; they must never be edited. */
final class TenantFormatTest {
  private static final Path FIXTURES = Path.of("src/test/resources/fixtures");
  private static final Tenant ACME = new Tenant(3, "acme", "hash", new Limits(1, 2, 3, 4, 5, 6, 7),
      List.of(Cidr.parse("10.0.0.0/8")));
  private static final Tenancy SHOP = new Tenancy(3, 16, new Limits(0, 0, 8, 0, 0, 0, 0));

  @Test
  void tenantsAreImportedReadWrittenAndExportedUnchanged() throws Exception {
    List<Write.Put> fixture = entries("tenants.txt");
    try (MetadataStore store = EmbeddedMetadataStore.open(new FakeDisk(),
        EmbeddedMetadataStore.Bounds.DEFAULT, () -> 1)) {
      MetadataTransfer.Place place = new MetadataTransfer.Place(store, "test");
      MetadataTransfer.fill(place, fixture);
      ClusterState state = new StateStore(store, new Compare.Absent(Layout.MOVED)).load();
      TenantRecord tenant = Objects.requireNonNull(state.tenant("acme"));
      TableRecord table = state.tablesOf(3).getFirst();
      JobRecord job = Objects.requireNonNull(state.job(5));

      assertThat(tenant)
          .isEqualTo(new TenantRecord(ACME, 4, true, new TenantRecord.Sequences(6, 17, 2, 1), 7));
      assertThat(table.table().tenancy()).isEqualTo(SHOP);
      assertThat(job.origin().owner()).isEqualTo(new JobRecord.Owner(3, 1, 16));
      assertThat(state.unfinishedTenants()).as("a new leader resumes the deletion").containsExactly(3);
      assertThat(Stream.<Change>of(new Change.CountersPut(state.counters()), new Change.JobPut(job),
          new Change.TablePut(table),
          new Change.TenantPut(tenant)).map(Layout::write).toList()).isEqualTo(fixture);
      assertThat(MetadataTransfer.read(place)).isEqualTo(fixture);
    }
  }

  @Test
  void aDescriptorWithATenantIsRead() throws Exception {
    TableDescriptor table = Descriptors.parse(
        ByteString.fromHex(Files.readString(FIXTURES.resolve("table-descriptor-v1-tenant.txt")).strip()));

    assertThat(TenantCodec.decode(table.getTenant())).isEqualTo(ACME);
    assertThat(TenantCodec.decode(table.getTenancy())).isEqualTo(SHOP);
    assertThat(table.getTenantCreatedMs()).isEqualTo(4);
  }

  @Test
  void computeClassesAreReadAndWrittenUnchanged() throws Exception {
    List<Write.Put> fixture = entries("compute-classes.txt");
    try (MetadataStore store = EmbeddedMetadataStore.open(new FakeDisk(),
        EmbeddedMetadataStore.Bounds.DEFAULT, () -> 1)) {
      MetadataTransfer.fill(new MetadataTransfer.Place(store, "test"), fixture);
      ClusterState state = new StateStore(store, new Compare.Absent(Layout.MOVED)).load();
      TenantRecord tenant = Objects.requireNonNull(state.tenant("acme"));
      TableRecord table = Objects.requireNonNull(state.table("own"));
      NodeRecord node = Objects.requireNonNull(state.node(5));

      assertThat(state.cluster().defaultCompute()).isEqualTo(ComputeClass.AUTO);
      assertThat(tenant.compute())
          .isEqualTo(new ComputePolicy(ComputeClass.AUTO, ComputePolicy.Promotion.LOAD, 9));
      assertThat(table.details().compute())
          .isEqualTo(new ComputePolicy(ComputeClass.SHARED, ComputePolicy.Promotion.CRASH, 8));
      assertThat(node.isShared()).isTrue();
      assertThat(Stream.<Change>of(new Change.ClusterPut(state.cluster()), new Change.NodePut(node),
          new Change.TablePut(table),
          new Change.TenantPut(tenant)).map(Layout::write)).isSubsetOf(fixture);
    }
  }

  @Test
  void sharedDatabasesAndReplacedStatesAreReadAndWrittenUnchanged() throws Exception {
    List<Write.Put> fixture = entries("shared-databases.txt");
    TableRecord table = Records.table(fixture.getFirst().value());
    TenantRecord tenant = TenantRecords.tenant(fixture.getLast().value());

    assertThat(table.table().tenancy())
        .isEqualTo(new Tenancy(3, 3, Limits.NONE, Tenant.serverScope(3), true, 500));
    assertThat(table.details().lineage())
        .isEqualTo(new Lineage(Lineage.Kind.BRANCH, "acme/db4", 6, "s/", 8, 99, true));
    assertThat(table.asServerless().activation().nextExpiryMs()).isEqualTo(77);
    assertThat(tenant.tenant().sharedDatabases()).isTrue();
    assertThat(tenant.attached()).containsEntry(AttachmentKind.USER, 12L);
    assertThat(Stream.<Change>of(new Change.TablePut(table), new Change.TenantPut(tenant)).map(Layout::write)
        .toList()).isEqualTo(fixture);
  }

  private static List<Write.Put> entries(String fixture) throws IOException {
    return Files.readAllLines(FIXTURES.resolve(fixture)).stream().map(line -> line.split(" ", 2))
        .map(parts -> new Write.Put(Bytes.of(parts[0]), Bytes.of(parts[1]))).toList();
  }
}
