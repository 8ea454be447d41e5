package io.pika.cli.mirror;

import static io.pika.cli.mirror.Words.ascii;

import io.pika.cli.transfer.StreamWrites;
import io.pika.proxy.rdb.StreamDump;
import io.pika.proxy.rdb.StreamDump.Consumer;
import io.pika.proxy.rdb.StreamDump.Entry;
import io.pika.proxy.rdb.StreamDump.Facts;
import io.pika.proxy.rdb.StreamDump.Group;
import io.pika.proxy.rdb.StreamDump.Pending;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the pending entries whose messages were deleted or trimmed. XCLAIM FORCE creates one only for a message that exists, so a
 * placeholder is added for each, and deleted after the claims.
 */
final class PendingPlaceholders implements StreamDump.Sink {
  private static final List<byte[]> FIELDS = List.of(ascii("x"), ascii("y"));

  private final StreamWrites writes;
  private final NavigableSet<StreamDump.Id> unseen;
  private final List<StreamDump.Id> placeholders = new ArrayList<>();
  private @Nullable Facts facts;

  PendingPlaceholders(StreamWrites writes, NavigableSet<StreamDump.Id> pendingIds) {
    this.writes = writes;
    this.unseen = pendingIds;
  }

  @Override
  public void entry(Entry entry) {
    unseen.remove(entry.id());
    fillUpTo(entry.id());
    writes.entry(entry);
  }

  @Override
  public void facts(Facts told) {
    fillUpTo(told.last());
    facts = told;
    // XSETID refuses a count below the stream's length, which includes the placeholders for now.
    writes.facts(new Facts(told.length(), told.last(), told.first(), told.largestDeleted(),
        told.added() + placeholders.size()));
  }

  private void fillUpTo(StreamDump.Id last) {
    while (!unseen.isEmpty() && unseen.first().compareTo(last) <= 0) {
      placeholders.add(unseen.removeFirst());
      writes.entry(new Entry(placeholders.getLast(), FIELDS));
    }
  }

  @Override
  public void group(Group group) {
    writes.group(group);
  }

  @Override
  public void pending(Pending pending) {
    writes.pending(pending);
  }

  @Override
  public void consumer(Consumer consumer) {
    writes.consumer(consumer);
  }

  @Override
  public boolean owned(StreamDump.Id id) {
    return writes.owned(id);
  }

  @Override
  public boolean released(StreamDump.Id id) {
    return writes.released(id);
  }

  void end() {
    if (facts != null && !placeholders.isEmpty()) {
      placeholders.forEach(writes::delete);
      writes.facts(facts);
    }
  }
}
