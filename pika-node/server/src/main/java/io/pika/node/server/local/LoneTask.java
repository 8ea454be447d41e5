package io.pika.node.server.local;

import io.pika.node.engine.Engine;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import java.util.List;

/** Owns a task that belongs to no event loop. If the task has to wait, it continues on the thread that ends the wait. */
public final class LoneTask implements TaskOwner {
  private final Engine engine;
  private final Runnable then;

  private LoneTask(Engine engine, Runnable then) {
    this.engine = engine;
    this.then = then;
  }

  /** Calls {@code then} on any thread, once the task has been executed or refused. */
  public static void run(Engine engine, SlotTask task, Runnable then) {
    new LoneTask(engine, then).back(List.of(task));
  }

  @Override
  public void execute(Runnable work) {
    work.run();
  }

  @Override
  public void back(List<SlotTask> notTaken) {
    if (notTaken.isEmpty() || engine.run(notTaken, this).away().isEmpty()) {
      then.run();
    }
  }
}
