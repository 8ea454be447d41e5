package io.pika.node.server.local;

import io.pika.core.bytes.Bytes;
import io.pika.node.engine.Engine;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.SlotJob;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.Transaction;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.engine.task.Unblock;
import io.pika.node.engine.task.Watch;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.LocalWaits;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Waiting requests of this node's clients in slots that are led here. */
public final class LocalBlockedRequests implements LocalWaits {
  private final Engine engine;
  private final SlotJobs jobs;
  /** Waitings whose slot is held by a long command, so that they have not begun; with what then ends them at once. */
  private final Map<Bytes, Optional<SlotTask>> onTheirWay = new ConcurrentHashMap<>();

  public LocalBlockedRequests(Engine engine, SlotJobs jobs) {
    this.engine = engine;
    this.jobs = jobs;
  }

  @Override
  public void run(int table, int slot, long epoch, Request request, Answer answer) {
    SlotJob job = jobs.find(request);
    if (job == null) {
      answer.reply(CommandBatch.NOT_BOUND);
      return;
    }
    SlotTask task = new SlotTask(table, slot, epoch, request, job, new TaskReply() {
      @Override
      public void done(Reply reply) {
        answer.reply(reply);
      }

      @Override
      public void refused(Verdict why) {
        answer.refused();
      }
    });
    switch (job) {
      case Block park -> begin(task, park.ticket());
      case Unblock unpark -> {
        // Whoever has not begun to wait would not be found: its end must come behind it.
        if (onTheirWay.computeIfPresent(unpark.ticket(), (_, _) -> Optional.of(task)) == null) {
          LoneTask.run(engine, task, () -> {});
        }
      }
      case KeyHandler _ -> LoneTask.run(engine, task, () -> {});
      case Transaction _,Watch _,TransactionStep _ ->
        throw new IllegalArgumentException(request + " does not wait");
    }
  }

  private void begin(SlotTask task, Bytes ticket) {
    onTheirWay.put(ticket, Optional.empty());
    LoneTask.run(engine, task, () -> {
      Optional<SlotTask> end = onTheirWay.remove(ticket);
      if (end != null) {
        end.ifPresent(unpark -> LoneTask.run(engine, unpark, () -> {}));
      }
    });
  }
}
