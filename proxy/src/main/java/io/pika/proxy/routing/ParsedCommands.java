package io.pika.proxy.routing;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.Partitioner;
import io.pika.core.model.Table;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.ProtocolException;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestParser;
import io.pika.proxy.protocol.Scope;
import io.pika.proxy.protocol.StreakFrame;
import io.pika.proxy.protocol.StreakRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the commands of a frame that {@link StreakRequests} cannot read. It never moves the reader index of the client's input. */
final class ParsedCommands {
  /** Of the requests as they are forwarded: the text of a script may replace its hash. */
  private static final int MAX_FORWARDED_BYTES = 1 << 20;

  /**
   * One command.
   *
   * @param forwarded the holder releases it
   * @param end of the client's request, from the reader index of its input
   */
  record Parsed(Command command, boolean writes, Request forwarded, boolean isRewritten, int slot,
      int end) {}

  private ParsedCommands() {}

  /** Whether the input starts with so many whole commands on keys. This is cheaper than to admit them. */
  static boolean startsWith(int count, ByteBuf in, FrameSender sender) {
    ByteBuf rest = window(in);
    RequestParser parser = RequestParser.inPlace(sender.limits());
    for (int i = 0; i < count; i++) {
      Request request = next(parser, rest);
      if (request == null) {
        return false;
      }
      Command command = request.command();
      request.release();
      if (command == null || command.scope() != Scope.KEY || (i == 0 && !sender.mayBeginWith(command))) {
        return false;
      }
    }
    return true;
  }

  /** The admitted commands from an offset on, each within one slot. The last may exceed the number of rows. */
  static List<Parsed> read(Table table, ByteBuf in, int offset, int maxRows, FrameSender sender) {
    ByteBuf rest = window(in).skipBytes(offset);
    if (!rest.isReadable()) {
      return new ArrayList<>();
    }
    RequestParser parser = new RequestParser(sender.limits());
    List<Parsed> commands = new ArrayList<>();
    for (int rows = 0, bytes = 0; rows < maxRows && bytes < MAX_FORWARDED_BYTES;) {
      Request request = next(parser, rest);
      Parsed parsed = request == null ? null : admit(table, request, rest.readerIndex(), sender);
      if (parsed == null) {
        break;
      }
      commands.add(parsed);
      rows += StreakFrame.rowsOf(parsed.forwarded);
      bytes += parsed.forwarded.rawLength();
    }
    return commands;
  }

  /** Whether no whole request follows an offset, as when a long pipeline arrives in several reads. */
  static boolean endsAt(int offset, ByteBuf in, FrameSender sender) {
    ByteBuf rest = window(in).skipBytes(offset);
    Request next = rest.isReadable() ? next(RequestParser.inPlace(sender.limits()), rest) : null;
    if (next != null) {
      next.release();
    }
    return next == null;
  }

  static void release(List<Parsed> commands) {
    commands.forEach(command -> command.forwarded.release());
  }

  private static ByteBuf window(ByteBuf in) {
    return in.slice(in.readerIndex(), Math.min(in.readableBytes(), StreakRequests.READ_BYTES));
  }

  /** Null unless a whole request in array form follows. The connection's own parser deals with anything else. */
  private static @Nullable Request next(RequestParser parser, ByteBuf in) {
    int start = in.readerIndex();
    try {
      Request request = in.isReadable() && in.getByte(start) == '*' ? parser.next(in) : null;
      if (request != null && in.readerIndex() - start != request.rawLength()) {
        request.release();
        return null;
      }
      return request;
    } catch (ProtocolException malformed) {
      return null;
    }
  }

  /** Takes over the request. */
  private static @Nullable Parsed admit(Table table, Request request, int end, FrameSender sender) {
    try {
      Request forwarded = sender.admit(request);
      if (forwarded == null) {
        return null;
      }
      int slot = slotOf(table, request);
      if (slot == Partitioner.SEVERAL) {
        forwarded.release();
        return null;
      }
      return new Parsed(Objects.requireNonNull(request.command()), request.mayWrite(), forwarded,
          !forwarded.equals(request), slot, end);
    } finally {
      request.release();
    }
  }

  /** A command without keys runs in slot 0, as with {@link Router#route}. */
  private static int slotOf(Table table, Request request) {
    if (table.slots() == 1) {
      return 0;
    }
    int[] positions = KeyFinder.keyPositions(request);
    int slot = positions.length == 0 ? 0 : table.slotOf(request.arg(positions[0]));
    for (int i = 1; i < positions.length; i++) {
      if (table.slotOf(request.arg(positions[i])) != slot) {
        return Partitioner.SEVERAL;
      }
    }
    return slot;
  }
}
