package io.pika.node.engine.executor;

import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.core.memory.TenantMemory;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.proxy.protocol.Reply;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Charges what one long command builds to its tenant. Its size is not known in advance, so the charge grows while it runs. A command that
 * cannot grow is undone, waits for a larger reservation without a lock or a worker, and starts again. One thread at a time.
 */
public final class CommandMemory {
  /** The number of workers bounds the sum of smaller commands. */
  private static final long UNCHARGED_BYTES = 1 << 20;
  private static final long MIN_RETRY_BYTES = 16 << 20;

  /** Null if nothing is charged. */
  private final @Nullable TenantMemory memory;
  private final int account;
  private @Nullable Charge charge;
  /** The reservation to wait for; 0 unless the command was stopped. */
  private long wantedBytes;

  CommandMemory(@Nullable TenantMemory memory, int account) {
    this.memory = memory;
    this.account = account;
  }

  /**
   * Tells that the command holds this much now.
   *
   * @throws TooMuchWorkException it must be undone, and {@link #await} its memory
   */
  public void require(long bytes) {
    if (memory == null || bytes <= UNCHARGED_BYTES) {
      return;
    }
    // More than half, so that only one command of that size runs at a time. Its own limits bound it, and the rest stays free for requests.
    long maxBytes = memory.limitBytes() / 5 * 3;
    Charge held = charge == null ? memory.open(account, Holder.NOT_EVICTABLE) : charge;
    charge = held;
    if (held.bytes() < Math.min(bytes, maxBytes)
        && !held.tryReserve(Math.min(bytes + bytes / 4, maxBytes), () -> {})) {
      wantedBytes = Math.min(Math.max(4 * bytes, MIN_RETRY_BYTES), maxBytes);
      throw new TooMuchWorkException();
    }
  }

  /** The same for a command that has another reservation. It is never stopped, because commands that hold and wait can deadlock. */
  void count(long bytes) {
    if (memory != null && bytes > UNCHARGED_BYTES) {
      charge = charge == null ? memory.open(account, Holder.NOT_EVICTABLE) : charge;
      charge.set(Math.max(charge.bytes(), Math.min(bytes, memory.limitBytes() / 8)));
    }
  }

  /** Whether {@link #require} has stopped the command. */
  public boolean isShort() { return wantedBytes > 0; }

  /** Gives up what the undone command held, and calls back on another thread when it may start again or must be refused. */
  public void await(Runnable retry, Consumer<Reply.Err> refuse) {
    await(LongCommands.MAX_WAIT_MS, retry, refuse);
  }

  void await(long timeoutMs, Runnable retry, Consumer<Reply.Err> refuse) {
    Charge held = Objects.requireNonNull(charge);
    long bytes = wantedBytes;
    wantedBytes = 0;
    held.set(0);
    Thread.ofVirtual().name("await-memory").start(() -> {
      if (held.reserve(bytes, Duration.ofMillis(timeoutMs))) {
        retry.run();
      } else {
        release();
        refuse.accept(LongCommands.OVERDUE);
      }
    });
  }

  /** The command has ended, and only its reply is left. Returns whether that is charged. */
  boolean keep(long replyBytes) {
    if (charge == null || replyBytes <= UNCHARGED_BYTES) {
      release();
      return false;
    }
    charge.stopWaiting();
    charge.set(Math.min(replyBytes, charge.bytes()));
    return true;
  }

  /** Releases the memory once the reply has been handed over, which can be long after the command has ended. */
  public TaskReply releasedAfter(TaskReply receiver) {
    return new TaskReply() {
      @Override
      public void done(Reply reply) {
        try {
          receiver.done(reply);
        } finally {
          release();
        }
      }

      @Override
      public void waits(Reply reply) {
        receiver.waits(reply);
      }

      @Override
      public void refused(Verdict why) {
        release();
        receiver.refused(why);
      }
    };
  }

  void release() {
    if (charge != null) {
      charge.close();
      charge = null;
    }
  }
}
