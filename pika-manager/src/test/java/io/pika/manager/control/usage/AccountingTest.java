package io.pika.manager.control.usage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.EmbeddedMetadataStore;
import io.pika.core.meta.KeyRange;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.RangeResult;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.Write;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Limits;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.MeteredTable;
import io.pika.core.rpc.TableTraffic;
import io.pika.core.rpc.UsageBatch;
import io.pika.core.rpc.UsageDay;
import io.pika.manager.jobs.objects.MemoryObjects;
import io.pika.manager.jobs.usagearchive.UsageArchive;
import io.pika.manager.metadata.store.Layout;
import io.pika.manager.plan.Alert;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableDetails;
import io.pika.manager.state.table.TableRecord;
import io.pika.testkit.disk.FakeDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AccountingTest {
  private static final MeteredTable SHOP = MeteredTable.newBuilder().setId(7).setTenant(1)
      .setName("acme/shop").build();
  private static final Bytes DEPOSED = Bytes.of("deposed");
  private static final long HOUR_MS = Periods.HOUR_MS;

  private final MetadataStore store;
  private final ClusterState state = new ClusterState();
  private long nowMs = Instant.parse("2027-01-20T22:00:00Z").toEpochMilli();
  private long sequence;
  private QuotaAlerts alerts = new QuotaAlerts(100);
  private Accounting accounting;

  AccountingTest() throws IOException {
    store = EmbeddedMetadataStore.open(new FakeDisk(), EmbeddedMetadataStore.Bounds.DEFAULT, () -> 0);
    accounting = newTerm();
    limit("storedBytes", 0);
    putTable(7, "acme/shop", Serverless.Phase.SUSPENDED);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Accounting newTerm() {
    alerts = new QuotaAlerts(100);
    return new Accounting(new Metering.Sources(state, store, new Compare.Absent(DEPOSED),
        _ -> OptionalLong.empty(), () -> nowMs, () -> 0), UsageSettings.defaults(), alerts);
  }

  private void limit(String name, long value) {
    state.evolve(new Change.TenantPut(
        new TenantRecord(new Tenant(1, "acme", "", Limits.of(Map.of(name, value)), List.of()), 0, false,
            TenantRecord.DEFAULT.sequences(), 0)));
    accounting.checkTenant(1);
  }

  private void putTable(int id, String name, Serverless.Phase phase) {
    int node = phase == Serverless.Phase.SUSPENDED ? SlotRange.NO_LEADER : 9;
    state.evolve(new Change.TablePut(
        new TableRecord(id, name, 1, TableState.READY, false, "", CrossSlot.REFUSE, Replication.NONE,
            List.of(new SlotRange(0, 0, 1, node, List.of(node))), 0, 0, Map.of(), List.of(), 0,
            new Serverless(1, new Serverless.Storage(1, 1, name + "/"), 0,
                Serverless.Activation.of(phase, 0)),
            new TableDetails(null, 0, new Tenancy(1, id, Limits.NONE)))));
  }

  private UsageBatch.Builder batch() {
    return UsageBatch.newBuilder().setNodeId(1).setIncarnation(5).setSequence(++sequence)
        .setHour(Periods.hour(nowMs));
  }

  private UsageBatch units(long units) {
    return batch().addTraffic(TableTraffic.newBuilder().setTable(SHOP).setRequestUnits(units)).build();
  }

  private void resize(long bytes) {
    accounting.record(batch().putStoredBytes(7, bytes).build());
  }

  private void advance(long ms) {
    nowMs += ms;
    accounting.tick();
  }

  private Amounts month() {
    return accounting.budget(requireNonNull(state.tenant(1))).used();
  }

  private List<Amounts> hours() {
    HourlyUsage.Query query = new HourlyUsage.Query(1, null, HourlyUsage.Grouping.TABLE, 0, Long.MAX_VALUE);
    try (UsageReport report = new HourlyUsage(query, nowMs, ReportMemory.LARGE_BYTES)
        .read(accounting.ledger, accounting.firstRetainedDay(), new UsageArchive(new MemoryObjects()))
        .orElseThrow()) {
      return StreamSupport.stream(report.spliterator(), false).map(HourlyUsage.Row::used).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<Alert.Code> codes() {
    return alerts.of(1).stream().map(Alert::code).toList();
  }

  private RangeResult stored() {
    return store.range(KeyRange.prefix(Bytes.of(Layout.USAGE)), 0);
  }

  @Test
  void aRepeatedBatchCountsOnceInAnyTerm() {
    UsageBatch first = units(10);
    accounting.record(first);
    accounting.record(first);
    accounting.record(first.toBuilder().setIncarnation(6).build());
    advance(5 * HOUR_MS);
    accounting = newTerm();
    accounting.record(units(1));
    accounting.record(first);
    assertThat(hours()).extracting(Amounts::requestUnits).containsExactly(20L, 1L);
    assertThat(month().requestUnits()).isEqualTo(21);
  }

  @Test
  void neitherAStaleCacheNorADeposedManagerCanWrite() {
    Accounting stale = newTerm();
    accounting.record(units(10));
    assertThatThrownBy(() -> stale.record(units(1))).isInstanceOf(MetadataException.class);
    store.commit(new Transaction(List.of(), List.of(new Write.Put(DEPOSED, Bytes.EMPTY))));
    assertThatThrownBy(() -> accounting.record(units(1))).isInstanceOf(MetadataException.class);
    assertThat(hours()).extracting(Amounts::requestUnits).containsExactly(10L);
  }

  @Test
  void byteHoursAccrueWithoutWritesUntilTheTableIsDropped() {
    advance(HOUR_MS / 2);
    resize(1000);
    long revision = stored().revision();
    advance(3 * HOUR_MS);
    accounting = newTerm();
    advance(HOUR_MS / 4);
    assertThat(stored().revision()).isEqualTo(revision);
    resize(200);
    state.evolve(new Change.TableGone(7));
    accounting.tableChanged(7);
    advance(3 * HOUR_MS / 4);
    advance(48 * HOUR_MS);
    assertThat(hours()).extracting(Amounts::storedByteHours).containsExactly(500.0, 1000.0, 1000.0, 800.0,
        100.0);
    assertThat(month().storedByteHours()).isEqualTo(3400);
  }

  @Test
  void tablesShareTheSecondsOfTheirComputeNode() {
    state.evolve(new Change.NodePut(
        new NodeRecord(new NodeInfo(9, "host", 1, 2, 3, ""), "", "", 0, false, false, 0, 0, 0)));
    putTable(7, "acme/shop", Serverless.Phase.ACTIVE);
    advance(3000);
    putTable(8, "acme/web", Serverless.Phase.ACTIVE);
    advance(4000);
    putTable(7, "acme/shop", Serverless.Phase.SUSPENDED);
    putTable(8, "acme/web", Serverless.Phase.SUSPENDED);
    advance(4000);
    assertThat(hours()).extracting(Amounts::computeMs).containsExactly(5000L, 2000L);
  }

  @Test
  void theAllowanceAlertsAndThenThrottlesForFreeUntilTheMonthEnds() {
    limit("monthlyRequestUnits", 1_000_000);
    accounting.record(units(499_999));
    assertThat(codes()).isEmpty();
    accounting.record(units(1));
    assertThat(codes()).containsExactly(Alert.Code.BUDGET_HALF_USED);
    accounting.record(units(250_000));
    assertThat(codes()).containsExactly(Alert.Code.BUDGET_NEARLY_USED);
    accounting.record(units(250_000));
    accounting.record(units(123_456));
    accounting = newTerm();
    assertThat(codes()).containsExactly(Alert.Code.BUDGET_EXHAUSTED);
    assertThat(alerts.restrictions().getThrottledTenantsList()).containsExactly(1);
    assertThat(UsageSettings.defaults().prices().cost(month())).isCloseTo(0.20, within(1e-9));
    UsageBatch late = units(2_000_000);
    advance(12 * 24 * HOUR_MS);
    assertThat(alerts.restrictions().getThrottledTenantsList()).isEmpty();
    accounting.record(late);
    assertThat(month()).isEqualTo(Amounts.ZERO);
  }

  @Test
  void storageAloneReachesTheSpendLimit() {
    limit("spendLimitCents", 100);
    resize(730L << 30);
    advance(4 * HOUR_MS);
    assertThat(codes()).containsExactly(Alert.Code.BUDGET_EXHAUSTED);
    limit("spendLimitCents", 200);
    assertThat(codes()).containsExactly(Alert.Code.BUDGET_HALF_USED);
  }

  @Test
  void theTenantsStorageQuotaAddsUpWhatTheOwningServersReport() {
    limit("storedBytes", 1000);
    putTable(8, "acme/web", Serverless.Phase.SUSPENDED);
    accounting.record(batch().putStoredBytes(7, 600).putStoredBytes(8, 600).build());
    accounting.record(batch().setNodeId(2).putStoredBytes(7, 0).build());
    assertThat(alerts.restrictions().getFullTenantsList()).containsExactly(1);
    resize(400);
    assertThat(alerts.restrictions().getFullTenantsList()).isEmpty();
  }

  @Test
  void aTableWithoutAQuotaIsFullAboveTheLargestSize() {
    resize(10L << 40);
    assertThat(alerts.restrictions().getFullTablesList()).isEmpty();
    resize((10L << 40) + 1);
    accounting = newTerm();
    assertThat(alerts.restrictions().getFullTablesList()).containsExactly(7);
    assertThat(alerts.restrictions().getMaxSizeTablesList()).containsExactly(7);
    assertThat(codes()).containsExactly(Alert.Code.TABLE_TOO_LARGE);
    resize(9L << 40);
    assertThat(alerts.restrictions().getFullTablesList()).isEmpty();
    assertThat(codes()).isEmpty();
  }

  @Test
  void replacedStatesCountOnlyBeyondAQuotaOfTheirOwn() {
    limit("storedBytes", 1000);
    putTable(8, "acme/shop-before", Serverless.Phase.SUSPENDED);
    TableRecord replaced = requireNonNull(state.table(8));
    state.evolve(new Change.TablePut(replaced.with(
        replaced.details().with(new Lineage(Lineage.Kind.BRANCH, "acme/shop", 7, "", nowMs, 0, true)))));

    accounting.record(batch().putStoredBytes(7, 900).putStoredBytes(8, 900).build());
    assertThat(alerts.restrictions().getFullTenantsList()).isEmpty();
    accounting.record(batch().putStoredBytes(8, 1200).build());
    assertThat(alerts.restrictions().getFullTenantsList()).containsExactly(1);
  }

  @Test
  void cachesDivideTheRoomFairly() {
    assertThat(StorageQuotas.fairShare(900, new long[]{})).isEqualTo(900);
    assertThat(StorageQuotas.fairShare(900, new long[]{100, 800})).isEqualTo(400);
    assertThat(StorageQuotas.fairShare(900, new long[]{500, 800})).isEqualTo(300);
  }

  @Test
  void usageOutlivesItsTenantOnlyForTheRetention() {
    UsageBatch old = units(10);
    accounting.record(old);
    state.evolve(new Change.TableGone(7));
    state.evolve(new Change.TenantGone(1));
    advance(35 * 24 * HOUR_MS);
    assertThat(hours()).hasSize(1);
    advance(24 * HOUR_MS);
    accounting.record(old);
    assertThat(stored().entries()).extracting(entry -> entry.key()).containsExactly(UsageRecords.HEAD);
  }

  @Test
  void theStoredFormatIsStable() {
    advance(HOUR_MS / 2);
    accounting.record(units(10));
    resize(1000);
    assertThat(stored().entries().stream()
        .map(entry -> entry.key().utf8() + "=" + HexFormat.of().formatHex(entry.value().array()) + "\n")
        .collect(Collectors.joining()))
        .isEqualTo("""
            pika/1/usage/day/00005166/cursor/0000000000000005=012002
            pika/1/usage/day/00005166/table/00000001/00000007=\
            010a0f080710011a0961636d652f73686f70121408a6c31e120e080a20d00f290000000040773b4118e807
            pika/1/usage/head=
            pika/1/usage/month/00000001=0108011080a8aff4ac341a0e080a20d00f290000009032abd94120e807
            pika/1/usage/size/00000007=010a0f080710011a0961636d652f73686f7010e807
            """);
    assertThatThrownBy(() -> UsageRecords.decode(Bytes.of(new byte[]{2}), UsageDay.parser()))
        .hasMessageContaining("newer manager");
  }
}
