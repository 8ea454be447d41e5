package io.pika.node.engine.scan;

import io.pika.core.bytes.Bytes;
import io.pika.core.rate.WorkKind;
import io.pika.node.admission.Pacer;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.spi.NotLeaderException;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.export.ExportFrame;
import io.pika.node.export.ExportThreads;
import io.pika.node.export.PiecePipe;
import io.pika.node.store.ImageKeySpace;
import io.pika.node.store.SlotImage;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.type.generic.Dumps;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.rdb.FieldTtls;
import io.pika.proxy.rdb.RdbWriter;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a range of slots as {@link ExportFrame}s. Each slot is read from a committed snapshot, without its lock. */
public final class RangeExport {
  private static final Logger LOG = LoggerFactory.getLogger(RangeExport.class);

  private final SlotExecutor executor;
  private final RangeTask task;
  private final FieldTtls fieldTtls;

  public RangeExport(SlotExecutor executor, RangeTask task, FieldTtls fieldTtls) {
    this.executor = executor;
    this.task = task;
    this.fieldTtls = fieldTtls;
  }

  /** Answers the task with the pipe and fills it. Blocks until the consumer has taken everything. */
  public void run(PiecePipe pipe) {
    try {
      enter(task.from());
    } catch (NotLeaderException notLed) {
      task.reply().refused(notLed.verdict());
      return;
    } catch (RuntimeException failure) {
      task.reply().done(Reply.error(describe(failure)));
      return;
    }
    task.reply().done(new Reply.InPieces(pipe));
    RdbWriter out = RdbWriter.streaming(bytes -> pipe.send(new ExportFrame.Data(Bytes.of(bytes)).encode()));
    ExportFrame last;
    try {
      last = new ExportFrame.End(writeSlots(out, pipe));
      out.flush();
    } catch (CancellationException abandoned) {
      throw abandoned;
    } catch (RuntimeException failure) {
      last = new ExportFrame.Failure(describe(failure));
    }
    pipe.send(last.encode());
  }

  /** Returns the first slot that was not written. */
  private int writeSlots(RdbWriter out, PiecePipe pipe) {
    for (int slot = task.from(); slot <= task.to(); slot++) {
      try {
        writeSlot(slot, out, pipe);
      } catch (NotLeaderException moved) {
        return slot;
      }
    }
    return task.to() + 1;
  }

  private void writeSlot(int slot, RdbWriter out, PiecePipe pipe) {
    Pacer pacer = executor.store().admission().pacer(WorkKind.EXPORT);
    long lease = executor.leadership().lease();
    enter(slot);
    try (SlotImage image = executor.store().images().take(task.table(), slot)) {
      // Led at the same epoch before and after: the image is not one of a moved or split slot.
      ImageKeySpace keys = new ImageKeySpace(image, slot, enter(slot), () -> {
        pipe.checkOpen();
        pacer.checkpoint();
      });
      awaitCommit(slot, lease);
      keys.forEach((key, entry) -> {
        Dumps.export(keys, key, entry, out, fieldTtls);
        pacer.checkpoint();
      });
    }
  }

  /** Checks that the slot is led here, and returns the store's time. */
  private long enter(int slot) {
    executor.oneSlot().confirmInherited(task.table(), slot, task.epoch());
    return executor.oneSlot().run(task.table(), slot, task.epoch(), (_, keys) -> keys.nowMs());
  }

  private void awaitCommit(int slot, long lease) {
    CompletableFuture<Reply> committed = new CompletableFuture<>();
    executor.answers().tell(new RangeTask(task.table(), slot, slot, task.epoch(), new TaskReply() {
      @Override
      public void done(Reply reply) {
        committed.complete(reply);
      }

      @Override
      public void refused(Verdict why) {
        committed.complete(SlotExecutor.NO_LEASE);
      }
    }), Reply.OK, lease);
    if (ExportThreads.await(committed) instanceof Reply.Err error) {
      throw new RefusalException(error);
    }
  }

  private static String describe(RuntimeException failure) {
    return switch (failure) {
      case RefusalException refused -> refused.reply().text();
      case SlotImage.ClosedException _,TableGoneException _ ->
        "ERR the table was dropped, suspended or moved";
      default -> {
        LOG.error("An export could not read a slot", failure);
        yield failure instanceof StoreException
            ? "IOERR " + failure.getMessage()
            : SlotExecutor.INTERNAL.text();
      }
    };
  }
}
