package io.pika.node.server.local;

import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.RangeTask;
import io.pika.proxy.protocol.Request;

/** Runs a command over a range of a table's slots. Any thread; never blocks. */
public interface RangeRunner {
  /** For a node without a store. */
  RangeRunner REFUSING = (task, _) -> task.reply().refused(Verdict.NOT_LEADER);

  /** The caller keeps the request until the task is answered, which may be at once or on another thread. */
  void run(RangeTask task, Request request);
}
