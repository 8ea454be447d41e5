package io.pika.node.engine;

import io.netty.buffer.ByteBuf;
import io.pika.node.store.StringsInPlace;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.StreakRequests;
import java.util.Arrays;

/**
 * What the commands of streaks do where all goes well. Where it does not they do nothing, and say so: every error is the business of
 * {@code type/Strings}. {@code StreakSimTest} holds the two ways to the same replies and records. A hot path.
 */
record StreakCommands(StreakRequests requests, StringsInPlace strings) {
  /** A longer value is not worth copying into a buffer that replies share. */
  private static final int LONGEST_READ = 32 << 10;
  /** One byte more than any number has. */
  private static final int NUMBER_BYTES = Numbers.LONGEST + 1;
  private static final byte[] ZERO = Numbers.format(0);
  private static final byte[] ONE = Numbers.format(1);

  /** False: it has not run. */
  boolean run(int request, int protocol, ByteBuf out) {
    Command command = requests.command(request);
    if (command == Command.GET) {
      return get(request, protocol, out);
    }
    return command == Command.SET ? set(request, out) : add(request, command, out);
  }

  private boolean get(int request, int protocol, ByteBuf out) {
    if (!strings.find(request, LONGEST_READ + 1)) {
      return false;
    }
    byte[] value = strings.value();
    if (value == null) {
      ReplyEncoder.write(Reply.NIL, protocol, out);
    } else if (strings.valueTo() - strings.valueFrom() <= LONGEST_READ) {
      ReplyEncoder.writeBulk(value, strings.valueFrom(), strings.valueTo(), out);
    } else {
      return false;
    }
    return true;
  }

  private boolean set(int request, ByteBuf out) {
    if (!strings.find(request, 0)) {
      return false;
    }
    strings.put(requests.bytes(), requests.valueFrom(request), requests.valueTo(request), 0);
    ReplyEncoder.writeOk(out);
    return true;
  }

  private boolean add(int request, Command command, ByteBuf out) {
    if (!strings.find(request, NUMBER_BYTES)) {
      return false;
    }
    byte[] value = strings.value();
    byte[] held = value == null ? ZERO : number(value, strings.valueFrom(), strings.valueTo());
    byte[] step = command == Command.INCR || command == Command.DECR
        ? ONE
        : number(requests.bytes(), requests.valueFrom(request), requests.valueTo(request));
    if (!Numbers.isLong(held) || !Numbers.isLong(step)) {
      return false;
    }
    long sum;
    try {
      long delta = Numbers.parseLong(step);
      sum = Math.addExact(Numbers.parseLong(held),
          command == Command.INCR || command == Command.INCRBY ? delta : Math.negateExact(delta));
    } catch (ArithmeticException overflow) {
      return false;
    }
    byte[] text = Numbers.format(sum);
    strings.put(text, 0, text.length, strings.expireAtMs());
    ReplyEncoder.writeNumber(':', sum, out);
    return true;
  }

  private static byte[] number(byte[] bytes, int from, int to) {
    return Arrays.copyOfRange(bytes, from, Math.min(to, from + NUMBER_BYTES));
  }
}
