package io.pika.proxy.routing;

import io.pika.core.model.Table;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Commands over a whole table: asks the leaders of its slots and puts their answers together. */
final class Broadcast {
  private static final long COUNT_MS = 3_600_000;

  private final RangeRouter ranges;
  private final RandomGenerator random;
  private final RouterOptions options;

  Broadcast(RangeRouter ranges, RandomGenerator random, RouterOptions options) {
    this.ranges = ranges;
    this.random = random;
    this.options = options;
  }

  /** Takes over the request. */
  void route(Table table, Request request, int protocol, ReplySink sink) {
    RangeRouter.Call call = ranges.call(table, request, protocol);
    Command command = request.command();
    request.release();
    switch (command) {
      case COMPACT, COMPACTRANGE -> everywhere(call, result -> sink.reply(allOk(result)));
      case DBSIZE -> count(call, sink);
      case FLUSHDB, FLUSHALL -> everywhere(call, result -> sink.reply(allOk(result)));
      case KEYS -> everywhere(call, result -> sink.reply(keys(result, protocol)));
      case PKSEARCH -> everywhere(call, result -> sink.reply(concatenated(result)));
      case RANDOMKEY -> everywhere(call.with(Command.DBSIZE),
          result -> new RandomKeyWalk(ranges, call, random, sink).start(result));
      case SCAN -> new ScanWalk(ranges, call, sink).start();
      case PKPATTERNMATCHDEL -> everywhere(call, result -> sink.reply(sumOfWrites(result)));
      case PKSCANRANGE, PKRSCANRANGE, SCANX ->
        ordered(call, sink);
      case WAIT -> everywhere(call, result -> sink.reply(fewest(result)));
      case SLOTSDEL -> slotsDelete(call, table.slots(), sink);
      case SLOTSINFO -> slotsInfo(call, table.slots(), sink);
      case SLOTSSCAN -> SlotScan.start(ranges, call, table.slots(), sink);
      case null, default -> throw new IllegalArgumentException("not over a whole table: " + command);
    }
  }

  private void everywhere(RangeRouter.Call call, Consumer<EveryRange.Result> whenAll) {
    new EveryRange(ranges, call, options.maxReplyBytes(), whenAll).askAll();
  }

  /** With a word behind it, of each type: all keys are walked over, which may take long. */
  private void count(RangeRouter.Call call, ReplySink sink) {
    if (call.command().length == 1) {
      everywhere(call, result -> sink.reply(sum(result)));
    } else {
      everywhere(call.longer(COUNT_MS), result -> sink.reply(sums(result)));
    }
  }

  private static Reply sums(EveryRange.Result result) {
    Reply error = Merge.firstError(result.replies(), false);
    return error == null ? Merge.sums(result.replies()) : error;
  }

  private void slotsDelete(RangeRouter.Call call, int slots, ReplySink sink) {
    List<Integer> named = SlotsDelete.named(call.command(), slots);
    if (named == null) {
      sink.reply(RouteErrors.noSuchSlot(slots));
    } else {
      new EveryRange(ranges, call.with(Command.FLUSHDB), options.maxReplyBytes(),
          result -> sink.reply(SlotsDelete.merged(result))).ask(named);
    }
  }

  private void slotsInfo(RangeRouter.Call call, int slots, ReplySink sink) {
    switch (SlotsInfo.asked(call.command(), slots)) {
      case SlotsInfo.Asked.Refused(Reply.Err why) -> sink.reply(why);
      case SlotsInfo.Asked.Slots(int from, int to) -> {
        byte[][] each = {call.command()[0], Numbers.format(from), Numbers.format(to)};
        everywhere(call.with(each), result -> sink.reply(slotsInfo(result)));
      }
    }
  }

  private static Reply slotsInfo(EveryRange.Result result) {
    Reply error = Merge.firstError(result.replies(), false);
    return error == null ? SlotsInfo.merged(result.replies()) : error;
  }

  private void ordered(RangeRouter.Call call, ReplySink sink) {
    OrderedPages pages = new OrderedPages(call);
    new EveryRange(ranges, call, options.maxReplyBytes(),
        result -> sink.reply(pages.merged(result.replies())))
        .reducing(parts -> pages.combined(parts, options.maxReplyBytes() / 2)).askAll();
  }

  private static Reply sumOfWrites(EveryRange.Result result) {
    Reply error = Merge.firstError(result.replies(), true);
    return error == null ? Merge.sum(result.replies()) : error;
  }

  private static Reply sum(EveryRange.Result result) {
    Reply error = Merge.firstError(result.replies(), false);
    return error == null ? Merge.sum(result.replies()) : error;
  }

  private static Reply fewest(EveryRange.Result result) {
    Reply error = Merge.firstError(result.replies(), false);
    return error == null ? Merge.least(result.replies()) : error;
  }

  private static Reply allOk(EveryRange.Result result) {
    Reply error = Merge.firstError(result.replies(), true);
    return error == null ? Merge.allOk(result.replies()) : error;
  }

  private Reply keys(EveryRange.Result result, int protocol) {
    Reply error = Merge.firstError(result.replies(), false);
    if (error != null) {
      return error;
    }
    if (result.parts().size() == 1 && result.replies().getFirst() instanceof Reply.InPieces streamed) {
      return streamed;
    }
    JoinedArrays keys = new JoinedArrays();
    boolean sound = true;
    for (Reply part : result.replies()) {
      sound &= keys.add(part);
    }
    if (sound && !result.tooLong()) {
      return keys.join(protocol);
    }
    keys.release();
    return sound ? RouterOptions.replyTooLong(options.maxReplyBytes()) : ReplyReader.NONSENSE;
  }

  private Reply concatenated(EveryRange.Result result) {
    Reply error = Merge.firstError(result.replies(), false);
    if (error != null) {
      return error;
    }
    List<Reply> all = new ArrayList<>();
    for (Reply part : result.replies()) {
      if (!(part instanceof Reply.Array(List<Reply> items))) {
        result.replies().forEach(Reply::release);
        return ReplyReader.NONSENSE;
      }
      all.addAll(items);
    }
    if (result.tooLong()) {
      all.forEach(Reply::release);
      return RouterOptions.replyTooLong(options.maxReplyBytes());
    }
    return new Reply.Array(all);
  }
}
