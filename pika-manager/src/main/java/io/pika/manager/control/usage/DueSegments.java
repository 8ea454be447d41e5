package io.pika.manager.control.usage;

import io.pika.core.meta.Entry;
import io.pika.core.meta.KeyRange;
import io.pika.core.meta.RangeResult;
import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.UsageDay;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One pass over the records that should move to the object store, oldest first. Yesterday and today stay in the metadata store while it
 * has room, so that the default report also works without the object store. For one thread.
 */
public final class DueSegments {
  /** Today's records come back with each hour, so moving short ones would only grow the index. */
  private static final int MIN_HOURS_OF_TODAY = 8;

  private final Ledger ledger;
  private final Metering.Sources sources;
  private final long maxBytes;
  private final int today;
  private int day;
  private KeyRange rest;

  DueSegments(Ledger ledger, Metering.Sources sources, long maxBytes, int firstDay) {
    this.ledger = ledger;
    this.sources = sources;
    this.maxBytes = maxBytes;
    this.today = Periods.day(sources.nowMs().getAsLong());
    this.day = firstDay;
    this.rest = UsageRecords.days(day, null);
  }

  /** Reads the metadata store. */
  public Optional<Segment> next() {
    if (sources.state().config().featureLevel() < FeatureLevel.SAFEGUARDS) {
      return Optional.empty();
    }
    while (day <= lastDueDay()) {
      List<Entry> records = take();
      if (!records.isEmpty()) {
        Segment segment = new Segment(day, records);
        rest = segment.rest();
        return Optional.of(segment);
      }
      rest = UsageRecords.days(++day, null);
    }
    return Optional.empty();
  }

  private int lastDueDay() {
    if (ledger.bytes() > maxBytes / 8 * 5) {
      return today;
    }
    return ledger.bytes() > maxBytes / 4 ? today - 1 : today - 2;
  }

  private List<Entry> take() {
    List<Entry> records = new ArrayList<>();
    KeyRange keys = rest;
    while (true) {
      RangeResult page = ledger.range(keys, Ledger.MAX_WRITES);
      page.entries().stream().filter(this::isDue).limit(Ledger.MAX_WRITES - records.size())
          .forEach(records::add);
      if (!page.more() || records.size() == Ledger.MAX_WRITES) {
        return records;
      }
      keys = keys.behind(page.entries().getLast().key());
    }
  }

  private boolean isDue(Entry entry) {
    if (day < today) {
      return true;
    }
    UsageDay record = UsageRecords.decode(entry.value(), UsageDay.parser());
    return !UsageRecords.isHourRecord(entry.key()) && (record.getHoursCount() >= MIN_HOURS_OF_TODAY
        || sources.state().table(record.getTable().getId()) == null);
  }
}
