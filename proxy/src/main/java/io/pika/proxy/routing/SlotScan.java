package io.pika.proxy.routing;

import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** SLOTSSCAN of Codis and Pika, {@code slot cursor [MATCH pattern] [COUNT n]}: a SCAN of one slot, at its leader. */
final class SlotScan implements RangeRouter.Answers {
  private final RangeRouter ranges;
  private final RangeRouter.Call call;
  private final ReplySink sink;

  private SlotScan(RangeRouter ranges, RangeRouter.Call call, ReplySink sink) {
    this.ranges = ranges;
    this.call = call;
    this.sink = sink;
  }

  static void start(RangeRouter ranges, RangeRouter.Call call, int slots, ReplySink sink) {
    byte[] slot = call.command()[1];
    boolean known = Numbers.isLong(slot) && Numbers.parseLong(slot) >= 0 && Numbers.parseLong(slot) < slots;
    if (!known) {
      sink.reply(RouteErrors.noSuchSlot(slots));
      return;
    }
    int number = (int) Numbers.parseLong(slot);
    byte[][] scan = scan(call.command());
    if (Numbers.isLong(scan[1])) {
      scan[1] = Numbers.format(ranges.cursors().fromClient(Numbers.parseLong(scan[1])));
    }
    new SlotScan(ranges, call.with(scan), sink).turnedBack(number, number);
  }

  private static byte[][] scan(byte[][] command) {
    byte[][] scan = new byte[command.length - 1][];
    scan[0] = Command.SCAN.redisName().getBytes(StandardCharsets.US_ASCII);
    System.arraycopy(command, 2, scan, 1, scan.length - 1);
    return scan;
  }

  @Override
  public void answered(int from, int to, Reply reply) {
    if (reply instanceof Reply.Array(List<Reply> page) && page.size() == 2) {
      Reply cursor = ReplyReader.open(page.getFirst());
      if (cursor instanceof Reply.Bulk(byte[] digits) && Numbers.isLong(digits)) {
        cursor = Reply.bulk(Numbers.format(ranges.cursors().toClient(Numbers.parseLong(digits))));
      }
      sink.reply(Reply.array(cursor, page.getLast()));
    } else {
      sink.reply(reply);
    }
  }

  @Override
  public void turnedBack(int from, int to) {
    Reply.Err end = ranges.askFirst(call, from, to, this);
    if (end != null) {
      sink.reply(end);
    }
  }
}
