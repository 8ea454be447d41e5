package io.pika.node.coordinator;

import io.pika.core.model.AttachmentKind;
import io.pika.core.model.Partitioner;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.topology.BackupAttachments;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.spi.LocalSlots;
import io.pika.node.engine.task.Transaction;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.WrappedKeySpace;
import io.pika.node.transaction.keyspace.SlotReads;
import io.pika.node.transaction.keyspace.TableKeySpace;
import io.pika.node.transaction.keyspace.TransactionLimitException;
import io.pika.node.transaction.keyspace.TransactionMemory;
import io.pika.proxy.protocol.Reply;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits a short transaction without transaction locks or two-phase commit, where this node has the only copy of all its slots. Whatever is
 * unusual is left to the {@link Coordinator}, so that errors and waits are defined in one place. Thread-safe.
 */
public final class OnePhaseCommit {
  private static final Logger LOG = LoggerFactory.getLogger(OnePhaseCommit.class);

  private final Environment node;
  private final LocalSlots slots;
  private final TransactionMemory memory;
  private final Coordinator.Threads threads;

  public OnePhaseCommit(Environment node, LocalSlots slots, TransactionMemory memory,
      Coordinator.Threads threads) {
    this.node = node;
    this.slots = slots;
    this.memory = memory;
    this.threads = threads;
  }

  /** The node that can probably commit the procedure in one phase, or {@link SlotRange#NO_LEADER}. */
  public int home(Table table, Procedure procedure) {
    if (table.isServerless() || procedure.length() == RunLength.LONG) {
      return SlotRange.NO_LEADER;
    }
    int leader = SlotRange.NO_LEADER;
    for (SlotRange range : likelyRanges(table, procedure)) {
      if (range.replicas().size() > 1 || range.raft() != null
          || (leader != SlotRange.NO_LEADER && leader != range.leader())) {
        return SlotRange.NO_LEADER;
      }
      leader = range.leader();
    }
    return isArchived(table) ? SlotRange.NO_LEADER : leader;
  }

  /** A transaction whose declared keys share a slot uses others, which may be anywhere. */
  private static List<SlotRange> likelyRanges(Table table, Procedure procedure) {
    return procedure.keys().isEmpty() || table.partitioner().common(procedure.keys()) != Partitioner.SEVERAL
        ? table.ranges()
        : procedure.keys().stream().map(key -> table.range(table.slotOf(key))).toList();
  }

  /** A point-in-time restore may end each slot at another record, and recognizes transactions only by the rows of two-phase commit. */
  private boolean isArchived(Table table) {
    return BackupAttachments
        .policy(node.topology().attachments(table.id(), AttachmentKind.BACKUP).get(BackupAttachments.POLICY))
        .getArchive();
  }

  /** Runs the transaction, on the calling thread unless it must wait for its turn or the disk, or passes it on unchanged. */
  public void submit(Submission submission, Consumer<Submission> otherwise) {
    Table table = node.topology().table(submission.table());
    if (table == null || submission.home() != null || home(table, submission.procedure()) != node.self()) {
      otherwise.accept(submission);
      return;
    }
    Runnable attempt = () -> {
      if (!run(table, submission)) {
        otherwise.accept(submission);
      }
    };
    if (submission.earlier().isDone() && !slots.hasSlowReads()) {
      attempt.run();
      return;
    }
    var _ = submission.earlier().thenRun(() -> {
      if (!threads.offer(table.id(), RunLength.SHORT, attempt)) {
        otherwise.accept(submission);
      }
    });
  }

  private boolean run(Table table, Submission submission) {
    Procedure procedure = submission.procedure();
    AtomicBoolean answered = new AtomicBoolean();
    try {
      return slots.run(table, procedure.keys().stream().map(table::slotOf).toList(),
          access -> execute(table, procedure, access), reply -> {
            answered.set(true);
            node.stats().onePhase.increment();
            submission.sink().reply(reply);
          });
    } catch (TransactionLimitException exceeded) {
      return false;
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError bug) {
      LOG.error("A cross-slot transaction of table {} failed", table.id(), bug);
      if (!answered.get()) {
        submission.sink().reply(SlotExecutor.INTERNAL);
      }
      return true;
    }
  }

  private Reply execute(Table table, Procedure procedure, LocalSlots.Access access) {
    for (Transaction.Watched watched : procedure.watched()) {
      if (access.isTouched(table.slotOf(watched.key()), watched.key(), watched.stamp())) {
        return Reply.NULL_ARRAY;
      }
    }
    var scope = new TableKeySpace.Scope(table.id(), table.partitioner(), access.nowMs(),
        node.topology().config().featureLevel());
    try (TableKeySpace keys = new TableKeySpace(scope,
        (slot, request) -> access.read(slot, stored -> SlotReads.serve(stored, request)), memory)) {
      Reply reply = procedure.runOn(new Bounded(keys, access));
      keys.forEachWriteSet((slot, writes) -> access.write(slot, writes::applyTo));
      return reply;
    }
  }

  /** Shares the work limit of the batch. */
  private static final class Bounded extends WrappedKeySpace {
    private final LocalSlots.Access access;

    Bounded(KeySpace keys, LocalSlots.Access access) {
      super(keys);
      this.access = access;
    }

    /** Every command begins with one. Commands that see only buffered writes would otherwise be free. */
    @Override
    public KeySpace.Savepoint savepoint() {
      access.work(1);
      return super.savepoint();
    }

    @Override
    public boolean isWorkBounded() { return true; }

    @Override
    public void work(int steps) {
      access.work(steps);
    }
  }
}
