package io.pika.proxy.routing;

import io.pika.core.model.Table;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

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
 * Clients see it as a {@link ScanCursor}.
 */
final class ScanWalk implements RangeRouter.Answers {
  private static final int PLACE_BITS = ScanCursor.SLOT_SHIFT;
  private static final long DEFAULT_COUNT = 10;
  private static final int MAX_LEADERS = 16;

  private final RangeRouter ranges;
  private final ReplySink sink;
  private final List<Reply> found = new ArrayList<>();
  private RangeRouter.Call call;
  /** Index of COUNT's value in the command; 0: not given. */
  private final int countAt;
  private final long count;
  private int asked;

  ScanWalk(RangeRouter ranges, RangeRouter.Call call, ReplySink sink) {
    this.ranges = ranges;
    this.call = call;
    this.sink = sink;
    this.countAt = countAt(call.command());
    this.count = countAt == 0 ? DEFAULT_COUNT : Numbers.parseLong(call.command()[countAt]);
  }

  /** Only a sound one: what is not, the first leader refuses in Redis's words. */
  private static int countAt(byte[][] command) {
    int at = 0;
    for (int i = 2; i + 1 < command.length; i += 2) {
      boolean isCount = new String(command[i], StandardCharsets.ISO_8859_1).equalsIgnoreCase("COUNT");
      if (isCount && Numbers.isLong(command[i + 1])) {
        at = i + 1;
      }
    }
    return at;
  }

  void start() {
    byte[] cursor = call.command()[1];
    long from = ranges.cursors().fromClient(cursor(cursor));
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
    Reply.Err end = ranges.askFirst(call, slot, ranges.lastSlot(call), this);
    if (end != null) {
      fail(end);
    }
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
    Reply keys = ReplyReader.open(pair.get(1));
    if (cursor instanceof Reply.Bulk(byte[] digits) && keys instanceof Reply.Array(List<Reply> items)) {
      found.addAll(items);
      goOn(cursor(digits), to);
    } else {
      keys.release();
      fail(ReplyReader.NONSENSE);
    }
  }

  private void goOn(long cursor, int to) {
    asked++;
    if (cursor != 0) {
      finish(cursor);
    } else if (to >= ranges.lastSlot(call)) {
      finish(0);
    } else if (found.size() >= count || asked >= MAX_LEADERS) {
      finish((long) (to + 1) << PLACE_BITS);
    } else {
      byte[][] next = withCursor((long) (to + 1) << PLACE_BITS);
      if (countAt > 0) {
        next[countAt] = ascii(count - found.size());
      }
      call = call.with(next);
      ask(to + 1);
    }
  }

  private byte[][] withCursor(long cursor) {
    byte[][] command = call.command().clone();
    command[1] = ascii(cursor);
    return command;
  }

  private void finish(long cursor) {
    sink.reply(Reply.array(new Reply.Bulk(ascii(ranges.cursors().toClient(cursor))), new Reply.Array(found)));
  }

  private void fail(Reply error) {
    found.forEach(Reply::release);
    sink.reply(error);
  }

  private static byte[] ascii(long number) {
    return Long.toString(number).getBytes(StandardCharsets.US_ASCII);
  }
}
