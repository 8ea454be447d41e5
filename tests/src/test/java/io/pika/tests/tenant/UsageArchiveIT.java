package io.pika.tests.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.bytes.Bytes;
import io.pika.core.journal.DirectoryDisk;
import io.pika.core.meta.EmbeddedMetadataStore;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.Write;
import io.pika.core.model.TenantNames;
import io.pika.core.rpc.MeteredTable;
import io.pika.core.rpc.UsageDay;
import io.pika.core.rpc.UsageSums;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.tests.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A manager with the default heap, on a metadata store that an earlier release filled with usage. */
@Soak
class UsageArchiveIT {
  private static final int TABLES = 6000;
  private static final int TABLES_PER_TENANT = 100;
  private static final int DAYS = 34;
  private static final long UNITS_PER_HOUR = 50_000;

  private final LocalDate today = LocalDate.now(ZoneOffset.UTC);

  private static Write record(int day, int table) {
    int tenant = table / TABLES_PER_TENANT;
    UsageDay.Builder record = UsageDay.newBuilder().setTable(MeteredTable.newBuilder().setId(1000 + table)
        .setTenant(tenant)
        .setName(TenantNames.qualify(tenant == 0 ? "default" : "t" + tenant, "table" + table)));
    for (int hour = 0; hour < 24; hour++) {
      long growth = hour % 2 == 0 ? 100_000 : -100_000;
      record.putHours(day * 24 + hour,
          UsageSums.newBuilder().setRequestUnits(UNITS_PER_HOUR).setEgressBytes(9_000_000L + table)
              .setComputeMs(3_600_000).setCapacityUnitMs(3_600_000).setGrowthBytes(growth)
              .setUnheldByteSeconds(growth * 1800.0).build());
    }
    return new Write.Put(
        Bytes.of(
            String.format(Locale.ROOT, "pika/1/usage/day/%08x/table/%08x/%08x", day, tenant, 1000 + table)),
        Bytes.of(ByteString.copyFrom(new byte[]{1}).concat(record.build().toByteString()).toByteArray()));
  }

  private void writeUsage(Path directory) throws IOException {
    try (MetadataStore store = EmbeddedMetadataStore.open(DirectoryDisk.at(directory),
        EmbeddedMetadataStore.Bounds.DEFAULT, System::nanoTime)) {
      for (int age = DAYS; age > 0; age--) {
        int day = (int) today.toEpochDay() - age;
        IntStream.range(0, TABLES).mapToObj(table -> record(day, table)).gather(Gatherers.windowFixed(120))
            .forEach(writes -> store.commit(new Transaction(List.of(), writes)));
      }
    }
  }

  private static JsonNode total(ServerlessCluster cluster, String query) {
    ServerlessCluster.await("usage is loaded",
        () -> cluster.api().get("/usage/month?tenant=default").isGood());
    return cluster.api().get("/usage?" + query).good().path("total");
  }

  @Test
  void usageThatFilledTheHeapMovesToTheObjectStoreAndIsStillReported() throws IOException {
    try (ServerlessCluster cluster = ServerlessCluster
        .prepare(ServerlessCluster.smallLayout().managerHeapMb(256)).withDedicatedCompute()
        .withEncryption()) {
      Member manager = cluster.processes().manager();
      manager.start();
      manager.terminate();
      writeUsage(manager.dir());
      manager.start();
      String ofTenant = "tenant=default&by=table&from=" + today.minusDays(DAYS) + "&to=" + today;
      JsonNode before = total(cluster, ofTenant);
      assertThat(before.path("requestUnits").asLong())
          .isEqualTo(UNITS_PER_HOUR * 24 * DAYS * TABLES_PER_TENANT);
      ServerlessCluster.await("the alert", () -> hasAlert(cluster));

      cluster.startAll();
      TestCluster.await("usage is archived", Duration.ofMinutes(15), () -> !hasAlert(cluster));
      assertThat(total(cluster, ofTenant)).isEqualTo(before);
      assertThat(total(cluster, "by=table&from=" + today.minusDays(3) + "&to=" + today.minusDays(2))
          .path("requestUnits").asLong()).isEqualTo(UNITS_PER_HOUR * 24 * TABLES);
    }
  }

  private static boolean hasAlert(ServerlessCluster cluster) {
    return cluster.api().get("/alerts").good().toString().contains("usage-nearly-full");
  }
}
