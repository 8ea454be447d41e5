package io.pika.manager.usage;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.Entry;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.RangeResult;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.TransactionResult;
import io.pika.core.meta.Write;
import io.pika.core.rpc.MeteredTable;
import io.pika.core.rpc.StoredSize;
import io.pika.core.rpc.UsageBatch;
import io.pika.core.rpc.UsageDay;
import io.pika.core.rpc.UsageMonth;
import io.pika.core.rpc.UsageSums;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Usage in the metadata store, with the monthly sums and table sizes cached. Every transaction compares the head key, so a write with an
 * unknown outcome cannot be overwritten from a stale cache. After a failed write, load a new ledger. One thread writes; any may read.
 */
final class Ledger {
  /** Each can take three writes. */
  static final int MAX_TABLES_PER_UPDATE = 32;

  private final MetadataStore store;
  private final Compare leads;
  private final Map<Integer, UsageMonth> months = new ConcurrentHashMap<>();
  private final Map<Integer, StoredSize> sizes = new ConcurrentHashMap<>();
  private long headRevision;

  Ledger(MetadataStore store, Compare leads) {
    this.store = store;
    this.leads = leads;
    headRevision = store.get(UsageRecords.HEAD).map(Entry::modRevision).orElse(0L);
    store.scan(UsageRecords.MONTHS, entry -> {
      UsageMonth month = UsageRecords.decode(entry.value(), UsageMonth.parser());
      months.put(month.getTenant(), month);
    });
    store.scan(UsageRecords.SIZES, entry -> {
      StoredSize size = UsageRecords.decode(entry.value(), StoredSize.parser());
      sizes.put(size.getTable().getId(), size);
    });
  }

  Set<Integer> tenants() {
    return months.keySet();
  }

  Collection<StoredSize> sizes() {
    return sizes.values();
  }

  StoredSize size(int table) {
    return sizes.getOrDefault(table, StoredSize.getDefaultInstance());
  }

  UsageMonth month(int tenant, long nowMs) {
    UsageMonth known = months.get(tenant);
    return Periods.advance(known == null ? UsageMonth.newBuilder().setTenant(tenant).build() : known, nowMs);
  }

  void scanDay(int day, @Nullable Integer tenant, Consumer<UsageDay> visitor) {
    store.scan(UsageRecords.days(day, tenant),
        entry -> visitor.accept(UsageRecords.decode(entry.value(), UsageDay.parser())));
  }

  /** Deletes one transaction's worth of the records before a day. Returns whether more are left. */
  boolean expire(int firstDay) {
    RangeResult expired = store.range(UsageRecords.before(firstDay), MetadataStore.MAX_OPERATIONS - 8);
    write(expired.entries().stream().<Write>map(entry -> new Write.Delete(entry.key())).toList());
    return expired.more();
  }

  void removeTenant(int tenant) {
    if (months.containsKey(tenant)) {
      write(List.of(new Write.Delete(UsageRecords.month(tenant))));
      months.remove(tenant);
    }
  }

  private void write(List<Write> writes) {
    if (writes.isEmpty()) {
      return;
    }
    List<Write> all = new ArrayList<>(writes);
    all.add(new Write.Put(UsageRecords.HEAD, Bytes.EMPTY));
    TransactionResult result = store.commit(
        new Transaction(List.of(leads, new Compare.ModRevision(UsageRecords.HEAD, headRevision)), all));
    if (!result.committed()) {
      throw new MetadataException(MetadataException.Kind.UNAVAILABLE,
          "another manager leads, or a delayed write has been applied");
    }
    headRevision = result.revision();
  }

  Update update(long nowMs) {
    return new Update(nowMs);
  }

  /** One transaction. */
  final class Update {
    private final long nowMs;
    private final List<Write> writes = new ArrayList<>();
    private final Map<Bytes, UsageDay.Builder> days = new HashMap<>();
    private final Map<Integer, UsageMonth> newMonths = new HashMap<>();
    private final Map<Integer, StoredSize> newSizes = new HashMap<>();

    private Update(long nowMs) {
      this.nowMs = nowMs;
    }

    /** Advances the sender's cursor. False if the batch was recorded before. */
    boolean claim(UsageBatch batch) {
      Bytes key = UsageRecords.cursor(batch.getHour() / Periods.HOURS_PER_DAY, batch.getIncarnation());
      long last = store.get(key)
          .map(entry -> UsageRecords.decode(entry.value(), UsageBatch.parser()).getSequence()).orElse(0L);
      if (batch.getSequence() <= last) {
        return false;
      }
      writes.add(new Write.Put(key,
          UsageRecords.encode(UsageBatch.newBuilder().setSequence(batch.getSequence()).build())));
      return true;
    }

    void add(MeteredTable table, UsageSums event, long atMs) {
      int hour = Periods.hour(atMs);
      UsageDay.Builder day = day(table, atMs);
      day.putHours(hour, Periods.add(day.getHoursOrDefault(hour, UsageSums.getDefaultInstance()), event,
          atMs % Periods.HOUR_MS));
      UsageMonth.Builder month = newMonths.getOrDefault(table.getTenant(), month(table.getTenant(), nowMs))
          .toBuilder();
      if (atMs >= month.getStartMs()) {
        month.setSums(Periods.add(month.getSums(), event, atMs - month.getStartMs()));
      }
      newMonths.put(table.getTenant(),
          month.setStoredBytes(month.getStoredBytes() + event.getGrowthBytes()).build());
    }

    /** At most once per table. Writes nothing unless the size or the name has changed. */
    void resize(MeteredTable table, long bytes) {
      StoredSize before = size(table.getId());
      if (bytes != before.getBytes() || (bytes > 0 && !table.equals(before.getTable()))) {
        add(table, UsageSums.newBuilder().setGrowthBytes(bytes - before.getBytes()).build(), nowMs);
        day(table, nowMs).setStoredBytes(bytes);
        newSizes.put(table.getId(), StoredSize.newBuilder().setTable(table).setBytes(bytes).build());
      }
    }

    private UsageDay.Builder day(MeteredTable table, long atMs) {
      return days.computeIfAbsent(UsageRecords.day(Periods.day(atMs), table), key -> store.get(key)
          .map(entry -> UsageRecords.decode(entry.value(), UsageDay.parser()).toBuilder())
          .orElseGet(UsageDay::newBuilder)).setTable(table);
    }

    /** Returns the tenants whose usage has changed. */
    Set<Integer> commit() {
      days.forEach((key, day) -> writes.add(new Write.Put(key, UsageRecords.encode(day.build()))));
      newMonths.forEach((tenant, month) -> writes
          .add(new Write.Put(UsageRecords.month(tenant), UsageRecords.encode(month))));
      newSizes.forEach((table, size) -> writes.add(size.getBytes() == 0
          ? new Write.Delete(UsageRecords.size(table))
          : new Write.Put(UsageRecords.size(table), UsageRecords.encode(size))));
      write(writes);
      months.putAll(newMonths);
      newSizes.forEach((table, size) -> sizes.compute(table, (_, _) -> size.getBytes() == 0 ? null : size));
      return newMonths.keySet();
    }
  }
}
