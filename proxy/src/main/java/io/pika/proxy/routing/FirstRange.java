package io.pika.proxy.routing;

import io.pika.proxy.protocol.Reply;

/** Asks the leader of one slot about that slot and the rest of its range, following changes of leader. */
record FirstRange(RangeRouter ranges, RangeRouter.Call call, ReplySink sink) implements RangeRouter.Answers {
  @Override
  public void answered(int from, int to, Reply reply) {
    sink.reply(reply);
  }

  @Override
  public void turnedBack(int from, int to) {
    ask(from);
  }

  void ask(int slot) {
    Reply.Err end = ranges.askFirst(call, slot, ranges.lastSlot(call), this);
    if (end != null) {
      sink.reply(end);
    }
  }
}
