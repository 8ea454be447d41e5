package io.pika.node.engine.executor;

import io.pika.node.engine.executor.SingleSlotRunner.SlotWork;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.Transaction;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.store.Batch;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.CommandSpec;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.SubCommand;

/** The writes that a nearly full disk still accepts. They are those that Redis accepts at its memory limit, except scripts. */
public final class Deletes {
  private record Deleting<T>(SlotWork<T> work) implements SlotWork<T> {
    @Override
    public T run(Batch batch, KeySpace keys) {
      return work.run(batch, keys);
    }
  }

  private Deletes() {}

  /** Marks work that only deletes. */
  public static <T> SlotWork<T> of(SlotWork<T> work) {
    return new Deleting<>(work);
  }

  static boolean isDelete(SlotWork<?> work) {
    return work instanceof Deleting;
  }

  /** A step of a cross-slot transaction does not say what it writes. */
  static boolean isDelete(SlotTask task) {
    if (task.job() instanceof Transaction transaction) {
      return transaction.steps().stream().map(Transaction.Step::request)
          .allMatch(request -> !request.mayWrite() || isDelete(request));
    }
    return !(task.job() instanceof TransactionStep) && isDelete(task.request());
  }

  private static boolean isDelete(Request request) {
    Command command = request.command();
    if (command == null) {
      return false;
    }
    SubCommand subCommand = request.subCommand();
    CommandSpec spec = subCommand == null ? command.spec() : subCommand.spec();
    return spec.has(Flag.WRITES) && !spec.has(Flag.DENYOOM);
  }
}
