package io.pika.node.engine.fastpath;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Commands on strings that one client has sent in a row, and what has come of them: see {@link FastPathExecutor}. */
public final class FastPathBatch {
  private static final int[] NO_NUMBERS = {};
  private static final Command[] NO_COMMANDS = {};

  private final int table;
  final int protocol;
  ByteBuf replies;
  /** Its rows among those of all streaks that run together. The end moves up to the first request that does not run. */
  final int from;
  int to;
  private final int read;
  /** Null: it does not wait for the disk. */
  final @Nullable Waiter waiter;
  boolean waits;
  boolean mayWrite;
  /** Null unless the replies are to be stored for a replay. */
  @Nullable RequestTag tag;
  int[] slots = NO_NUMBERS;
  Command[] commands = NO_COMMANDS;
  int[] replyEnds = NO_NUMBERS;
  int requestBytes;
  long requestUnits;
  long lastRequestUnits;
  /** Of the log: what the replies wait for. Negative until their waits are planned. */
  long position = -1;
  long lease;
  boolean isSafe;
  /** Null if the replies wait only for the log and the lease. */
  @Nullable PendingCommits pending;
  /** Where each command's rows end, counted from the batch's first row. Filled only if commits are pending. */
  int[] rowEnds = NO_NUMBERS;
  private Reply.@Nullable Err sharedError;

  /** Whose streak it is; runs what it is given on the event loop, later. */
  public interface Waiter extends Executor {
    /** On that loop: the streak that {@linkplain FastPathBatch#waits waits} is to be added again. */
    void keysRead();
  }

  FastPathBatch(int table, int protocol, ByteBuf replies, int from, int to, @Nullable Waiter waiter) {
    this.table = table;
    this.protocol = protocol;
    this.replies = replies;
    this.from = from;
    this.to = to;
    this.read = to - from;
    this.waiter = waiter;
  }

  /** Has the replies stored with the effects. To be called before the batch runs. */
  public void storeReplies(RequestTag frame) {
    tag = frame;
  }

  public int table() {
    return table;
  }

  /** Whether any of its requests is a write. Known before it runs. */
  public boolean mayWrite() {
    return mayWrite;
  }

  /** Of the first command, which must have run. */
  public int firstSlot() {
    return slots[0];
  }

  /** How many of the first commands have run. The others have done nothing, and go the general way. */
  public int size() {
    return commands.length;
  }

  /** Whether none has run because keys are being read from the disk. */
  public boolean waits() {
    return waits;
  }

  /** Whether its replies may be sent as they are, without {@link FastPathExecutor#whenSafe}. */
  public boolean isSafe() {
    return isSafe;
  }

  /** Whether all have run that were read for it. */
  public boolean isWhole() { return to - from == read; }

  /** Those that have run. */
  public Command[] commands() {
    return commands;
  }

  /** Of the requests that have run. */
  public int requestBytes() {
    return requestBytes;
  }

  /** The cost of the commands that have run. */
  public long requestUnits() {
    return requestUnits;
  }

  public long lastRequestUnits() {
    return lastRequestUnits;
  }

  /** Encoded, if any command has run; the caller's then. Not to be sent before they are safe. */
  public ByteBuf replies() {
    return replies;
  }

  /** Where each of them ends. */
  public int[] replyEnds() {
    return replyEnds;
  }

  /** After the commit wait: the error that has replaced a command's reply, or null. */
  public Reply.@Nullable Err error(int command) {
    Reply.Err own = pending == null
        ? null
        : pending.error(command == 0 ? 0 : rowEnds[command - 1], rowEnds[command]);
    Reply.Err error = own == null ? sharedError : own;
    return error == null ? null : error.forCommand(commands[command]);
  }

  /**
   * Replaces the replies of the commands that did not commit. Returns one of their errors, or null.
   *
   * @param error of the log or the lease, which fails all commands
   */
  Reply.@Nullable Err settle(Reply.@Nullable Err error) {
    sharedError = error;
    Reply.Err uncommitted = pending == null ? null : pending.error(0, to - from);
    if (uncommitted != null || error != null) {
      replaceFailedReplies();
    }
    return uncommitted == null ? error : uncommitted;
  }

  /** On the heap: there may be no other memory. */
  private void replaceFailedReplies() {
    ByteBuf made = replies;
    replies = Unpooled.buffer();
    int start = 0;
    for (int i = 0; i < replyEnds.length; i++) {
      Reply.Err error = error(i);
      if (error == null) {
        replies.writeBytes(made, start, replyEnds[i] - start);
      } else {
        ReplyEncoder.write(error, protocol, replies);
      }
      start = replyEnds[i];
      replyEnds[i] = replies.writerIndex();
    }
    made.release();
  }
}
