package io.pika.proxy.routing;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.StreakFrame;
import io.pika.proxy.protocol.StreakRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Cuts a streak by the leaders of its keys, and sends each its commands in one frame for each way there. It goes past all lanes and tries nothing again: so nothing
 * else of the session may be under way, and the session routes nothing more before it has {@linkplain SplitStreak#gather gathered} it. The
 * commands of one slot are in one part, in their order. For one thread; a hot path.
 */
public final class StreakRouter {
  /** Fewer are forwarded one by one as cheaply. */
  private static final int LEAST_COMMANDS = 4;
  private static final int WAITING_COMMANDS = 32;
  /** With the request that reaches so many it ends: a leader has room for about as many at a time. */
  private static final int MOST_ROWS = StreakRequests.MOST / 2;

  private final int self;
  private final Upstream upstream;
  private final int timeoutMs;
  private final RouterStats stats;
  private final ServerlessSender serverless;
  private final StreakRequests requests = new StreakRequests();
  private final int[] slots = new int[StreakRequests.MOST];
  private final long[] epochs = new long[StreakRequests.MOST];

  /** See {@link FrameReplays#send}. */
  interface ServerlessSender {
    void send(Table table, SplitStreak.Part part, int protocol, Upstream.Callback done);
  }

  StreakRouter(int self, Upstream upstream, RouterOptions options, RouterStats stats,
      ServerlessSender serverless) {
    this.serverless = serverless;
    this.self = self;
    this.upstream = upstream;
    this.timeoutMs = Math.toIntExact(options.timeout().toMillis());
    this.stats = stats;
  }

  /** Of what is at the reader index, which does not move. Null: there is none that is worth it, all is led here, or the table must wake first. */
  public @Nullable SplitStreak cut(Table table, ByteBuf in, ByteBufAllocator allocator) {
    return cut(table, in, StreakRequests.Filter.ALL, allocator);
  }

  /** The same, up to the first request that the filter does not admit. */
  public @Nullable SplitStreak cut(Table table, ByteBuf in, StreakRequests.Filter filter,
      ByteBufAllocator allocator) {
    return Activator.isInactive(table) ? null : cut(table, in, filter, null, allocator);
  }

  /** The same for a serverless table, whose frames take any command of one slot. */
  public @Nullable SplitStreak cutFrames(Table table, ByteBuf in, FrameSender sender,
      ByteBufAllocator allocator) {
    return Activator.isInactive(table) || !mayBeginFrame(in, sender)
        ? null
        : cut(table, in, sender.filter(), sender, allocator);
  }

  /** Reads are short, so trying to cut them is cheaper than parsing some of them first. */
  private static boolean mayBeginFrame(ByteBuf in, FrameSender sender) {
    return StreakRequests.beginsWithRead(in)
        ? sender.mayBeginWith(Command.GET)
        : ParsedCommands.startsWith(LEAST_COMMANDS, in, sender);
  }

  /**
   * Whether the input should wait for the session's unanswered requests, so that {@link #cutFrames} can take it. It should if it starts with
   * many commands for a frame, or holds nothing else and many requests are unanswered.
   */
  public boolean isWorthWaiting(Table table, ByteBuf in, FrameSender sender, int unanswered) {
    int least = unanswered < WAITING_COMMANDS ? WAITING_COMMANDS : LEAST_COMMANDS;
    if (Activator.isInactive(table) || !ParsedCommands.startsWith(least, in, sender)) {
      return false;
    }
    List<ParsedCommands.Parsed> commands = ParsedCommands.read(table, in, 0, WAITING_COMMANDS, sender);
    ParsedCommands.release(commands);
    return commands.size() == WAITING_COMMANDS
        || (commands.size() >= least && ParsedCommands.endsAt(commands.getLast().end(), in, sender));
  }

  private @Nullable SplitStreak cut(Table table, ByteBuf in, StreakRequests.Filter filter,
      @Nullable FrameSender sender, ByteBufAllocator allocator) {
    requests.keep(0);
    requests.open(in);
    List<SplitStreak.Part> parts = new ArrayList<>();
    List<SplitStreak.Part> partOf = new ArrayList<>();
    int rows = 0;
    while (rows < MOST_ROWS && requests.next() && filter.admits(requests, rows)) {
      SplitStreak.Part part = route(table, rows, parts);
      if (part == null) {
        break;
      }
      part.count(requests.size() - rows, requests.from(requests.size()) - requests.from(rows));
      part.writes |= requests.command(rows).spec().mayWrite();
      partOf.add(part);
      rows = requests.size();
    }
    List<ParsedCommands.Parsed> parsed = sender == null
        ? List.of()
        : ParsedCommands.read(table, in, requests.from(rows), MOST_ROWS - rows, sender);
    try {
      for (ParsedCommands.Parsed command : parsed) {
        int node = table.range(command.slot()).leader();
        SplitStreak.Part part = part(parts, node,
            node == self ? 0 : upstream.way(table.id(), command.slot()));
        part.count(StreakFrame.rowsOf(command.forwarded()), command.forwarded().rawLength());
        part.writes |= command.writes();
        partOf.add(part);
      }
      int end = parsed.isEmpty() ? requests.from(rows) : parsed.getLast().end();
      boolean isAll = end == in.readableBytes() || (sender != null && ParsedCommands.endsAt(end, in, sender));
      if (partOf.size() < (isAll ? LEAST_COMMANDS : 2 * LEAST_COMMANDS)
          || parts.size() == 1 && parts.getFirst().node == self) {
        return null;
      }
      if (sender != null) {
        parts.forEach(part -> part.client = sender.client());
      }
      return encode(table, parts, partOf, parsed, allocator);
    } finally {
      ParsedCommands.release(parsed);
    }
  }

  /** The part of the newest request, which is added if it is new; null: its keys go different ways. */
  private SplitStreak.@Nullable Part route(Table table, int request, List<SplitStreak.Part> parts) {
    int node = self;
    int way = 0;
    for (int row = request; row < requests.size(); row++) {
      slots[row] = table.slots() == 1
          ? 0
          : table.slotOf(requests.bytes(), requests.keyFrom(row), requests.keyTo(row));
      SlotRange range = table.range(slots[row]);
      epochs[row] = range.epoch();
      int its = range.leader() == self ? 0 : upstream.way(table.id(), slots[row]);
      // A replay finds the whole reply of a command in one slot.
      if (row > request && (range.leader() != node || its != way
          || (table.isServerless() && slots[row] != slots[request]))) {
        return null;
      }
      node = range.leader();
      way = its;
    }
    return part(parts, node, way);
  }

  private static SplitStreak.Part part(List<SplitStreak.Part> parts, int node, int way) {
    for (SplitStreak.Part part : parts) {
      if (part.node == node && part.way == way) {
        return part;
      }
    }
    parts.add(new SplitStreak.Part(node, way));
    return parts.getLast();
  }

  private SplitStreak encode(Table table, List<SplitStreak.Part> parts, List<SplitStreak.Part> partOf,
      List<ParsedCommands.Parsed> parsed, ByteBufAllocator allocator) {
    int count = partOf.size();
    try {
      for (SplitStreak.Part part : parts) {
        part.frame = allocator.buffer(StreakFrame.routeBytes(part.rows) + part.requestBytes);
        StreakFrame.begin(part.frame, part.rows);
        part.rows = 0;
      }
    } catch (OutOfMemoryError full) {
      parts.forEach(part -> part.frame.release());
      throw full;
    }
    Command[] commands = new Command[count];
    int[] ends = new int[count];
    int unparsed = count - parsed.size();
    for (int i = 0, row = 0, copied = 0; i < unparsed; i++) {
      SplitStreak.Part part = partOf.get(i);
      commands[i] = requests.command(row);
      for (int end = row + requests.rows(row); row < end; row++) {
        part.route(slots[row], epochs[row]);
      }
      ends[i] = requests.from(row);
      // Neighbors of one part are copied together.
      if (i + 1 == unparsed || partOf.get(i + 1) != part) {
        part.frame.writeBytes(requests.bytes(), copied, ends[i] - copied);
        copied = ends[i];
      }
    }
    for (int i = unparsed; i < count; i++) {
      SplitStreak.Part part = partOf.get(i);
      ParsedCommands.Parsed command = parsed.get(i - unparsed);
      commands[i] = command.command();
      ends[i] = command.end();
      for (int row = StreakFrame.rowsOf(command.forwarded()); row > 0; row--) {
        part.route(command.slot(), table.range(command.slot()).epoch());
      }
      if (command.isRewritten()) {
        part.frame.writeBytes(command.forwarded().raw());
      } else {
        int length = command.forwarded().rawLength();
        part.frame.writeBytes(requests.bytes(), ends[i] - length, length);
      }
    }
    return new SplitStreak(table, parts, partOf, commands, ends, stats);
  }

  /**
   * Sends all parts on their ways.
   *
   * @param here takes over the frame of the part that this node leads, if there is one, and tells what came of it as a peer would
   * @param then when it can be gathered; on any thread
   */
  public void send(SplitStreak streak, int table, int protocol, BiConsumer<ByteBuf, Upstream.Callback> here,
      Runnable then) {
    for (SplitStreak.Part part : streak.parts()) {
      Upstream.Callback done = streak.callback(part, then);
      if (part.node == self) {
        here.accept(part.frame, done);
      } else if (streak.table().isServerless()) {
        stats.forwarded().add(part.commands);
        serverless.send(streak.table(), part, protocol, done);
      } else {
        stats.forwarded().add(part.commands);
        upstream.send(part.node,
            part.request(table, protocol, timeoutMs, null),
            done);
      }
    }
  }
}
