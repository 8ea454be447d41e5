package io.pika.node.replica;

import io.pika.core.rate.WorkKind;
import io.pika.node.admission.Pacer;
import io.pika.node.copy.Contents;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.store.SlotImage;
import io.pika.node.store.Store;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts what replicas here have, for leaders that compare it with what they have: one after the other, on a thread of its own. */
final class SlotCounter implements FollowerStream.Counting, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SlotCounter.class);
  private static final int PIECE_BYTES = 256 << 10;
  /** Each has an image open. A leader asks for one after the other. */
  private static final int MOST_WAITING = 8;
  /** In memory of a slot: copying more would hold its lock for too long. */
  static final long MOST_COPIED_BYTES = 8 << 20;

  private final Store store;

  private final ThreadPoolExecutor thread = new ThreadPoolExecutor(0, 1, 10, TimeUnit.SECONDS,
      new ArrayBlockingQueue<>(MOST_WAITING), Thread.ofPlatform().name("count-slots").daemon().factory());

  SlotCounter(Store store) {
    this.store = store;

  }

  @Override
  public void count(Slot slot, long index, Consumer<@Nullable Contents> then) {
    SlotImage image = image(slot);
    if (image == null) {
      then.accept(null);
      return;
    }
    try {
      thread.execute(() -> {
        try (image) {
          then.accept(image.summary().newest().index() == index ? contents(image) : null);
        } catch (SlotImage.ClosedException | StoreException | CancellationException e) {
          LOG.info("The contents of table {} slot {} could not be counted: {}", slot.table(), slot.slot(),
              e.getMessage());
          then.accept(null);
        }
      });
    } catch (RejectedExecutionException busy) {
      image.close();
      then.accept(null);
    }
  }

  /** Null: there is none, or it would cost too much now. */
  private @Nullable SlotImage image(Slot slot) {
    try {
      SlotImage image = store.images().takeIfCheap(slot.table(), slot.slot(), MOST_COPIED_BYTES);
      if (image == null) {
        thread.execute(() -> flushIfLarge(slot));
      }
      return image;
    } catch (TableGoneException | RejectedExecutionException notNow) {
      LOG.debug("table {} slot {} is not counted: {}", slot.table(), slot.slot(), notNow.getMessage());
      return null;
    }
  }

  /** So that it can be counted when its leader asks again. */
  private void flushIfLarge(Slot slot) {
    try {
      if (store.images().bytesToCopy(slot.table(), slot.slot()) > MOST_COPIED_BYTES) {
        store.images().flush();
      }
    } catch (TableGoneException | StoreException notNow) {
      LOG.debug("table {} slot {} is not flushed: {}", slot.table(), slot.slot(), notNow.getMessage());
    }
  }

  /** @throws CancellationException this is closed */
  Contents contents(SlotImage image) {
    Pacer pacer = store.admission().pacer(WorkKind.VERIFICATION);
    return Contents.of(image, PIECE_BYTES, bytes -> {
      if (thread.isShutdown()) {
        throw new CancellationException("the node is stopping");
      }
      pacer.endSlice(bytes);
    });
  }

  @Override
  public void close() {
    thread.shutdown();
  }
}
