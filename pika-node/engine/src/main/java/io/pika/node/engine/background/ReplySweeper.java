package io.pika.node.engine.background;

import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.replay.ReplyLog;
import io.pika.node.engine.replay.SweepSchedule;
import io.pika.node.engine.spi.NotLeaderException;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.proxy.protocol.RefusalException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes stored replies that their gateway has acknowledged, or that are older than {@link ReplyLog#RETENTION}. Runs on compute nodes. */
public final class ReplySweeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplySweeper.class);
  private static final Duration TICK = Duration.ofSeconds(1);
  /** Each may need a storage read. */
  private static final int SLOTS_PER_TICK = 16;
  /** A slot with more is swept again without a write, because reads acknowledge replies too. */
  private static final int MAX_IDLE_BYTES = 64 << 10;

  private final SlotExecutor executor;
  private final InstantSource clock;
  private final CountDownLatch stopped = new CountDownLatch(1);

  public ReplySweeper(SlotExecutor executor, InstantSource clock) {
    this.executor = executor;
    this.clock = clock;
  }

  public void start() {
    Thread.ofVirtual().name("reply-sweeper").start(() -> {
      try {
        while (!stopped.await(TICK.toMillis(), TimeUnit.MILLISECONDS)) {
          sweepDue();
        }
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
    });
  }

  /** One tick's work, on the calling thread. */
  public void sweepDue() {
    ReplyLog replies = executor.replies();
    replies.forgetUnused(executor.leadership(), clock.millis());
    for (SweepSchedule.Due due : replies.sweeps().take(executor.leadership(), clock.millis(),
        SLOTS_PER_TICK)) {
      long nextMs = clock.millis() + SweepSchedule.DELAY.toMillis();
      try {
        nextMs = Math.max(nextMs, sweep(due));
      } catch (NotLeaderException | RefusalException | StoreException | TableGoneException error) {
        LOG.debug("Stored replies of {} will be trimmed later: {}", due.slot(), error.getMessage());
      }
      replies.sweeps().plan(new SweepSchedule.Due(due.slot(), due.epoch(), nextMs, false));
    }
  }

  /** Returns when the next sweep is worthwhile. */
  private long sweep(SweepSchedule.Due due) {
    int table = due.slot().table();
    LongAccumulator firstExpiryMs = new LongAccumulator(Math::min, Long.MAX_VALUE);
    LongAdder keptBytes = new LongAdder();
    Optional<byte[]> next = Optional.of(new byte[]{InternalKeys.PREFIX});
    while (next.isPresent() && stopped.getCount() > 0) {
      byte[] from = next.get();
      next = executor.oneSlot().runIgnoringLock(table, due.slot().slot(), due.epoch(), (batch, _) -> {
        InternalKeys keys = new InternalKeys(batch, table, due.slot().slot());
        if (keys.isJustWatched(due.epoch())) {
          return Optional.empty();
        }
        return keys.deleteIf(from, (key, value) -> {
          long expiryMs = executor.replies().expiresAtMs(table, due.epoch(), key, value);
          if (expiryMs > batch.nowMs()) {
            firstExpiryMs.accumulate(expiryMs);
            keptBytes.add(value.length);
          }
          return expiryMs <= batch.nowMs();
        });
      });
    }
    return keptBytes.sum() > MAX_IDLE_BYTES ? 0 : firstExpiryMs.get();
  }

  /** A sweep in progress ends after its page. */
  @Override
  public void close() {
    stopped.countDown();
  }
}
