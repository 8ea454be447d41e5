package io.pika.node.server.local;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.node.engine.Engine;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.server.spi.ReplicaFreshness;
import io.pika.node.server.stats.Statistics;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import org.jspecify.annotations.Nullable;

/**
 * Answers reads from copies of slots that other nodes lead, for connections that have said READONLY. What it does not answer goes to the
 * leader like any request: commands with several keys, long ones, and all while the copy is late.
 */
public final class FollowerReads {
  private final int self;
  private final Engine engine;
  private final SlotJobs jobs;
  private final Statistics statistics;
  private final ReplicaFreshness freshness;

  public FollowerReads(int self, Engine engine, SlotJobs jobs, Statistics statistics,
      ReplicaFreshness freshness) {
    this.self = self;
    this.engine = engine;
    this.jobs = jobs;
    this.statistics = statistics;
    this.freshness = freshness;
  }

  /** Null: it is for the leader. The request stays the caller's. */
  public @Nullable Reply read(Table table, Request request) {
    Command command = request.command();
    if (command == null || command.onlyKey() == 0 || request.mayWrite() || request.mayTakeLong()) {
      return null;
    }
    int slot = table.slotOf(request.arg(command.onlyKey()));
    SlotRange range = table.range(slot);
    if (range.leader() == self || !range.replicas().contains(self)
        || !freshness.isFresh(table.id(), slot, range)
        || !(jobs.find(request) instanceof KeyHandler read)) {
      return null;
    }
    Reply reply = engine.readFollower(table.id(), slot, request, read);
    if (reply instanceof Reply.InPieces) {
      reply.release();
      return null;
    }
    if (reply != null) {
      statistics.copyReads.increment();
    }
    return reply;
  }
}
