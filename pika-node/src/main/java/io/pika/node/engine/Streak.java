package io.pika.node.engine;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.Table;
import io.pika.proxy.protocol.Command;
import java.util.ArrayList;
import java.util.List;

/** Commands on strings that one client has sent in a row, and what has come of them: see {@link StreakExecutor}. */
public final class Streak {
  final Table table;
  final int protocol;
  final ByteBuf replies;
  /** Its rows among those of all streaks that run together. The end moves up to the first request that does not run. */
  final int from;
  int to;
  private final int read;

  int[] slots = {};
  final List<Run> runs = new ArrayList<>(1);
  int commands;
  int requestBytes;
  /** Of the log: what the replies wait for. */
  long position;
  long lease;

  /** The same command so many times in a row. */
  public record Run(Command command, int times) {}

  Streak(Table table, int protocol, ByteBuf replies, int from, int to) {
    this.table = table;
    this.protocol = protocol;
    this.replies = replies;
    this.from = from;
    this.to = to;
    this.read = to - from;
  }

  public int table() {
    return table.id();
  }

  /** How many of the first commands have run. The others have done nothing, and go the general way. */
  public int size() {
    return commands;
  }

  /** Whether all have run that were read for it. */
  public boolean isWhole() { return to - from == read; }

  /** Those that have run. */
  public List<Run> runs() {
    return runs;
  }

  /** Of the requests that have run. */
  public int requestBytes() {
    return requestBytes;
  }

  /** Encoded, if any command has run; the caller's then. Not to be sent before {@link StreakExecutor#whenSafe} says so. */
  public ByteBuf replies() {
    return replies;
  }
}
