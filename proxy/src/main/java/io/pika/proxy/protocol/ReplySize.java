package io.pika.proxy.protocol;

import java.util.List;

/** About how much memory a reply takes until it is sent: what bounds are counted in. */
public final class ReplySize {
  public static final int SMALL = 32;
  public static final int SHORT = 2048;
  /** More than may be held anywhere: nothing runs behind it until it has left. */
  public static final long IN_PIECES = 1L << 32;

  private ReplySize() {}

  /** Whether it holds no buffer, and is certain to take no more than {@link #SHORT} bytes when it is encoded. */
  public static boolean isShort(Reply reply) {
    return reply instanceof Reply.Bulk bulk
        ? bulk.bytes().length <= SHORT - SMALL
        : reply == Reply.OK || reply instanceof Reply.Int || reply instanceof Reply.Nil;
  }

  /** A hot path: what nearly all replies are is asked first, in a method that is short enough to be inlined. */
  public static long of(Reply reply) {
    if (reply instanceof Reply.Bulk bulk) {
      return SMALL + bulk.bytes().length;
    }
    return reply instanceof Reply.Simple || reply instanceof Reply.Int || reply instanceof Reply.DoubleNumber
        ? SMALL
        : ofAny(reply);
  }

  private static long ofAny(Reply reply) {
    return switch (reply) {
      case Reply.Bulk(byte[] bytes) -> SMALL + bytes.length;
      case Reply.Raw raw -> SMALL + raw.bytes().readableBytes();
      case Reply.ByProtocol both -> Math.max(of(both.resp2()), of(both.resp3()));
      case Reply.InPieces _ -> IN_PIECES;
      case Reply.Array(List<Reply> items) -> of(items);
      case Reply.Set(List<Reply> items) -> of(items);
      case Reply.Push(List<Reply> items) -> of(items);
      case Reply.Map(List<Reply> items) -> of(items);
      case Reply.MapOrPairs(List<Reply> items) -> of(items);
      case Reply.Pairs(List<Reply> items) -> of(items);
      case Reply.Err(byte[] bytes) -> SMALL + bytes.length;
      case Reply.Verbatim(String _, String text) -> SMALL + text.length();
      case Reply.Decimal(String digits) -> SMALL + digits.length();
      case Reply.Simple _,Reply.Int _,Reply.Nil _,Reply.NullArray _,Reply.DoubleNumber _,Reply.Bool _,Reply.BigNumber _ ->
        SMALL;
    };
  }

  private static long of(List<Reply> items) {
    if (items instanceof EncodedBulks bulks) {
      return SMALL + bulks.sizeBytes();
    }
    long sum = SMALL;
    for (Reply item : items) {
      sum += of(item);
    }
    return sum;
  }
}
