package io.pika.node.wal.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Blocks the thread that writes a node's raft log just before each sync. Ratis has no injection point there, but a debug message. */
final class BlockedLogSync extends TurboFilter implements AutoCloseable {
  private final LoggerContext logs = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private final int node;

  private BlockedLogSync(int node) {
    this.node = node;
  }

  static BlockedLogSync on(int node) {
    BlockedLogSync block = new BlockedLogSync(node);
    block.start();
    block.logs.addTurboFilter(block);
    return block;
  }

  @Override
  public FilterReply decide(@Nullable Marker marker, Logger logger, Level level, @Nullable String format,
      Object @Nullable [] arguments, @Nullable Throwable error) {
    if ("{}: flush {}".equals(format) && arguments != null
        && String.valueOf(arguments[0]).startsWith(node + "-")) {
      released.join();
    }
    return FilterReply.NEUTRAL;
  }

  @Override
  public void close() {
    logs.getTurboFilterList().remove(this);
    released.complete(true);
  }
}
