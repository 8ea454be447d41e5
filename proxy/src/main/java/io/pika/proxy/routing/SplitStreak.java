package io.pika.proxy.routing;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.pika.core.model.Table;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Access;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.PieceSource;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.RequestUnits;
import io.pika.proxy.protocol.StreakFrame;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A streak that the {@link StreakRouter} has cut, and what came of its parts. */
public final class SplitStreak {
  /** Of a leader whose answer makes no sense: it may have run anything. */
  private static final PeerOutcome FAILED = new PeerOutcome.Refused(PeerStatus.TROUBLE, 0);
  /** What a leader has left undone, it has refused. */
  private static final PeerOutcome LEFT = new PeerOutcome.Refused(PeerStatus.NOT_LEADER, 0);
  /** A longer reply is handed on as it is, instead of being copied next to others. */
  private static final int MAX_COPIED_BYTES = 1 << 20;
  private static final int MAX_NIL_BYTES = "$-1\r\n".length();

  private final Table table;
  private final List<Part> parts;
  private final List<Part> partOf;
  private final Command[] commands;
  private final int[] requestEnds;
  private final RouterStats stats;
  private final AtomicInteger missing;
  private long requestUnits;
  private long lastRequestUnits;

  /** The commands that go one {@linkplain Upstream#way way} to one leader. */
  static final class Part {
    final int node;
    final int way;
    /** Its keys lie between these. */
    int slotFrom = Integer.MAX_VALUE;
    int slotTo;
    /** Of the lowest slot. */
    long epoch;
    int commands;
    int rows;
    int requestBytes;
    boolean writes;
    /** Not 0 if the leader may also use its general path. */
    int client;
    /** Opens a long reply by its number. Null on a classic table, whose frames have none. */
    @Nullable LongFunction<PieceSource> longReplies;
    /** The replies of all its commands if the frame was replayed; otherwise empty. */
    List<Reply> replayed = List.of();
    ByteBuf frame = Unpooled.EMPTY_BUFFER;

    private ByteBuf replies = Unpooled.EMPTY_BUFFER;
    private int[] replyEnds = {};
    /** Of the commands that have no reply there. */
    private PeerOutcome others = LEFT;
    /** How many of its commands have been gathered. */
    private int next;

    Part(int node, int way) {
      this.node = node;
      this.way = way;
    }

    void count(int commandRows, int bytes) {
      commands++;
      rows += commandRows;
      requestBytes += bytes;
    }

    void route(int slot, long slotsEpoch) {
      StreakFrame.route(frame, rows++, slot, slotsEpoch);
      epoch = slot < slotFrom ? slotsEpoch : epoch;
      slotFrom = Math.min(slotFrom, slot);
      slotTo = Math.max(slotTo, slot);
    }

    PeerRequest request(int table, int protocol, int timeoutMs, @Nullable RequestTag tag) {
      return new PeerRequest(table, slotFrom, slotTo, epoch, PeerRequest.Order.NONE, protocol, timeoutMs,
          frame, client, tag);
    }

    private void take(PeerOutcome outcome) {
      if (outcome instanceof PeerOutcome.Answered(ByteBuf answer)) {
        int[] ends = StreakFrame.ends(answer, commands);
        replies = answer;
        replyEnds = ends == null ? replyEnds : ends;
        others = ends == null ? FAILED : LEFT;
      } else if (outcome instanceof PeerOutcome.Continues(long _, ByteBuf bytes)) {
        bytes.release();
        others = FAILED;
      } else {
        others = outcome;
      }
    }

    private boolean hasLongReplies() {
      int from = 0;
      for (int end : replyEnds) {
        if (StreakFrame.longReply(replies, replies.readerIndex() + from, end - from).isPresent()) {
          return true;
        }
        from = end;
      }
      return from >= MAX_COPIED_BYTES / 2;
    }

    /** Where the next reply begins. */
    private int from() {
      return replies.readerIndex() + (next == 0 ? 0 : replyEnds[next - 1]);
    }

    private int length() {
      return replyEnds[next] - (next == 0 ? 0 : replyEnds[next - 1]);
    }

    private boolean hasReply() {
      return next < replyEnds.length;
    }

    /** Whether the next reply can be sent and billed together with others. Errors are counted, and an empty poll is free. */
    private boolean hasPlainReply(Command command) {
      if (!hasReply()) {
        return false;
      }
      byte first = replies.getByte(from());
      int length = length();
      return first != '-' && !StreakFrame.isMarker(first) && length <= MAX_COPIED_BYTES
          && (length > MAX_NIL_BYTES || !RequestUnits.isPoll(command));
    }

    /** The next reply by itself. Null if its command has not run. */
    private @Nullable Reply reply() {
      return StreakFrame.isMarker(replies.getByte(from()))
          ? longReply()
          : new Reply.Raw(replies.retainedSlice(from(), length()));
    }

    private @Nullable Reply longReply() {
      OptionalLong number = StreakFrame.longReply(replies, from(), length());
      return number.isEmpty() || longReplies == null
          ? null
          : new Reply.InPieces(longReplies.apply(number.getAsLong()));
    }

    private void release() {
      for (int i = next; i < replayed.size(); i++) {
        replayed.get(i).release();
      }
      for (; hasReply(); next++) {
        Reply unread = longReply();
        if (unread != null) {
          unread.release();
        }
      }
      replies.release();
    }
  }

  /** Hears what came of all commands, in their order. Ranges are of the bytes of the streak's requests. */
  public interface Gathering {
    /** Some have run. Takes over their replies. */
    void ran(int from, int to, Command[] commands, ByteBuf replies);

    /** One has failed, may have failed, was replayed, or has a reply that needs its own place. Takes over the reply. */
    void failed(int from, int to, Reply reply);

    /** One has done nothing, and is to be routed as any request. */
    void left(int from, int to);
  }

  SplitStreak(Table table, List<Part> parts, List<Part> partOf, Command[] commands, int[] requestEnds,
      RouterStats stats) {
    this.table = table;
    this.parts = parts;
    this.partOf = partOf;
    this.commands = commands;
    this.requestEnds = requestEnds;
    this.stats = stats;
    this.missing = new AtomicInteger(parts.size());
  }

  Table table() {
    return table;
  }

  List<Part> parts() {
    return parts;
  }

  Upstream.Callback callback(Part part, Runnable then) {
    return outcome -> {
      part.take(outcome);
      if (missing.decrementAndGet() == 0) {
        then.run();
      }
    };
  }

  /** Whether a leader has left commands to be sent again because they need its general path. */
  public boolean isDeclined() {
    return parts.stream().anyMatch(part -> part.client == 0
        || (part.others.equals(LEFT) && part.replyEnds.length < part.commands));
  }

  /** Of the commands in it. */
  public int size() {
    return commands.length;
  }

  /** Whether a leader may have left commands because the replies of those before them were long. */
  public boolean hasLongReplies() {
    for (Part part : parts) {
      if (part.client != 0 && part.hasLongReplies()) {
        return true;
      }
    }
    return false;
  }

  /** In place of sending it. */
  public void discard() {
    parts.forEach(part -> part.frame.release());
  }

  /** Of all its requests. */
  public int requestBytes() {
    return from(commands.length);
  }

  /** During {@link Gathering#ran}: the cost of its commands. */
  public long requestUnits() {
    return requestUnits;
  }

  /** The same for the last of them. */
  public long lastRequestUnits() {
    return lastRequestUnits;
  }

  private int from(int command) {
    return command == 0 ? 0 : requestEnds[command - 1];
  }

  /** Once, when all parts have their outcomes. */
  public void gather(ByteBufAllocator allocator, Gathering gathering) {
    for (int i = 0; i < commands.length;) {
      Part part = partOf.get(i);
      if (part.hasPlainReply(commands[i])) {
        i = gatherReplies(i, allocator, gathering);
        continue;
      }
      Reply reply = part.hasReply() ? part.reply() : unanswered(commands[i], part);
      part.next++;
      if (reply == null) {
        gathering.left(from(i), from(++i));
      } else {
        gathering.failed(from(i), from(++i), reply);
      }
    }
  }

  /** Null: the command is routed again. */
  private @Nullable Reply unanswered(Command command, Part part) {
    if (!part.replayed.isEmpty()) {
      return part.replayed.get(part.next);
    }
    return Outcomes.lastWord(part.others, !part.writes || command.access() == Access.READ, stats);
  }

  /** Returns the first command that has none. */
  private int gatherReplies(int first, ByteBufAllocator allocator, Gathering gathering) {
    int bytes = 0;
    for (Part part : parts) {
      bytes += part.hasReply() ? part.replies.writerIndex() - part.from() : 0;
    }
    ByteBuf out = allocator.directBuffer(first == 0 ? Math.min(bytes, MAX_COPIED_BYTES) : 0);
    int end = first;
    requestUnits = 0;
    try {
      while (end < commands.length && partOf.get(end).hasPlainReply(commands[end])) {
        Part part = partOf.get(end);
        int start = part.from();
        do {
          lastRequestUnits = RequestUnits.of(commands[end], (long) from(end + 1) - from(end) + part.length());
          requestUnits += lastRequestUnits;
          part.next++;
          end++;
        } while (end < commands.length && partOf.get(end) == part && part.hasPlainReply(commands[end]));
        out.writeBytes(part.replies, start, part.from() - start);
      }
    } catch (OutOfMemoryError full) {
      out.release();
      throw full;
    }
    gathering.ran(from(first), from(end), Arrays.copyOfRange(commands, first, end), out);
    return end;
  }

  /** In any case, when all parts have their outcomes. */
  public void release() {
    parts.forEach(Part::release);
  }
}
