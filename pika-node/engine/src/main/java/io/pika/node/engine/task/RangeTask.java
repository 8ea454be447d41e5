package io.pika.node.engine.task;

import io.pika.node.engine.spi.TaskReply;
import org.jspecify.annotations.Nullable;

/**
 * A part of a table that a command over the whole table works on here.
 *
 * @param from first slot
 * @param to last slot, inclusive
 * @param epoch of all these slots
 * @param tagged null unless the request must be executed exactly once
 */
public record RangeTask(int table, int from, int to, long epoch, TaskReply reply, @Nullable Tagged tagged) {
  public RangeTask(int table, int from, int to, long epoch, TaskReply reply) {
    this(table, from, to, epoch, reply, null);
  }
}
