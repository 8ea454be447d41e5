package io.pika.proxy.routing;

import io.pika.core.model.KeyRanges;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leaders of all slots of a table, some at a time, and collects what they answer. When the table gets more slots meanwhile,
 * a new one is asked if the slot that its keys were in has not answered before. A range table is asked only where the command can find keys.
 */
final class EveryRange implements RangeRouter.Answers {
  /** A table in many pieces must not flood its leaders. */
  private static final int AT_ONCE = 64;
  private static final int EXACT = Integer.MAX_VALUE;
  /** About what an element takes besides its content. */
  private static final int ELEMENT_BYTES = 8;

  private final RangeRouter ranges;
  private final RangeRouter.Call call;
  private final long maxBytes;
  private final Consumer<Result> whenAll;
  /** Slots that have not been asked for, or were turned back. */
  private final ArrayDeque<Slots> open = new ArrayDeque<>();
  /** By the first slot of those that are asked for now: see {@link Slots}. */
  private final Map<Integer, Integer> tableSlots = new HashMap<>();
  private final List<Part> parts = new ArrayList<>();
  private final AtomicInteger reasonsToGoOn = new AtomicInteger();
  private int asked;
  private long bytes;
  private boolean ended;
  /** The key ranges by which the slots were chosen; null for a hash table. */
  private @Nullable KeyRanges chosenBy;
  private @Nullable Function<List<Reply>, Reply> reducer;
  private final @Nullable DeleteLimit limit;

  /** @param tableSlots how many the table had when these stood for all keys that they are asked about; {@link #EXACT}: for theirs alone */
  private record Slots(int from, int to, int tableSlots) {}

  record Part(int from, int to, Reply reply) {}

  /**
   * @param parts in the order of their slots; whoever is told owns the replies
   * @param tooLong some were not asked, since the answers had more than the allowed bytes already
   */
  record Result(List<Part> parts, boolean tooLong) {
    List<Reply> replies() {
      return parts.stream().map(Part::reply).toList();
    }
  }

  EveryRange(RangeRouter ranges, RangeRouter.Call call, long maxBytes, Consumer<Result> whenAll) {
    this.ranges = ranges;
    this.call = ranges.identified(call);
    this.maxBytes = maxBytes;
    this.whenAll = whenAll;
    this.limit = call.is(Command.PKPATTERNMATCHDEL) ? DeleteLimit.of(call.command()) : null;
  }

  /** Instead of giving up when the replies exceed the limit, replaces them with one of about half the limit. */
  synchronized EveryRange reducing(Function<List<Reply>, Reply> toHalf) {
    reducer = toHalf;
    return this;
  }

  void askAll() {
    synchronized (this) {
      Table table = ranges.table(call);
      chosenBy = table == null ? null : table.keyRanges();
      if (chosenBy == null) {
        int last = Math.max(0, ranges.lastSlot(call));
        open.add(new Slots(0, last, last + 1));
      } else {
        addRuns(chosenBy.slotsOf(CommandSpans.of(call.command())));
      }
    }
    goOn();
  }

  private void addRuns(List<Integer> slots) {
    for (int slot : slots) {
      boolean continues = !open.isEmpty() && open.getLast().to() + 1 == slot;
      open.add(new Slots(continues ? open.removeLast().from() : slot, slot, EXACT));
    }
  }

  /** After a split or merge, a read starts over. A deletion continues wherever the keys that it has not reached are now. */
  private void chooseAgain(KeyRanges before, KeyRanges now) {
    List<Integer> slots;
    if (call.is(Command.FLUSHDB) || call.is(Command.FLUSHALL) || call.is(Command.PKPATTERNMATCHDEL)) {
      slots = open.stream().flatMap(run -> IntStream.rangeClosed(run.from(), run.to()).boxed())
          .flatMap(slot -> now.slotsOf(before.span(before.indexOfSlot(slot))).stream()).distinct().toList();
    } else {
      parts.forEach(part -> part.reply().release());
      parts.clear();
      bytes = 0;
      slots = now.slotsOf(CommandSpans.of(call.command()));
    }
    open.clear();
    addRuns(slots);
    chosenBy = now;
  }

  /** Asks for some slots only, each by itself. */
  void ask(List<Integer> slots) {
    synchronized (this) {
      slots.forEach(slot -> open.add(new Slots(slot, slot, EXACT)));
    }
    goOn();
  }

  @Override
  public void answered(int from, int to, Reply reply) {
    PartlyDone partly = PartlyDone.of(reply);
    if (partly != null) {
      synchronized (this) {
        parts.add(new Part(from, partly.next() - 1, partly.soFar()));
      }
      askAgain(from, partly.next(), to);
      return;
    }
    synchronized (this) {
      asked--;
      collect(from, to, reply);
    }
    goOn();
  }

  @Override
  public void turnedBack(int from, int to) {
    askAgain(from, from, to);
  }

  /** @param first of the slots that were asked for */
  private void askAgain(int first, int from, int to) {
    synchronized (this) {
      asked--;
      open.addFirst(new Slots(from, to, tableSlots.getOrDefault(first, EXACT)));
    }
    goOn();
  }

  /** An answer may come within the call that asks: whoever is here already goes on for it, or thousands of them would fill the stack. */
  private void goOn() {
    if (reasonsToGoOn.getAndIncrement() == 0) {
      do {
        askWhatIsOpen();
      } while (reasonsToGoOn.decrementAndGet() > 0);
    }
  }

  private void askWhatIsOpen() {
    for (SlotRange next = next(); next != null; next = next()) {
      ranges.ask(limit == null ? call : call.with(limit.commandAfter(repliesSoFar())), next, this);
    }
    Result result = resultIfAll();
    if (result != null) {
      whenAll.accept(result);
    }
  }

  private synchronized List<Reply> repliesSoFar() {
    return parts.stream().map(Part::reply).toList();
  }

  private synchronized @Nullable SlotRange next() {
    while (asked < (limit == null ? AT_ONCE : 1) && !open.isEmpty()) {
      if (limit != null && limit.left(repliesSoFar()) <= 0) {
        open.clear();
        return null;
      }
      Reply.Err end = ranges.end(call);
      Table table = ranges.table(call);
      KeyRanges current = table == null ? null : table.keyRanges();
      if (chosenBy != null && current != null && current.version() != chosenBy.version()) {
        if (asked > 0) {
          return null;
        }
        chooseAgain(chosenBy, current);
        continue;
      }
      Slots slots = open.remove();
      List<SlotRange> cut = RangeRouter.ranges(table, slots.from(), slots.to());
      if (end == null && table != null && !cut.isEmpty()) {
        SlotRange first = cut.getFirst();
        int now = slots.tableSlots() == EXACT ? EXACT : table.slots();
        addNew(slots, now);
        if (first.to() < slots.to()) {
          open.addFirst(new Slots(first.to() + 1, slots.to(), now));
        }
        tableSlots.put(first.from(), now);
        asked++;
        return first;
      }
      parts.add(new Part(slots.from(), slots.to(), end == null ? RouteErrors.DROPPED : end));
    }
    return null;
  }

  /** Slots that have come since, with keys out of these. */
  private void addNew(Slots slots, int now) {
    for (int added = slots.tableSlots(); added < now; added++) {
      int origin = Table.origin(added);
      if (origin >= slots.from() && origin <= slots.to()) {
        open.add(new Slots(added, added, added + 1));
      }
    }
  }

  private void collect(int from, int to, Reply reply) {
    parts.add(new Part(from, to, reply));
    if (reply instanceof Reply.Raw keys) {
      bytes += keys.bytes().readableBytes();
    } else if (reply instanceof Reply.Array(List<Reply> items)) {
      for (Reply item : items) {
        bytes += ELEMENT_BYTES + switch (item) {
          case Reply.Raw raw -> raw.bytes().readableBytes();
          case Reply.Bulk bulk -> bulk.bytes().length;
          default -> 0;
        };
      }
    }
    if (bytes > maxBytes && reducer != null) {
      Reply reduced = reducer.apply(parts.stream().map(Part::reply).toList());
      parts.clear();
      parts.add(new Part(from, to, reduced));
      bytes = maxBytes / 2;
    } else if (bytes > maxBytes) {
      open.clear();
    }
  }

  private synchronized @Nullable Result resultIfAll() {
    if (ended || asked > 0 || !open.isEmpty()) {
      return null;
    }
    ended = true;
    RequestId id = call.id();
    if (id != null) {
      id.close();
      parts.replaceAll(part -> new Part(part.from(), part.to(), id.qualify(part.reply())));
    }
    KeyRanges order = call.is(Command.KEYS) ? chosenBy : null;
    parts.sort(Comparator.comparingInt(part -> order == null ? part.from() : order.indexOfSlot(part.from())));
    return new Result(parts, bytes > maxBytes);
  }
}
