package io.pika.node.server.replica;

import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.gateway.readrouting.ReadFrames;
import io.pika.node.log.position.Position;
import io.pika.node.store.SlotProbe;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Answers one read barrier. Each slot's position is read by an ordinary task, so the answer passes the same epoch check, commit wait and
 * lease check as a client's read.
 */
final class LeaderBarrier implements TaskOwner, TaskReply {
  /** Names no key, so nothing is prefetched or sampled for it. */
  private static final Request NO_KEYS = Request.of("PING");

  private final SlotExecutor executor;
  private final Executor loop;
  private final Upstream.Callback callback;
  private final Position[] positions;
  private final AtomicInteger missing;
  private volatile boolean failed;
  /** Confined to the loop. */
  private final List<SlotTask> tasks = new ArrayList<>();

  LeaderBarrier(SlotExecutor executor, PeerRequest request, int[] slots, Executor loop,
      Upstream.Callback callback) {
    this.executor = executor;
    this.loop = loop;
    this.callback = callback;
    this.positions = new Position[slots.length];
    this.missing = new AtomicInteger(slots.length);
    for (int i = 0; i < slots.length; i++) {
      tasks.add(new SlotTask(request.table(), slots[i], request.epoch(), NO_KEYS, readPosition(i), this));
    }
  }

  private KeyHandler readPosition(int index) {
    return (_, keys) -> {
      positions[index] = SlotProbe.position(executor.store(), keys.table(), keys.slot());
      return Reply.OK;
    };
  }

  void run() {
    while (!tasks.isEmpty()) {
      RunResult ran = executor.run(List.copyOf(tasks), this);
      tasks.subList(0, ran.taken()).clear();
      if (ran.stopped() == RunResult.Stop.AWAY) {
        return;
      }
    }
  }

  @Override
  public void execute(Runnable work) {
    loop.execute(work);
  }

  @Override
  public void back(List<SlotTask> notTaken) {
    tasks.addAll(0, notTaken);
    run();
  }

  @Override
  public void done(Reply reply) {
    if (reply instanceof Reply.Err) {
      failed = true;
    }
    slotEnded();
  }

  @Override
  public void refused(Verdict why) {
    failed = true;
    slotEnded();
  }

  private void slotEnded() {
    if (missing.decrementAndGet() == 0) {
      callback.done(failed
          ? ReplicaServer.UNAVAILABLE
          : new PeerOutcome.Answered(ReadFrames.encodePositions(Arrays.asList(positions))));
    }
  }
}
