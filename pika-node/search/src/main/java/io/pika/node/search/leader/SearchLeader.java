package io.pika.node.search.leader;

import io.pika.node.engine.scan.RangeExecutor;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.search.index.SlotIndexer;
import io.pika.node.search.query.Scoring;
import io.pika.node.search.schema.Catalog;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import io.pika.node.store.InternalKeys;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.IntUnaryOperator;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Runs each {@link SearchStep} on the slots of a task. Blocks.
 *
 * @param decidingSlots by table, the slot whose catalog decides
 */
public record SearchLeader(RangeExecutor ranges, SlotIndexer indexer, IntUnaryOperator decidingSlots) {
  /** A search that has waited for memory starts again on the given executor. */
  public void run(RangeTask task, Request request, Executor retries) {
    ranges.charged(task, retries, (own, holds) -> ranges.answer(own, () -> Reply
        .array(step(own, request, holds).stream().map(result -> Reply.bulk(result.toArray())).toList())));
  }

  private Optional<RowWriter> step(RangeTask task, Request request, LongConsumer holds) {
    RowReader in = new RowReader(request.arg(2));
    Supplier<RangeSearch> search = () -> new RangeSearch(
        new IndexReader.Target(ranges, indexer, task, in.number(), in.number()));
    Supplier<Request> command = () -> Request.of(Arrays.copyOfRange(request.args(), 3, request.size()));
    return switch (SearchStep.valueOf(request.text(1))) {
      case CATALOG -> decide(task, -1, Catalog.NONE);
      case SWAP -> decide(task, in.number(), Catalog.decode(in.bytes()));
      case ADOPT -> Optional.of(adopt(task, Catalog.decode(in.bytes())));
      case DESCRIBE -> Optional.of(search.get().describe());
      case STATISTICS -> Optional.of(search.get().statistics(command.get()));
      case RETRIEVE -> Optional.of(search.get().retrieve(command.get(), Scoring.read(in), holds));
      case AGGREGATE -> Optional.of(search.get().aggregate(command.get(), Scoring.read(in), holds));
      case TAGS -> Optional.of(search.get().tags(in.text(), holds));
      case PURGE -> {
        ranges.requireWrites();
        yield Optional.of(search.get().purge());
      }
    };
  }

  /** Empty unless the task has the deciding slot. */
  private Optional<RowWriter> decide(RangeTask task, long expectedVersion, Catalog next) {
    int slot = decidingSlots.applyAsInt(task.table());
    return slot < task.from() || slot > task.to()
        ? Optional.empty()
        : Optional.of(new RowWriter()
            .bytes(replaceIf(task, slot, old -> old.version() == expectedVersion, next).encode()));
  }

  /** Leaves the deciding slot alone, or a late message could bring an index back after a FLUSHDB. */
  private RowWriter adopt(RangeTask task, Catalog next) {
    int deciding = decidingSlots.applyAsInt(task.table());
    return new RowWriter()
        .number(IntStream.rangeClosed(task.from(), task.to()).filter(slot -> slot != deciding)
            .mapToLong(slot -> replaceIf(task, slot, old -> old.version() < next.version(), next).version())
            .max().orElse(0));
  }

  /** Returns the slot's catalog afterwards. The first page of a backfill runs at once, so a small table needs no wait. */
  private Catalog replaceIf(RangeTask task, int slot, Predicate<Catalog> condition, Catalog next) {
    return ranges.inSlot(task, slot, (batch, keys) -> {
      if (condition.test(indexer.catalog(keys))) {
        ranges.requireWrites();
        indexer.adopt(keys, next);
        new InternalKeys(batch, task.table(), slot).backfillIndexes();
      }
      return indexer.catalog(keys);
    });
  }
}
