package io.pika.proxy.routing;

import io.pika.core.model.Table;
import io.pika.proxy.protocol.Access;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplySize;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Commands over many keys that mean the same when they are cut: MGET, MSET, DEL, UNLINK, EXISTS and TOUCH. Keys
 * of one slot make one part, in their order and with their repetitions, so that a key given twice is counted
 * twice and the last of its values wins, as Redis does it. A command whose keys are all in one slot passes as
 * it came.
 *
 * <p>Each part is atomic, the whole is not. If a part fails the client hears the first error, and if others may
 * have written, that too.
 */
final class Split {
  private final SlotRouter slots;
  private final LongSupplier maxValuesBytes;

  /** @param maxValuesBytes of all values together that one command may give */
  Split(SlotRouter slots, LongSupplier maxValuesBytes) {
    this.slots = slots;
    this.maxValuesBytes = maxValuesBytes;
  }

  /**
   * The keys of one slot.
   *
   * @param places which of the command's keys they are, ascending
   */
  record Part(int slot, Request request, int[] places) {}

  /** Takes over the request. */
  void route(Table table, Request request, int protocol, LocalBatch batch, ReplySink sink) {
    int step = step(request);
    boolean odd = (request.size() - 1) % step != 0;
    byte[][] keys = keys(request, step);
    int[] slotOf = slots(keys, table);
    if (odd || allEqual(slotOf)) {
      slots.route(table, slotOf[0], request, protocol, batch, sink);
      return;
    }
    List<Part> parts = cut(request, keys, slotOf, step);
    Gathering gathering = new Gathering(command(request), keys.length, parts, maxValuesBytes.getAsLong(),
        sink);
    request.release();
    for (int i = 0; i < parts.size(); i++) {
      int index = i;
      Part part = parts.get(i);
      slots.route(table, part.slot(), part.request(), protocol, batch, reply -> gathering.add(index, reply));
    }
  }

  private static Command command(Request request) {
    Command command = request.command();
    if (command == null) {
      throw new IllegalArgumentException("an unknown command cannot be cut");
    }
    return command;
  }

  private static int step(Request request) {
    return request.command() == Command.MSET ? 2 : 1;
  }

  private static byte[][] keys(Request request, int step) {
    byte[][] keys = new byte[(request.size() - 1) / step][];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = request.arg(1 + i * step);
    }
    return keys;
  }

  private static int[] slots(byte[][] keys, Table table) {
    int[] slotOf = new int[keys.length];
    for (int i = 0; i < keys.length; i++) {
      slotOf[i] = table.slotOf(keys[i]);
    }
    return slotOf;
  }

  private static boolean allEqual(int[] slotOf) {
    for (int slot : slotOf) {
      if (slot != slotOf[0]) {
        return false;
      }
    }
    return true;
  }

  /** In the order of the slots. */
  private static List<Part> cut(Request request, byte[][] keys, int[] slotOf, int step) {
    long[] order = new long[slotOf.length];
    for (int i = 0; i < order.length; i++) {
      order[i] = (long) slotOf[i] << 32 | i;
    }
    Arrays.sort(order);
    List<Part> parts = new ArrayList<>(order.length);
    for (int from = 0, to; from < order.length; from = to) {
      int slot = (int) (order[from] >>> 32);
      to = from + 1;
      while (to < order.length && order[to] >>> 32 == slot) {
        to++;
      }
      int[] places = new int[to - from];
      for (int i = from; i < to; i++) {
        places[i - from] = (int) order[i];
      }
      parts.add(new Part(slot, request.part(places, step, keys[places[0]]), places));
    }
    return parts;
  }

  /** Collects the parts' replies, which come on any thread, as far as they are not too long; the last one answers the client. */
  private static final class Gathering {
    private final Command command;
    private final int keys;
    private final List<Part> parts;
    private final ReplySink sink;
    private final long maxBytes;
    /** Guarded by this object, like the next two fields. */
    private final @Nullable Reply[] replies;
    private long bytes;
    private int missing;

    Gathering(Command command, int keys, List<Part> parts, long maxBytes, ReplySink sink) {
      this.command = command;
      this.keys = keys;
      this.parts = parts;
      this.sink = sink;
      this.replies = new @Nullable Reply[parts.size()];
      this.maxBytes = maxBytes;
      this.missing = parts.size();
    }

    void add(int part, Reply reply) {
      long size = valueBytes(reply, parts.get(part).places().length);
      Reply opened = ReplyReader.open(reply);
      if (keep(part, opened, size) && !resumes()) {
        sink.reply(bytes > maxBytes
            ? RouterOptions.valuesTooLong(maxBytes)
            : merge(all()));
      }
    }

    /** Running a write again as a whole would repeat the parts that have run. */
    private boolean resumes() {
      if (!(sink instanceof ResumableSink resumable) || bytes > maxBytes) {
        return false;
      }
      List<Reply> done = all().stream().filter(reply -> !RouteErrors.SWITCHED.equals(reply)).toList();
      if (done.isEmpty() || done.size() == parts.size()) {
        return false;
      }
      int[] left = IntStream.range(0, parts.size()).filter(part -> RouteErrors.SWITCHED.equals(replies[part]))
          .flatMap(part -> Arrays.stream(parts.get(part).places())).sorted().toArray();
      resumable.resume(whole -> whole.part(left, step(whole), whole.arg(1 + left[0] * step(whole))),
          rest -> merge(Stream.concat(done.stream(), Stream.of(ReplyReader.open(rest))).toList()));
      return true;
    }

    private List<Reply> all() {
      List<Reply> all = new ArrayList<>(replies.length);
      for (Reply reply : replies) {
        all.add(Objects.requireNonNull(reply));
      }
      return all;
    }

    /** Of the values alone, about: as many of them are there as the part has keys. */
    private static long valueBytes(Reply reply, int values) {
      return Math.max(0, ReplySize.of(reply) - (long) values * ReplySize.SMALL);
    }

    /** Whether it is the last one. What is too long together is let go at once. */
    private synchronized boolean keep(int part, Reply reply, long size) {
      bytes += size;
      replies[part] = reply;
      if (bytes > maxBytes) {
        for (int i = 0; i < replies.length; i++) {
          Reply kept = replies[i];
          if (kept != null) {
            kept.release();
            replies[i] = null;
          }
        }
      }
      missing--;
      return missing == 0;
    }

    private Reply merge(List<Reply> opened) {
      Reply error = Merge.firstError(opened, command.access() == Access.WRITE);
      if (error != null) {
        return error;
      }
      return switch (command) {
        case MSET -> Merge.allOk(opened);
        case MGET -> inOrder(opened);
        default -> Merge.sum(opened);
      };
    }

    private Reply inOrder(List<Reply> opened) {
      Reply[] values = new Reply[keys];
      for (int i = 0; i < opened.size(); i++) {
        int[] own = parts.get(i).places();
        if (!(opened.get(i) instanceof Reply.Array(List<Reply> items)) || items.size() != own.length) {
          opened.forEach(Reply::release);
          return ReplyReader.NONSENSE;
        }
        for (int k = 0; k < own.length; k++) {
          values[own[k]] = items.get(k);
        }
      }
      return Reply.array(values);
    }
  }
}
