package io.pika.node.history;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.settings.TimeText;
import io.pika.node.isolation.PatternBudgets;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.ChangeRows;
import io.pika.node.storage.format.ChangeRows.Position;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects the reply to one PKCHANGES. Refusals are a {@link RefusalException}. For one thread at a time. */
final class ChangeReader {
  private static final int MAX_REPLY_BYTES = 1 << 20;
  private static final long TIME_SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  /** A consumer that starts at the oldest change needs time to get ahead of the window: this part of its length. */
  private static final int GRACE_DIVISOR = 10;

  private final ChangeFeed feed;
  private final LogId log;
  private final ChangeQuery query;
  private final ChangeCursors cursors;
  private final Supplier<Predicate<byte[]>> readable;
  private final List<Reply> changes = new ArrayList<>();
  /** Null until a time or {@code $} has been resolved. */
  private @Nullable Position position;
  private long bytes;
  private long skipped;
  private long startedNanos;
  private boolean endsWithinPage;

  ChangeReader(ChangeFeed feed, LogId log, ChangeQuery query, ChangeCursors cursors,
      Supplier<Predicate<byte[]>> readable) {
    this.feed = feed;
    this.log = log;
    this.query = query;
    this.cursors = cursors;
    this.readable = readable;
  }

  /** Returns whether the query continues from a cursor. If so, takes the changes that an earlier call has left. */
  boolean resume(Table table) {
    position = cursors.parse(query.from()).orElse(null);
    ChangePage kept = position == null ? null : removeKeptPage(position);
    if (kept != null) {
      startedNanos = System.nanoTime();
      take(table, kept);
    }
    return position != null;
  }

  private @Nullable ChangePage removeKeptPage(Position from) {
    return feed.pages.asMap().remove(new ChangeFeed.PageStart(log, from));
  }

  /** The reply is full and more changes follow, so the end of the log is not needed. */
  boolean endsWithinPage() {
    return endsWithinPage;
  }

  /** Reads towards a committed end, until the reply is full or the time slice is over. */
  void read(Table table, long end) throws StorageException {
    startedNanos = System.nanoTime();
    if (position == null) {
      take(table, firstPage(table, end));
    }
    while (offset() < end && !isFull()) {
      Position from = requireNonNull(position);
      ChangePage kept = removeKeptPage(from);
      ChangePage page = kept == null ? feed.source.read(table, from, end) : kept;
      take(table, page);
      if (endsWithinPage && page instanceof ChangePage.Found found && found.next().offset() < end) {
        feed.readAhead(table, new ChangeFeed.PageStart(log, found.next()), end);
      }
    }
  }

  private ChangePage firstPage(Table table, long end) throws StorageException {
    long fromMs = windowStartMs(table, 0);
    if (query.from().equals("0")) {
      ChangePage page = feed.source.read(table, new ChangeRows.After(fromMs), end);
      return page instanceof ChangePage.Expired(long startMs)
          ? feed.source.read(table, new ChangeRows.After(startMs), end)
          : page;
    }
    OptionalLong timeMs = query.from().equals("$") ? OptionalLong.empty() : parseTime();
    if (timeMs.isEmpty()) {
      return new ChangePage.Found(List.of(), new Position(end, 0), 0);
    }
    if (timeMs.getAsLong() > feed.clock.millis()) {
      throw new RefusalException("ERR that time is in the future; a time without an offset is UTC");
    }
    return timeMs.getAsLong() < fromMs
        ? new ChangePage.Expired(fromMs)
        : feed.source.read(table, new ChangeRows.After(timeMs.getAsLong()), end);
  }

  private OptionalLong parseTime() {
    try {
      return TimeText.pastMs(query.from(), feed.clock.millis());
    } catch (IllegalArgumentException malformed) {
      throw new RefusalException(
          "ERR invalid cursor; use one from a reply, 0, $, a time such as 2030-01-31T09:30:00Z, or an age such as 10m");
    }
  }

  private void take(Table table, ChangePage page) {
    switch (page) {
      case ChangePage.Expired(long startMs) -> throw tooOld(table, startMs);
      case ChangePage.Found found -> {
        long retentionMs = requireNonNull(table.serverless()).retentionMs();
        long oldestMs = feed.clock.millis() - retentionMs - retentionMs / GRACE_DIVISOR;
        if (!found.changes().isEmpty() && found.changes().getFirst().timeMs() < oldestMs) {
          throw tooOld(table, 0);
        }
        collect(found);
      }
    }
  }

  private void collect(ChangePage.Found page) {
    Predicate<byte[]> permitted = readable.get();
    int taken = 0;
    for (Change change : page.changes()) {
      byte[] key = change.key();
      if (key == null
          || (query.pattern().matches(key, PatternBudgets.ofDefaultTenant()) && permitted.test(key))) {
        changes.add(change.toReply(cursors.format(change.next()), key));
        bytes += change.bytes();
      } else {
        skipped++;
      }
      if (++taken < page.changes().size() && isFull()) {
        position = change.next();
        feed.pages.put(new ChangeFeed.PageStart(log, position), page.from(taken));
        endsWithinPage = true;
        return;
      }
    }
    position = page.next();
  }

  private boolean isFull() {
    return changes.size() >= query.count() || bytes >= MAX_REPLY_BYTES
        || System.nanoTime() - startedNanos > TIME_SLICE_NANOS;
  }

  private long windowStartMs(Table table, long storedFromMs) {
    Serverless history = requireNonNull(table.serverless());
    return Math.max(Math.max(storedFromMs, history.historyFromMs()),
        feed.clock.millis() - history.retentionMs());
  }

  private RefusalException tooOld(Table table, long storedFromMs) {
    return new RefusalException("STALECURSOR changes are retained only from "
        + Instant.ofEpochMilli(windowStartMs(table, storedFromMs))
        + "; start there with the cursor 0, or take the cursor $ and copy the table again");
  }

  long offset() {
    return requireNonNull(position).offset();
  }

  boolean isEmpty() { return changes.isEmpty(); }

  long skipped() {
    return skipped;
  }

  /** The next cursor, the changes, and whether the log has more. */
  Reply reply(long end) {
    feed.delivered.add(changes.size());
    return Reply.array(Reply.bulk(cursors.format(requireNonNull(position))), Reply.array(changes),
        Reply.of(offset() < end ? 1 : 0));
  }
}
