package io.pika.node.engine.executor;

import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import java.util.List;

/**
 * Tasks of one stripe that their caller could not run at once: one long command, or some that wait for the end of another
 * one's.
 *
 * @param home who brought them, and hears of them
 * @param run of the first task
 */
record OffloadedTasks(int stripe, List<SlotTask> tasks, TaskOwner home, LongRun run, CommandMemory memory) {
  int table() {
    return tasks.getFirst().table();
  }
}
