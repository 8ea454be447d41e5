package io.pika.node.server.peer;

import io.pika.node.engine.task.SlotTask;
import io.pika.node.server.local.EventLoopFastPath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** Runs the frames of one peer connection: together on the fast path, and then what is left of them as tasks. For one event loop. */
final class PeerFrames {
  private final PeerTasks tasks;
  private final BooleanSupplier room;
  private final Supplier<EventLoopFastPath> fastPath;
  private final IntPredicate observed;
  private final Deque<ForwardedFrame> queue = new ArrayDeque<>();

  /** The predicate tells whether a table's commands must take the general path. */
  PeerFrames(PeerTasks tasks, BooleanSupplier room, Supplier<EventLoopFastPath> fastPath,
      IntPredicate observed) {
    this.tasks = tasks;
    this.room = room;
    this.fastPath = fastPath;
    this.observed = observed;
  }

  void add(ForwardedFrame frame) {
    queue.add(frame);
  }

  /** Keeps each client's order: one that has been told of a timeout sends more, while its write may still be here. */
  void run() {
    while (!queue.isEmpty()) {
      EventLoopFastPath loop = fastPath.get();
      List<ForwardedFrame> round = new ArrayList<>();
      try {
        while (!queue.isEmpty() && loop.executor().hasRoom() && !hasClient(round, queue.element().client())) {
          ForwardedFrame frame = queue.remove();
          round.add(frame);
          if (room.getAsBoolean() && tasks.isIdle(frame.table(), frame.client())
              && !observed.test(frame.table())) {
            frame.addTo(loop.forwarded());
          }
        }
      } finally {
        loop.run();
      }
      List<SlotTask> rest = new ArrayList<>();
      round.forEach(frame -> frame.addRestTo(rest));
      if (!rest.isEmpty()) {
        tasks.run(rest);
      }
    }
  }

  private static boolean hasClient(List<ForwardedFrame> frames, int client) {
    for (int i = 0; client != 0 && i < frames.size(); i++) {
      if (frames.get(i).client() == client) {
        return true;
      }
    }
    return false;
  }

  /** The connection is gone. */
  void discard() {
    queue.forEach(ForwardedFrame::decline);
    queue.clear();
  }
}
