package io.pika.node.engine.fastpath;

import io.netty.buffer.ByteBuf;
import io.pika.node.store.StringsInPlace;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.StreakRequests;
import java.util.Arrays;

/**
 * What the commands of streaks do where all goes well. Where it does not they do nothing, and say so: every error is the business of
 * {@code type/Strings}. {@code FastPathSimTest} holds the two ways to the same replies and records. A hot path.
 */
record FastPathCommands(StreakRequests requests, int[] slots, StringsInPlace strings) {
  /** A longer value is not worth copying into a buffer that replies share. */
  private static final int LONGEST_READ = 32 << 10;
  /** Of a streak's replies; less than any bound of the values of one command. */
  private static final int MOST_BYTES = 512 << 10;
  /** One byte more than any number has. */
  private static final int NUMBER_BYTES = Numbers.LONGEST + 1;

  /**
   * False: it has not run. The last record of a write stays open, so that the caller can add the reply to it.
   *
   * @param request its first row
   * @throws TooMuchWorkException it cannot go on, and the batch has to be taken back
   */
  boolean run(int request, int protocol, ByteBuf out) {
    Command command = requests.command(request);
    if (command == Command.GET) {
      return getOne(request, protocol, out);
    }
    if (command == Command.SET) {
      return set(request, out);
    }
    return switch (command) {
      case SETEX, PSETEX -> set(request, out);
      case EXPIRE -> expire(request, out);
      case MGET -> getAll(request, protocol, out);
      case MSET -> setAll(request, out);
      default -> add(request, command, out);
    };
  }

  /** Whether a command needs the value that its key has, and does not only write over it. */
  static boolean reads(Command command) {
    return command != Command.SET && command != Command.MSET && command != Command.SETEX
        && command != Command.PSETEX;
  }

  private boolean getOne(int request, int protocol, ByteBuf out) {
    if (!get(request, protocol, out)) {
      return false;
    }
    int hits = strings.value() == null ? 0 : 1;
    strings.countLookups(hits, 1 - hits);
    return true;
  }

  private boolean getAll(int request, int protocol, ByteBuf out) {
    int hits = 0;
    int before = out.writerIndex();
    ReplyEncoder.writeNumber('*', requests.rows(request), out);
    for (int row = request; row < request + requests.rows(request); row++) {
      if (out.writerIndex() > MOST_BYTES || !get(row, protocol, out)) {
        out.writerIndex(before);
        return false;
      }
      hits += strings.value() == null ? 0 : 1;
    }
    strings.countLookups(hits, requests.rows(request) - hits);
    return true;
  }

  /** The keys of one slot are one record, in their order. */
  private boolean setAll(int request, ByteBuf out) {
    int[] bySlot = new int[requests.rows(request)];
    for (int i = 0; i < bySlot.length; i++) {
      if (!strings.find(request + i, 0)) {
        return false;
      }
      bySlot[i] = slots[request + i] * StreakRequests.MOST + request + i;
    }
    Arrays.sort(bySlot);
    for (int i = 0; i < bySlot.length; i++) {
      int row = bySlot[i] % StreakRequests.MOST;
      if (!strings.find(row, 0)) {
        // The read tier has forgotten it just now.
        throw new TooMuchWorkException();
      }
      if (i == 0 || bySlot[i - 1] / StreakRequests.MOST != slots[row]) {
        strings.begin();
      }
      put(row);
      if (i < bySlot.length - 1 && bySlot[i + 1] / StreakRequests.MOST != slots[row]) {
        strings.end();
      }
    }
    ReplyEncoder.writeOk(out);
    return true;
  }

  private void put(int row) {
    strings.put(requests.bytes(), requests.valueFrom(row), requests.valueTo(row), expireAtMs(row));
  }

  private long expireAtMs(int row) {
    return requests.lifeMs(row) == 0 ? 0 : strings.nowMs() + requests.lifeMs(row);
  }

  private boolean expire(int request, ByteBuf out) {
    if (!strings.find(request, LONGEST_READ + 1) || strings.valueTo() - strings.valueFrom() > LONGEST_READ) {
      return false;
    }
    byte[] value = strings.value();
    if (value != null && strings.expireAtMs() != expireAtMs(request)) {
      strings.begin();
      strings.put(value, strings.valueFrom(), strings.valueTo(), expireAtMs(request));
    }
    ReplyEncoder.writeNumber(':', value == null ? 0 : 1, out);
    return true;
  }

  private boolean get(int row, int protocol, ByteBuf out) {
    if (!strings.find(row, LONGEST_READ + 1)) {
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
    strings.begin();
    put(request);
    ReplyEncoder.writeOk(out);
    return true;
  }

  private boolean add(int request, Command command, ByteBuf out) {
    if (!strings.find(request, NUMBER_BYTES)) {
      return false;
    }
    byte[] value = strings.value();
    boolean hasStep = command == Command.INCRBY || command == Command.DECRBY;
    int stepFrom = requests.valueFrom(request);
    int stepTo = requests.valueTo(request);
    if (value != null && !Numbers.isLong(value, strings.valueFrom(), strings.valueTo())
        || hasStep && !Numbers.isLong(requests.bytes(), stepFrom, stepTo)) {
      return false;
    }
    long held = value == null ? 0 : Numbers.parseLong(value, strings.valueFrom(), strings.valueTo());
    long step = hasStep ? Numbers.parseLong(requests.bytes(), stepFrom, stepTo) : 1;
    long sum;
    try {
      sum = Math.addExact(held,
          command == Command.INCR || command == Command.INCRBY ? step : Math.negateExact(step));
    } catch (ArithmeticException overflow) {
      return false;
    }
    byte[] text = Numbers.format(sum);
    strings.begin();
    strings.put(text, 0, text.length, strings.expireAtMs());
    ReplyEncoder.writeNumber(':', sum, out);
    return true;
  }
}
