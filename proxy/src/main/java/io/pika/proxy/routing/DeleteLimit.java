package io.pika.proxy.routing;

import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The count of PKPATTERNMATCHDEL, which holds for the whole table. Leaders are therefore asked in turn, each for what is left of it. */
public final class DeleteLimit {
  /** Pika's BATCH_DELETE_LIMIT. */
  public static final int MAX = 100;

  private final byte[][] command;
  private final long count;

  private DeleteLimit(byte[][] command, long count) {
    this.command = command;
    this.count = count;
  }

  /** Null if the command has no count, or an invalid one, which the leaders refuse. */
  static @Nullable DeleteLimit of(byte[][] command) {
    byte[] last = command[command.length - 1];
    long count = command.length > 2 && Numbers.isLong(last) ? Numbers.parseLong(last) : 0;
    return count >= 1 && count <= MAX ? new DeleteLimit(command, count) : null;
  }

  /** How many keys may still be deleted after these replies. None after an error, which may hide some deletions. */
  long left(List<Reply> replies) {
    long left = count;
    for (Reply reply : replies) {
      if (!(reply instanceof Reply.Int(long deleted))) {
        return 0;
      }
      left -= deleted;
    }
    return left;
  }

  /** The command for the next leader. */
  byte[][] commandAfter(List<Reply> replies) {
    byte[][] next = command.clone();
    next[next.length - 1] = Numbers.format(left(replies));
    return next;
  }
}
