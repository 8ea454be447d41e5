package io.pika.node.command.string;

import io.pika.core.bytes.Bytes;
import io.pika.node.command.args.ExpireTime;
import io.pika.node.command.args.RawArguments;
import io.pika.node.type.Expiry;
import io.pika.node.type.Presence;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import org.jspecify.annotations.Nullable;

/**
 * What follows the value in SET: {@code [NX | XX | condition] [GET] [EX s | PX ms | EXAT s | PXAT ms | KEEPTTL]}. An option
 * may come twice, and the last number counts; two that contradict each other are a syntax error.
 *
 * @param get the old value is the reply
 * @param condition null: none. MSETEX has the same options without this and GET
 * @param expected the value after Pika's {@code VX}, which excludes the other conditions and GET; null: none
 */
record SetOptions(Presence presence, Expiry expiry, boolean get, @Nullable ValueCondition condition,
    @Nullable Bytes expected) {

  static SetOptions parse(Args args, long nowMs) {
    boolean single = args.request().command() != Command.MSETEX;
    ValueCondition condition = null;
    Presence presence = Presence.ANY;
    boolean get = false;
    boolean keep = false;
    ExpireTime time = null;
    byte[] number = null;
    Bytes expected = null;
    while (args.hasNext()) {
      ExpireTime next;
      if (presence != Presence.PRESENT && args.takeIf("NX")) {
        presence = Presence.ABSENT;
      } else if (presence != Presence.ABSENT && args.takeIf("XX")) {
        presence = Presence.PRESENT;
      } else if (single && args.takeIf("GET")) {
        get = true;
      } else if (single && args.takeIf("VX")) {
        expected = Bytes.of(args.takeBytes());
      } else if (time == null && args.takeIf("KEEPTTL")) {
        keep = true;
      } else if (!keep && (next = ExpireTime.take(args)) != null && (time == null || time == next)) {
        time = next;
        number = args.takeBytes();
      } else {
        ValueCondition taken = single ? ValueCondition.take(args) : null;
        if (taken == null || condition != null && condition.kind() != taken.kind()) {
          throw new RefusalException(Reply.SYNTAX_ERROR);
        }
        condition = taken;
      }
    }
    if (condition != null && presence != Presence.ANY) {
      throw new RefusalException(Reply.SYNTAX_ERROR);
    }
    if (expected != null && (condition != null || presence != Presence.ANY || get)) {
      throw new RefusalException(Reply.SYNTAX_ERROR);
    }
    // Pika reads a time to live of 0 or less as none.
    if (expected != null && (time == ExpireTime.EX || time == ExpireTime.PX) && number != null
        && RawArguments.number(number) <= 0) {
      time = null;
    }
    return new SetOptions(presence, expiry(time, number, keep, single ? "set" : "msetex", nowMs), get,
        condition, expected);
  }

  /** The number is looked at when all options have been read: a syntax error comes first. */
  private static Expiry expiry(@Nullable ExpireTime time, byte @Nullable [] number, boolean keep,
      String command, long nowMs) {
    if (time == null || number == null) {
      return keep ? Expiry.KEEP : Expiry.NEVER;
    }
    return time.positive(RawArguments.number(number), command, nowMs);
  }
}
