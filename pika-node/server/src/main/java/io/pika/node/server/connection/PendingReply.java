package io.pika.node.server.connection;

import static java.util.Objects.requireNonNull;

import io.pika.node.quota.ConnectionMeter;
import io.pika.node.server.session.TransactionWindow;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestUnits;
import io.pika.proxy.routing.ReplySink;
import io.pika.proxy.routing.RouteErrors;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One request's place in the order of its connection's replies. The reply comes once, from any thread; what it holds
 * (the request, for SLOWLOG) is let go when the reply leaves.
 */
public final class PendingReply implements ReplySink {
  private final Heard heard;
  private final Request request;
  private int table;
  private final long startedNanos;
  private boolean silent;
  private boolean blocking;
  /** 0: the request is not billed when its reply leaves. */
  private long prepaidUnits;
  /** For a fast-path batch, which is already billed: the cost of its last command. */
  private long lastUnitsOfBatch;
  private long rowsRead;
  private volatile @Nullable Reply reply;
  /** Null if running the request again is enough. */
  private @Nullable Runnable afterSwitch;
  /** It has not run, and is routed again when the replies before it have left. */
  volatile boolean awaitsRerun;
  private WakeOrder.@Nullable Turn turn;
  private TransactionWindow.@Nullable Place transaction;

  /** Told when the reply is there, on the thread that brings it. */
  interface Heard {
    void replied(Reply reply);

    /** The request has not run; see {@link RouteErrors#SWITCHED}. Returns false if that is its reply. */
    default boolean switched(PendingReply pending) {
      return false;
    }
  }

  /**
   * @param request taken over
   * @param table the session's when the command was read
   * @param silent the client wants no reply to this command (CLIENT REPLY)
   */
  PendingReply(Heard heard, Request request, int table, long startedNanos, boolean silent) {
    this.heard = heard;
    this.request = request;
    this.table = table;
    this.startedNanos = startedNanos;
    this.silent = silent;
  }

  /** Answers the request. A second answer to the same request is a bug of whoever gives it. */
  public void complete(Reply answer) {
    if (reply != null) {
      answer.release();
      throw new IllegalStateException("two replies to one " + request);
    }
    if (answer instanceof Reply.Err error && error.equals(RouteErrors.SWITCHED) && heard.switched(this)) {
      return;
    }
    Reply told = answer instanceof Reply.Err error ? error.forCommand(request.command()) : answer;
    // First, so that whoever sees the reply finds the next transaction free to run.
    if (transaction != null) {
      transaction.ended().complete(true);
    }
    reply = told;
    heard.replied(told);
    endTurn();
  }

  void moveTo(int newTable) {
    table = newTable;
  }

  /** How to route the request again after {@link RouteErrors#SWITCHED}, if not by running it again. */
  public void whenSwitched(Runnable action) {
    afterSwitch = action;
  }

  @Nullable
  Runnable afterSwitch() {
    return afterSwitch;
  }

  void turn(WakeOrder.@Nullable Turn held) {
    turn = held;
  }

  /** Lets the commands go that arrived after this one while its table woke. */
  void endTurn() {
    if (turn != null) {
      turn.end();
    }
  }

  /** The reply to a command that runs as a part of this one. */
  PendingReply within(Request part, Heard whenThere) {
    return new PendingReply(whenThere, part, table, startedNanos, false);
  }

  /** Makes this request the only one that its connection runs; false if others are in flight. On the connection's event loop. */
  public boolean tryBarrier() {
    return heard instanceof ReplyQueue queue && queue.tryBarrier(this);
  }

  void transaction(TransactionWindow.Place place) {
    transaction = place;
  }

  /** Completes when the cross-slot transactions that its connection began before it have ended. */
  public CompletableFuture<?> earlierTransactions() {
    return (transaction == null ? TransactionWindow.Place.NONE : transaction).earlier();
  }

  PendingReply prepaid(long units) {
    prepaidUnits = units;
    return this;
  }

  PendingReply endsBatchWith(long units) {
    lastUnitsOfBatch = units;
    return this;
  }

  /** Ask before the reply is released. */
  boolean isBilled(Reply answer) {
    return prepaidUnits > 0 && !ConnectionMeter.isWaived(requireNonNull(request.command()), answer);
  }

  void bill(ConnectionMeter meter, long replyBytes) {
    meter.settle(prepaidUnits,
        RequestUnits.of(requireNonNull(request.command()), request.rawLength() + replyBytes)
            + RequestUnits.ofIndexRows(rowsRead));
  }

  /** The index rows that a search has read. Call it before {@link #complete}, on that thread. */
  public void addRowsRead(long rows) {
    rowsRead += rows;
  }

  long rowsRead() {
    return rowsRead;
  }

  void waive(ConnectionMeter meter) {
    meter.lastCost(lastUnitsOfBatch);
  }

  /** From the router. */
  @Override
  public void reply(Reply answer) {
    complete(answer);
  }

  @Nullable
  Reply reply() {
    return reply;
  }

  Request request() {
    return request;
  }

  boolean isPublishing() {
    return request.command() == Command.PUBLISH || request.command() == Command.SPUBLISH;
  }

  public int table() {
    return table;
  }

  long startedNanos() {
    return startedNanos;
  }

  /** Only before the reply is given. */
  public void silent(boolean on) {
    silent = on;
  }

  boolean isSilent() { return silent; }

  /** The client asked this command to wait, so its duration is not latency. */
  public void markBlocking() {
    blocking = true;
  }

  boolean isBlocking() { return blocking; }
}
