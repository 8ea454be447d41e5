package io.pika.node.server.connection;

import io.pika.node.engine.task.Transaction;
import io.pika.node.server.session.TransactionQueue;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplySize;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplyReader;
import io.pika.proxy.routing.ReplySink;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Puts the replies of a transaction together that has commands of the session in it: when its slot's part has been
 * carried out, or there is none, the session's commands run, in order, and their replies go between the others.
 * Searches run one at a time, so that they cannot overflow their pool's queue.
 */
final class TransactionReplies implements ReplySink {
  private static final long MAX_SEARCH_BYTES = 32L << 20;
  private static final Reply.Err TOO_LARGE = Reply
      .error("ERR the searches of this transaction have already returned " + MAX_SEARCH_BYTES + " bytes");

  private final ClientConnection connection;
  private final List<TransactionQueue.Queued> commands;
  private final SessionHandler onSession;
  private final PendingReply reply;
  private final @Nullable Reply[] replies;
  /** Replies of the session's commands that have not come, and one for the turn that starts them. */
  private final AtomicInteger missing = new AtomicInteger(1);
  /** The positions of the searches that have not started. This and the next field belong to the event loop. */
  private final Queue<Integer> searches = new ArrayDeque<>();
  /** The size of their replies so far, which counts as the connection's memory until the last has run. */
  private long searchBytes;

  TransactionReplies(ClientConnection connection, TransactionQueue queue, SessionHandler onSession,
      PendingReply reply) {
    this.connection = connection;
    this.commands = List.copyOf(queue.commands());
    this.onSession = onSession;
    this.reply = reply;
    this.replies = new @Nullable Reply[commands.size()];
  }

  /** What the slot's leader answered: an array with a reply for each command that ran there, or why there is none. */
  @Override
  public void reply(Reply fromSlot) {
    connection.onLoop(() -> run(ReplyReader.open(fromSlot)));
  }

  private void run(Reply fromSlot) {
    long inSlot = commands.stream().filter(each -> !each.onSession()).count();
    if (!(fromSlot instanceof Reply.Array(List<Reply> items)) || items.size() != inSlot) {
      reply.complete(fromSlot);
      return;
    }
    int next = 0;
    for (int i = 0; i < replies.length; i++) {
      if (commands.get(i).onSession()) {
        missing.incrementAndGet();
        start(i);
      } else {
        replies[i] = items.get(next++);
      }
    }
    searchNext();
  }

  private void start(int index) {
    Reply.Err refusal = commands.get(index).refusal();
    if (refusal != null) {
      replies[index] = refusal;
      oneLess();
      return;
    }
    Request request = Transaction.parse(commands.get(index).bytes());
    if (TransactionQueue.isSearch(request)) {
      request.release();
      searches.add(index);
      return;
    }
    onSession.run(connection, request, reply.within(request, answer -> {
      replies[index] = answer;
      oneLess();
    }));
  }

  /** Ends the turn that started the commands once no search is left. */
  private void searchNext() {
    if (searches.isEmpty() || searchBytes > MAX_SEARCH_BYTES || !connection.channel().isOpen()) {
      for (int index : searches) {
        replies[index] = TOO_LARGE;
        oneLess();
      }
      connection.pendingBytes -= searchBytes;
      oneLess();
      return;
    }
    int index = searches.remove();
    Request request = Transaction.parse(commands.get(index).bytes());
    CompletableFuture<Reply> answered = new CompletableFuture<>();
    PendingReply part = reply.within(request, answered::complete);
    // Always in a task of its own, or searches that are refused at once would deepen the stack.
    var _ = answered
        .thenAccept(answer -> connection.memory().later(() -> searched(index, answer, part.rowsRead())));
    onSession.run(connection, request, part);
  }

  private void searched(int index, Reply answer, long rowsRead) {
    long bytes = ReplySize.of(answer);
    searchBytes += bytes;
    connection.pendingBytes += bytes;
    connection.memory().update();
    reply.addRowsRead(rowsRead);
    replies[index] = answer;
    oneLess();
    searchNext();
  }

  private void oneLess() {
    if (missing.decrementAndGet() == 0) {
      reply.complete(Reply.array(Arrays.stream(replies).map(Reply.class::cast).toList()));
    }
  }
}
