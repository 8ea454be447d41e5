package io.pika.manager.control.usage;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.Entry;
import io.pika.core.meta.KeyRange;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Usage in the metadata store, with the monthly sums and table sizes cached. Every transaction compares the head key, so a write with an
 * unknown outcome cannot be overwritten from a stale cache. After a failed write, load a new ledger. One thread writes; any may read.
 */
final class Ledger {
  /** Each can take three writes. */
  static final int MAX_TABLES_PER_UPDATE = 32;
  /** Leaves room for the head, the compares and an index entry. */
  static final int MAX_WRITES = MetadataStore.MAX_OPERATIONS - 8;

  /** Where the usage of the current hour is written. */
  enum OpenHour {
    DAY_RECORD, HOUR_RECORD
  }

  private final MetadataStore store;
  private final Compare leads;
  private final Map<Integer, UsageMonth> months = new ConcurrentHashMap<>();
  private final Map<Integer, StoredSize> sizes = new ConcurrentHashMap<>();
  private final AtomicLong moves = new AtomicLong();
  private long headRevision;
  private volatile long bytes;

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
    LongAdder stored = new LongAdder();
    store.scan(UsageRecords.DAYS, entry -> stored.add(UsageRecords.footprint(entry.key(), entry.value())));
    bytes = stored.sum();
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

  /** The footprint of everything that is kept by day. */
  long bytes() {
    return bytes;
  }

  /** Is odd while a record moves to another day, and changes with each such move. A reader of several days may have missed it. */
  long moves() {
    return moves.get();
  }

  /** Visits the day's records in the metadata store, and returns the objects that held the others at that instant. */
  List<String> scanDay(int day, @Nullable Integer tenant, Consumer<UsageDay> visitor) {
    long revision = store.scan(UsageRecords.days(day, tenant),
        entry -> visitor.accept(UsageRecords.decode(entry.value(), UsageDay.parser())));
    List<String> objects = new ArrayList<>();
    store.scan(UsageRecords.archives(day, tenant == null ? 0 : tenant), entry -> {
      UsageRecords.Archived archived = UsageRecords.archived(entry);
      if (entry.createRevision() <= revision && (tenant == null || archived.firstTenant() <= tenant)) {
        objects.add(archived.object());
      }
    });
    return objects;
  }

  RangeResult range(KeyRange keys, int limit) {
    return store.range(keys, limit);
  }

  /** Deletes one transaction's worth of the records before a day. Returns whether more are left. */
  boolean expire(int firstDay) {
    RangeResult expired = store.range(UsageRecords.before(firstDay), MAX_WRITES);
    write(deletes(expired.entries()), expired.entries());
    return expired.more();
  }

  boolean isIndexed(Segment segment, String object) {
    return store.get(UsageRecords.archive(segment, object)).isPresent();
  }

  /** Replaces the segment's records by an index entry. False if one of them has changed, or if the object is in the index already. */
  boolean archive(Segment segment, String object) {
    List<Entry> records = segment.entries();
    Set<Entry> changed = new HashSet<>(records);
    store.scan(new KeyRange(records.getFirst().key(), segment.rest().from()), changed::remove);
    if (!changed.isEmpty() || isIndexed(segment, object)) {
      return false;
    }
    List<Write> writes = new ArrayList<>(deletes(records));
    writes.add(new Write.Put(UsageRecords.archive(segment, object), UsageRecords.NO_MESSAGE));
    write(writes, records);
    return true;
  }

  private static List<Write> deletes(List<Entry> entries) {
    return entries.stream().<Write>map(entry -> new Write.Delete(entry.key())).toList();
  }

  void removeTenant(int tenant) {
    if (months.containsKey(tenant)) {
      write(List.of(new Write.Delete(UsageRecords.month(tenant))), List.of());
      months.remove(tenant);
    }
  }

  /** The replaced entries are those in {@link UsageRecords#DAYS} that the writes overwrite or delete. */
  private void write(List<Write> writes, List<Entry> replaced) {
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
    long total = bytes;
    for (Write write : writes) {
      if (write instanceof Write.Put put && UsageRecords.DAYS.contains(put.key())) {
        total += UsageRecords.footprint(put.key(), put.value());
      }
    }
    bytes = total
        - replaced.stream().mapToLong(entry -> UsageRecords.footprint(entry.key(), entry.value())).sum();
  }

  Edit edit(List<Entry> known) {
    return new Edit(known);
  }

  Update update(long nowMs, OpenHour openHour) {
    return new Update(nowMs, openHour);
  }

  /** Changes records of tables in one transaction. */
  final class Edit {
    private final Map<Bytes, Optional<Entry>> before = new HashMap<>();
    /** A record without a table is deleted. */
    private final Map<Bytes, UsageDay> after = new HashMap<>();
    private boolean crossesDays;

    private Edit(List<Entry> known) {
      known.forEach(entry -> before.put(entry.key(), Optional.of(entry)));
    }

    private Optional<Entry> stored(Bytes key) {
      return before.computeIfAbsent(key, store::get);
    }

    /** Empty if there is no such record. */
    UsageDay get(Bytes key) {
      UsageDay changed = after.get(key);
      return changed != null
          ? changed
          : stored(key).map(entry -> UsageRecords.decode(entry.value(), UsageDay.parser()))
              .orElse(UsageDay.getDefaultInstance());
    }

    void put(Bytes key, UsageDay record) {
      after.put(key, record);
    }

    /** Deletes one record and writes another, which must include its usage. */
    void replace(Bytes from, Bytes to, UsageDay record) {
      after.put(from, UsageDay.getDefaultInstance());
      after.put(to, record);
      crossesDays |= UsageRecords.dayOf(from) != UsageRecords.dayOf(to);
    }

    void commit() {
      commit(new ArrayList<>(), new ArrayList<>());
    }

    private void commit(List<Write> writes, List<Entry> replaced) {
      after.forEach((key, record) -> {
        Bytes value = UsageRecords.encode(record);
        if (!stored(key).map(entry -> entry.value().equals(value)).orElse(false)) {
          writes.add(record.hasTable() ? new Write.Put(key, value) : new Write.Delete(key));
          stored(key).ifPresent(replaced::add);
        }
      });
      // After a failure it stays odd, because the write may still be applied.
      moves.addAndGet(crossesDays ? 1 : 0);
      write(writes, replaced);
      moves.addAndGet(crossesDays ? 1 : 0);
    }
  }

  /** One transaction. */
  final class Update {
    private final long nowMs;
    private final OpenHour openHour;
    private final List<Write> writes = new ArrayList<>();
    private final List<Entry> replaced = new ArrayList<>();
    private final Edit records = new Edit(List.of());
    private final Map<Integer, UsageMonth> newMonths = new HashMap<>();
    private final Map<Integer, StoredSize> newSizes = new HashMap<>();

    private Update(long nowMs, OpenHour openHour) {
      this.nowMs = nowMs;
      this.openHour = openHour;
    }

    /** Advances the sender's cursor. False if the batch was recorded before. */
    boolean claim(UsageBatch batch) {
      Bytes key = UsageRecords.cursor(batch.getHour() / Periods.HOURS_PER_DAY, batch.getIncarnation());
      Optional<Entry> cursor = store.get(key);
      long last = cursor
          .map(entry -> UsageRecords.decode(entry.value(), UsageBatch.parser()).getSequence()).orElse(0L);
      if (batch.getSequence() <= last) {
        return false;
      }
      cursor.ifPresent(replaced::add);
      writes.add(new Write.Put(key,
          UsageRecords.encode(UsageBatch.newBuilder().setSequence(batch.getSequence()).build())));
      return true;
    }

    void add(MeteredTable table, UsageSums event, long atMs) {
      int hour = Periods.hour(atMs);
      change(table, hour, day -> day.putHours(hour, Periods
          .add(day.getHoursOrDefault(hour, UsageSums.getDefaultInstance()), event, atMs % Periods.HOUR_MS)));
      UsageMonth.Builder month = newMonths.getOrDefault(table.getTenant(), month(table.getTenant(), nowMs))
          .toBuilder();
      if (atMs >= month.getStartMs()) {
        month.setSums(Periods.add(month.getSums(), event, atMs - month.getStartMs()));
      }
      newMonths.put(table.getTenant(),
          month.setStoredBytes(month.getStoredBytes() + event.getGrowthBytes()).build());
    }

    /** At most once per table. Writes nothing unless the size or the name has changed. */
    void resize(MeteredTable table, long storedBytes) {
      StoredSize before = size(table.getId());
      if (storedBytes != before.getBytes() || (storedBytes > 0 && !table.equals(before.getTable()))) {
        add(table, UsageSums.newBuilder().setGrowthBytes(storedBytes - before.getBytes()).build(), nowMs);
        change(table, Periods.hour(nowMs), day -> day.setStoredBytes(storedBytes));
        newSizes.put(table.getId(), StoredSize.newBuilder().setTable(table).setBytes(storedBytes).build());
      }
    }

    private void change(MeteredTable table, int hour, UnaryOperator<UsageDay.Builder> change) {
      Bytes key = openHour == OpenHour.HOUR_RECORD && hour == Periods.hour(nowMs)
          ? UsageRecords.hour(hour, table)
          : UsageRecords.day(hour / Periods.HOURS_PER_DAY, table);
      records.put(key, change.apply(records.get(key).toBuilder().setTable(table)).build());
    }

    /** Returns the tenants whose usage has changed. */
    Set<Integer> commit() {
      newMonths.forEach((tenant, month) -> writes
          .add(new Write.Put(UsageRecords.month(tenant), UsageRecords.encode(month))));
      newSizes.forEach((table, size) -> writes.add(size.getBytes() == 0
          ? new Write.Delete(UsageRecords.size(table))
          : new Write.Put(UsageRecords.size(table), UsageRecords.encode(size))));
      records.commit(writes, replaced);
      months.putAll(newMonths);
      newSizes.forEach((table, size) -> sizes.compute(table, (_, _) -> size.getBytes() == 0 ? null : size));
      return newMonths.keySet();
    }
  }
}
