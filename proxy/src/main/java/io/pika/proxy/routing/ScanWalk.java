package io.pika.proxy.routing;

import io.pika.core.model.KeyRanges;
import io.pika.core.model.KeySpan;
import io.pika.core.model.Table;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * SCAN: walks the table's slots upwards, one leader at a time, until COUNT keys have been found or enough leaders
 * been asked. The cursor says where the walk stands, so it is right at every node and after slots have moved:
 *
 * <p>When the table gets more slots meanwhile, their keys come from slots before them: none is missed, some may come twice.
 *
 * <pre>
 * | slot 16 | place in the slot 48 |     place 0: the slot's beginning; only its leader understands others
 * </pre>
 *
 * Clients see it through {@link TableCursors}. A range table is walked in key order, and only where MATCH can find keys.
 */
final class ScanWalk implements RangeRouter.Answers {
  private static final int PLACE_BITS = ScanCursor.SLOT_SHIFT;
  private static final long DEFAULT_COUNT = 10;
  private static final int MAX_LEADERS = 16;

  private final RangeRouter ranges;
  private final ReplySink sink;
  private final TableCursors cursors;
  private final JoinedArrays found = new JoinedArrays();
  private RangeRouter.Call call;
  /** Index of COUNT's value in the command; 0: not given. */
  private final int countAt;
  private final long count;
  private int asked;
  /** The key ranges by which the last leader was asked; null for a hash table. */
  private @Nullable KeyRanges askedBy;

  ScanWalk(RangeRouter ranges, RangeRouter.Call call, ReplySink sink) {
    this.ranges = ranges;
    this.call = call;
    this.sink = sink;
    this.cursors = ranges.cursors(call);
    this.countAt = countAt(call.command());
    this.count = countAt == 0 ? DEFAULT_COUNT : Numbers.parseLong(call.command()[countAt]);
  }

  /** Only a sound one: what is not, the first leader refuses in Redis's words. */
  private static int countAt(byte[][] command) {
    int at = 0;
    for (int i = 2; i + 1 < command.length; i += optionLength(command[i])) {
      boolean isCount = new String(command[i], StandardCharsets.ISO_8859_1).equalsIgnoreCase("COUNT");
      if (isCount && Numbers.isLong(command[i + 1])) {
        at = i + 1;
      }
    }
    return at;
  }

  /** In arguments. */
  static int optionLength(byte[] option) {
    return new String(option, StandardCharsets.ISO_8859_1).equalsIgnoreCase("WITHTYPE") ? 1 : 2;
  }

  void start() {
    byte[] cursor = call.command()[1];
    long from = cursors.fromClient(cursor(cursor));
    if (from < 0) {
      sink.reply(Reply.error("ERR invalid cursor"));
    } else if (from >>> PLACE_BITS >= Table.MAX_SLOTS) {
      finish(0);
    } else if (from >>> PLACE_BITS > ranges.lastSlot(call)) {
      // From a node that knows of more slots. Their keys come from any of those that this one knows of.
      call = call.with(withCursor(0));
      ask(0);
    } else {
      call = call.with(withCursor(from));
      ask((int) (from >>> PLACE_BITS));
    }
  }

  /** Negative: none. Numbers of more than 63 bits are cursors to Redis, but never one of ours: past the end. */
  private static long cursor(byte[] text) {
    String digits = new String(text, StandardCharsets.ISO_8859_1);
    boolean number = !digits.isEmpty() && digits.length() <= 20
        && digits.chars().allMatch(c -> c >= '0' && c <= '9');
    if (!number) {
      return -1;
    }
    try {
      long cursor = Long.parseUnsignedLong(digits);
      return cursor < 0 ? Long.MAX_VALUE : cursor;
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  private void ask(int slot) {
    Table table = ranges.table(call);
    askedBy = table == null ? null : table.keyRanges();
    Reply.Err end = table == null || askedBy == null
        ? ranges.askFirst(call, slot, ranges.lastSlot(call), this)
        : askKeyRange(table, askedBy, slot);
    if (end != null) {
      fail(end);
    }
  }

  /** The epoch comes from the same table as the ranges, so an answer proves that the slot still had these bounds. */
  private Reply.@Nullable Err askKeyRange(Table table, KeyRanges keyRanges, int named) {
    Reply.Err end = ranges.end(call);
    if (end == null) {
      int index = keyRanges.indexOfSlot(named);
      int first = keyRanges.indexOf(CommandSpans.of(call.command()).start());
      int slot = keyRanges.ranges().get(Math.max(index, first)).slot();
      long place = index < first ? 0 : cursor(call.command()[1]) % (1L << PLACE_BITS);
      call = call.with(withCursor(((long) slot << PLACE_BITS) + place));
      ranges.ask(call, table.range(slot).part(slot, slot), this);
    }
    return end;
  }

  /** The slot to scan after this one; -1 at the end. */
  private int after(int slot) {
    if (askedBy == null) {
      return slot < ranges.lastSlot(call) ? slot + 1 : -1;
    }
    KeySpan scanned = askedBy.span(askedBy.indexOfSlot(slot));
    byte[] next = scanned.end().array();
    return scanned.hasEnd() && CommandSpans.of(call.command()).contains(next) ? askedBy.slot(next) : -1;
  }

  @Override
  public void turnedBack(int from, int to) {
    ask(from);
  }

  @Override
  public void answered(int from, int to, Reply reply) {
    if (reply instanceof Reply.Err) {
      fail(reply);
      return;
    }
    if (!(reply instanceof Reply.Array(List<Reply> pair)) || pair.size() != 2) {
      reply.release();
      fail(ReplyReader.NONSENSE);
      return;
    }
    Reply cursor = ReplyReader.open(pair.get(0));
    if (found.add(pair.get(1)) && cursor instanceof Reply.Bulk(byte[] digits)) {
      goOn(cursor(digits), to);
    } else {
      cursor.release();
      fail(ReplyReader.NONSENSE);
    }
  }

  private void goOn(long cursor, int to) {
    asked++;
    int following = after(to);
    if (cursor != 0) {
      finish(cursor);
    } else if (following < 0) {
      finish(0);
    } else if (found.count() >= count || asked >= MAX_LEADERS) {
      finish((long) following << PLACE_BITS);
    } else {
      byte[][] next = withCursor((long) following << PLACE_BITS);
      if (countAt > 0) {
        next[countAt] = ascii(count - found.count());
      }
      call = call.with(next);
      ask(following);
    }
  }

  private byte[][] withCursor(long cursor) {
    byte[][] command = call.command().clone();
    command[1] = ascii(cursor);
    return command;
  }

  private void finish(long cursor) {
    sink.reply(Reply.array(new Reply.Bulk(ascii(cursors.toClient(cursor))), found.join(call.protocol())));
  }

  private void fail(Reply error) {
    found.release();
    sink.reply(error);
  }

  private static byte[] ascii(long number) {
    return Long.toString(number).getBytes(StandardCharsets.US_ASCII);
  }
}
