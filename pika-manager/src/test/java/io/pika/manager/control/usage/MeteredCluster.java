package io.pika.manager.control.usage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.EmbeddedMetadataStore;
import io.pika.core.meta.Entry;
import io.pika.core.meta.KeyRange;
import io.pika.core.meta.Lease;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.RangeResult;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.TransactionResult;
import io.pika.core.meta.WatchListener;
import io.pika.core.meta.Write;
import io.pika.core.model.ClusterConfig;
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
import io.pika.manager.jobs.objects.MemoryObjects;
import io.pika.manager.jobs.usagearchive.UsageArchive;
import io.pika.manager.plan.Alert;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableDetails;
import io.pika.manager.state.table.TableRecord;
import io.pika.testkit.disk.FakeDisk;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** Metering with a fake clock, disk and object store. Each tenant has ten tables. Equal calls record equal usage. */
final class MeteredCluster implements AutoCloseable {
  static final long UNBOUNDED = 1L << 40;
  static final long DAY_MS = 24 * Periods.HOUR_MS;
  static final long START_MS = Instant.parse("2027-01-20T00:00:00Z").toEpochMilli();
  private static final int COMPUTE_NODE = 9;

  final AtomicLong nowMs = new AtomicLong(START_MS);
  final ClusterState state = new ClusterState();
  final MemoryObjects objects = new MemoryObjects();
  final UsageArchive archive = new UsageArchive(objects);
  final Store store = new Store();
  Metering metering;
  private final Random random = new Random(1);
  private final int tables;
  private long sequence;

  MeteredCluster(int level, int tables, long maxBytes) throws IOException {
    this.tables = tables;
    finalizeLevel(level);
    state.evolve(new Change.NodePut(
        new NodeRecord(new NodeInfo(COMPUTE_NODE, "host", 1, 2, 3, ""), "", "", 0, false, false, 0, 0, 0)));
    IntStream.range(0, tables).forEach(id -> put(id, Serverless.Phase.SUSPENDED));
    metering = newTerm(maxBytes);
  }

  private Metering newTerm(long maxBytes) {
    Metering.Options defaults = UsageSettings.defaults();
    Metering term = new Metering(
        new Metering.Sources(state, store, new Compare.Absent(Bytes.of("deposed")), _ -> OptionalLong.empty(),
            nowMs::get, () -> 0),
        new Metering.Options(defaults.interval(), defaults.retention(), 100, defaults.prices(), maxBytes,
            defaults.maxTableBytes()));
    term.tick();
    return term;
  }

  void restart(long maxBytes) {
    metering.close();
    metering = newTerm(maxBytes);
  }

  void finalizeLevel(int level) {
    state.evolve(new Change.ConfigPut(new ClusterConfig(level, List.of())));
  }

  static MeteredTable table(int id) {
    int tenant = id / 10 + 1;
    return MeteredTable.newBuilder().setId(id).setTenant(tenant).setName("t" + tenant + "/table" + id)
        .build();
  }

  void put(int id, Serverless.Phase phase) {
    MeteredTable table = table(id);
    state.evolve(new Change.TenantPut(
        new TenantRecord(new Tenant(table.getTenant(), "t" + table.getTenant(), "", Limits.NONE, List.of()),
            0,
            false, TenantRecord.DEFAULT.sequences(), 0)));
    int node = phase == Serverless.Phase.SUSPENDED ? SlotRange.NO_LEADER : COMPUTE_NODE;
    state.evolve(new Change.TablePut(
        new TableRecord(id, table.getName(), 1, TableState.READY, false, "", CrossSlot.REFUSE,
            Replication.NONE, List.of(new SlotRange(0, 0, 1, node, List.of(node))), 0, 0, Map.of(), List.of(),
            0,
            new Serverless(1, new Serverless.Storage(1, 1, table.getName() + "/"), 0,
                Serverless.Activation.of(phase, 0)),
            new TableDetails(null, 0, new Tenancy(table.getTenant(), id, Limits.NONE)))));
  }

  UsageBatch.Builder batch(long atMs) {
    return UsageBatch.newBuilder().setNodeId(1).setIncarnation(5).setSequence(++sequence)
        .setHour(Periods.hour(atMs));
  }

  UsageBatch units(MeteredTable table, long units, long atMs) {
    return batch(atMs).addTraffic(TableTraffic.newBuilder().setTable(table).setRequestUnits(units)).build();
  }

  /** Repeats the batch as a node does, because the call times out on a busy machine. */
  void record(UsageBatch batch) {
    assertThat(IntStream.range(0, 60).anyMatch(_ -> metering.record(batch))).isTrue();
  }

  /** Every table has traffic, and every other one a new size. */
  void useAllTables() {
    IntStream.range(0, tables).boxed().gather(Gatherers.windowFixed(32)).forEach(ids -> {
      UsageBatch.Builder traffic = batch(nowMs.get());
      UsageBatch.Builder sizes = batch(nowMs.get());
      for (int id : ids) {
        traffic.addTraffic(TableTraffic.newBuilder().setTable(table(id))
            .setRequestUnits(random.nextInt(1, 100_000)).setEgressBytes(random.nextInt(10_000_000)));
        if (id % 2 == 0) {
          sizes.putStoredBytes(id, random.nextInt(1_000_000));
        }
      }
      record(traffic.build());
      record(sizes.build());
    });
  }

  void advance(long ms) {
    nowMs.addAndGet(ms);
    metering.tick();
  }

  /** Uses all tables in three hours of a day, at different minutes. */
  void runDay() {
    for (int minutes : new int[]{7 * 60 + 10, 8 * 60 + 35, 8 * 60 + 15}) {
      useAllTables();
      advance(minutes * 60_000L);
    }
  }

  void archiveAll() throws IOException {
    assertThat(archive.move(metering)).isTrue();
    archive.expire(metering.firstRetainedDay());
  }

  List<HourlyUsage.Row> rows(HourlyUsage.Query query) throws IOException, InterruptedException {
    try (UsageReport report = metering.hourly(query, archive).orElseThrow()) {
      List<HourlyUsage.Row> rows = new ArrayList<>();
      report.forEach(rows::add);
      return rows;
    }
  }

  List<HourlyUsage.Row> allRows() throws IOException, InterruptedException {
    return rows(new HourlyUsage.Query(null, null, HourlyUsage.Grouping.TABLE, 0, Long.MAX_VALUE));
  }

  Optional<Budget> budget(int tenant) {
    return metering.budget(requireNonNull(state.tenant(tenant)));
  }

  List<Alert.Code> alerts() {
    return metering.alerts().list().stream().map(Alert::code).toList();
  }

  List<Entry> stored() {
    return store.range(UsageRecords.DAYS, 0).entries();
  }

  long storedBytes() {
    return stored().stream().mapToLong(entry -> UsageRecords.footprint(entry.key(), entry.value())).sum();
  }

  @Override
  public void close() {
    metering.close();
    store.close();
  }

  /** How the next commit ends. */
  enum Fault {
    NONE, LOST, APPLIED_WITHOUT_ANSWER
  }

  /** Counts the bytes that are written, and fails on demand. */
  static final class Store implements MetadataStore {
    final AtomicLong writtenBytes = new AtomicLong();
    volatile Fault fault = Fault.NONE;
    /** Runs once, after the next scan. */
    volatile Runnable afterScan = () -> {};
    private final MetadataStore real;

    Store() throws IOException {
      real = EmbeddedMetadataStore.open(new FakeDisk(), EmbeddedMetadataStore.Bounds.DEFAULT, () -> 0);
    }

    @Override
    public TransactionResult commit(Transaction transaction) {
      Fault now = fault;
      fault = Fault.NONE;
      transaction.writes().forEach(write -> writtenBytes
          .addAndGet((long) write.key().size() + (write instanceof Write.Put put ? put.value().size() : 0)));
      if (now == Fault.NONE) {
        return real.commit(transaction);
      }
      if (now == Fault.APPLIED_WITHOUT_ANSWER) {
        real.commit(transaction);
      }
      throw new MetadataException(MetadataException.Kind.OUTCOME_UNKNOWN, "no answer");
    }

    @Override
    public long scan(KeyRange keys, Consumer<Entry> entries) {
      long revision = real.scan(keys, entries);
      Runnable action = afterScan;
      afterScan = () -> {};
      action.run();
      return revision;
    }

    @Override
    public Optional<Entry> get(Bytes key) {
      return real.get(key);
    }

    @Override
    public RangeResult range(KeyRange keys, int limit) {
      return real.range(keys, limit);
    }

    @Override
    public Watch watch(KeyRange keys, long fromRevision, WatchListener listener) {
      return real.watch(keys, fromRevision, listener);
    }

    @Override
    public Lease grant(Duration timeToLive) {
      return real.grant(timeToLive);
    }

    @Override
    public void close() {
      real.close();
    }
  }
}
