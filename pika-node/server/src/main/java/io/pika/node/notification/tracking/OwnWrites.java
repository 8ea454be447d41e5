package io.pika.node.notification.tracking;

import io.netty.buffer.ByteBuf;
import io.pika.core.bytes.Bytes;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * NOLOOP. Change events do not name their writer, so each write whose reply proves a change cancels one event of its key. If that event
 * was another client's, the write's own event is reported in its place. Under the {@link TrackedTable}'s monitor.
 */
final class OwnWrites {
  /** Writes beyond these bounds are reported to their own client. */
  private static final int MAX_ENTRIES = 2048;
  private static final int MAX_KEY_BYTES = 1024;
  /** Any reply but an error proves a change. */
  private static final Set<Command> ALWAYS = EnumSet.of(Command.SETEX, Command.PSETEX, Command.MSET,
      Command.GETSET, Command.INCR,
      Command.DECR, Command.INCRBY, Command.DECRBY, Command.HSET, Command.HMSET, Command.HINCRBY,
      Command.LPUSH, Command.RPUSH);
  /** OK or a positive count proves a change of their only key. */
  private static final Set<Command> CONDITIONAL = EnumSet.of(Command.SET, Command.SETNX, Command.DEL,
      Command.UNLINK, Command.HSETNX,
      Command.HDEL, Command.SADD, Command.SREM, Command.ZADD, Command.ZREM);

  private record Write(long request, Bytes key, boolean conditional) {}

  private static final class Balance {
    int unanswered;
    /** Events that may still be cancelled, counting each unanswered write as a change. */
    int expected;
  }

  private final Deque<Write> writes = new ArrayDeque<>();
  private final Map<Bytes, Balance> balances = new HashMap<>();

  void sent(long number, Request request, Set<Bytes> keys) {
    boolean conditional = CONDITIONAL.contains(request.command()) && keys.size() == 1
        && !hasDeadline(request);
    if (!conditional && !ALWAYS.contains(request.command())) {
      return;
    }
    for (Bytes key : keys) {
      if (writes.size() < MAX_ENTRIES && balances.size() < MAX_ENTRIES && key.size() <= MAX_KEY_BYTES) {
        Balance balance = balances.computeIfAbsent(key, _ -> new Balance());
        balance.unanswered++;
        balance.expected++;
        writes.add(new Write(number, key, conditional));
      }
    }
  }

  /** SET with a deadline in the past answers OK even if it changes nothing. */
  private static boolean hasDeadline(Request request) {
    return IntStream.range(3, request.size())
        .anyMatch(i -> request.argIs(i, "EXAT") || request.argIs(i, "PXAT"));
  }

  boolean cancels(Bytes key) {
    Balance balance = balances.get(key);
    return balance != null && take(key, balance, 1);
  }

  /** @param missed gets the keys whose event was cancelled for a write that may have changed nothing */
  void answered(long request, Reply reply, Consumer<Bytes> missed) {
    while (!writes.isEmpty() && writes.getFirst().request <= request) {
      Write write = writes.removeFirst();
      Balance balance = Objects.requireNonNull(balances.get(write.key));
      balance.unanswered--;
      boolean changed = write.request == request
          && (write.conditional ? isOkOrPositive(reply) : reply.errorCode() == null);
      if (!take(write.key, balance, changed ? 0 : 1)) {
        missed.accept(write.key);
      }
    }
  }

  private boolean take(Bytes key, Balance balance, int events) {
    boolean covered = balance.expected >= events;
    balance.expected -= covered ? events : 0;
    if (balance.expected == 0 && balance.unanswered == 0) {
      balances.remove(key);
    }
    return covered;
  }

  private static boolean isOkOrPositive(Reply reply) {
    if (reply instanceof Reply.Raw(ByteBuf bytes)) {
      byte type = bytes.getByte(bytes.readerIndex());
      return type == '+' || (type == ':' && bytes.getByte(bytes.readerIndex() + 1) > '0');
    }
    return reply.equals(Reply.OK) || (reply instanceof Reply.Int(long count) && count > 0);
  }

  void clear() {
    writes.clear();
    balances.clear();
  }
}
