package io.pika.node.engine.executor;

import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.Unblock;
import io.pika.node.store.Store;
import io.pika.node.store.WorkingSet;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Serves and evicts {@link BlockedClients} outside the batches of commands. Callers hold no stripe lock, unless a method says so. */
final class BlockedClientService {
  private final SlotExecutor executor;
  private final Store store;
  private final BlockedClients clients;
  private final Execution execution;
  private final LockWaits waits;

  BlockedClientService(SlotExecutor executor, BlockedClients clients, Execution execution, LockWaits waits) {
    this.executor = executor;
    this.store = executor.store();
    this.clients = clients;
    this.execution = execution;
    this.waits = waits;
  }

  /**
   * A leader change may have missed a request that was just blocking. A request whose cancellation was refused must go too, because the slot
   * may be served again at the same epoch. Clients that the batch had no time for are served on a worker.
   */
  void afterBatch(List<SlotTask> tasks, Execution.Executed executed) {
    for (SlotTask task : tasks) {
      if ((task.job() instanceof Block || task.job() instanceof Unblock)
          && executor.leadership().check(task.table(), task.slot(), task.epoch()) != Verdict.LEADS) {
        recheck(new BlockedClients.Place(task.table(), task.slot()));
      }
    }
    executed.unfinished()
        .forEach((place, epoch) -> executor.workers().again(place.table(), () -> serve(place, epoch)));
  }

  /** A flush, an expiry or another batch that serves nobody itself has committed. The caller still holds the slot's lock. */
  void afterOwnBatch(int table, int slot, long epoch) {
    BlockedClients.Place place = new BlockedClients.Place(table, slot);
    if (clients.needsServing(place, epoch)) {
      executor.workers().again(table, () -> serve(place, epoch));
    }
  }

  /** Serves the requests of a slot that {@link WaiterTimers} reports. Does not block. */
  void serveDue(BlockedClients.Place place, List<BlockedClients.Waiter> due) {
    long epoch = due.stream().mapToLong(waiter -> waiter.task.epoch()).max().orElseThrow();
    executor.workers().again(place.table(), () -> {
      int stripe = store.locks().stripe(place.table(), place.slot());
      store.locks().lock(stripe);
      try {
        clients.markDue(place, due);
        afterOwnBatch(place.table(), place.slot(), epoch);
      } finally {
        store.locks().unlock(stripe);
      }
    });
  }

  private void serve(BlockedClients.Place place, long epoch) {
    int stripe = store.locks().stripe(place.table(), place.slot());
    try {
      executor.tell(List.of(), WorkingSet.retry(store, batches -> {
        Reply.Err noWrites = executor.room().refusal();
        store.locks().lock(stripe);
        try {
          return execution.serveWaiting(place, epoch, noWrites, batches.get());
        } finally {
          store.locks().unlock(stripe);
        }
      }));
    } catch (SlotLockedException locked) {
      waits.defer(new Slot(place.table(), place.slot()), () -> serve(place, epoch));
    }
  }

  /** Slots that a long command holds come last, so that the others do not wait for it. */
  void recheckAll() {
    List<BlockedClients.Place> places = new ArrayList<>(clients.places());
    places.sort(Comparator.comparing(place -> executor.isHeld(place.table(), place.slot())));
    places.forEach(this::recheck);
  }

  private void recheck(BlockedClients.Place place) {
    Map<BlockedClients.Waiter, Verdict> evicted;
    int stripe = store.locks().stripe(place.table(), place.slot());
    store.locks().lock(stripe);
    try {
      evicted = clients.takeStrays(place, executor.leadership());
    } finally {
      store.locks().unlock(stripe);
    }
    evicted.forEach((waiter, verdict) -> waiter.task.reply().refused(verdict));
  }
}
