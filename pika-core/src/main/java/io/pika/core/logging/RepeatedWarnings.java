package io.pika.core.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;
import org.slf4j.helpers.MessageFormatter;

/**
 * Rate-limits warnings and errors by logger and message template. After each minute, one line per template says how many were
 * suppressed, and repeats the last of them. A process without warnings has no timer. Thread-safe.
 */
public final class RepeatedWarnings extends TurboFilter {
  static final int MAX_PER_MINUTE = 20;
  /** A message that was built by concatenation is its own template. Beyond this many, new templates share their logger's limit. */
  static final int MAX_TEMPLATES = 200;

  private final Marker summary = MarkerFactory.getMarker("SUPPRESSED");
  private final Executor inOneMinute;
  private Map<Key, Count> counts = new LinkedHashMap<>();

  private record Key(Logger logger, Level level, String template) {}

  private static final class Count {
    long seen;
    String lastTemplate = "";
    @Nullable Object @Nullable [] lastArguments;
  }

  /** Logback's XML configuration needs this constructor. */
  public RepeatedWarnings() {
    this(CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES,
        task -> Thread.ofPlatform().daemon().name("log-summary").start(task)));
  }

  RepeatedWarnings(Executor inOneMinute) {
    this.inOneMinute = inOneMinute;
  }

  /** Logback also calls this for disabled levels, and without a template for {@code isWarnEnabled}. */
  @Override
  public FilterReply decide(@Nullable Marker marker, Logger logger, Level level, @Nullable String template,
      @Nullable Object @Nullable [] arguments, @Nullable Throwable failure) {
    if (!level.isGreaterOrEqual(Level.WARN) || template == null || summary.equals(marker)
        || !level.isGreaterOrEqual(logger.getEffectiveLevel())) {
      return FilterReply.NEUTRAL;
    }
    return admit(new Key(logger, level, template), arguments) ? FilterReply.NEUTRAL : FilterReply.DENY;
  }

  private synchronized boolean admit(Key key, @Nullable Object @Nullable [] arguments) {
    if (counts.isEmpty()) {
      inOneMinute.execute(this::endMinute);
    }
    boolean fits = counts.size() < MAX_TEMPLATES || counts.containsKey(key);
    Count count = counts.computeIfAbsent(fits ? key : new Key(key.logger(), key.level(), ""),
        _ -> new Count());
    if (++count.seen <= MAX_PER_MINUTE) {
      return true;
    }
    count.lastTemplate = key.template();
    count.lastArguments = arguments;
    return false;
  }

  private void endMinute() {
    takeCounts().forEach((key, count) -> {
      if (count.seen > MAX_PER_MINUTE) {
        String line = "suppressed " + (count.seen - MAX_PER_MINUTE) + " messages in the last minute like: "
            + MessageFormatter.arrayFormat(count.lastTemplate, count.lastArguments).getMessage();
        if (key.level().isGreaterOrEqual(Level.ERROR)) {
          key.logger().error(summary, line);
        } else {
          key.logger().warn(summary, line);
        }
      }
    });
  }

  private synchronized Map<Key, Count> takeCounts() {
    Map<Key, Count> taken = counts;
    counts = new LinkedHashMap<>();
    return taken;
  }
}
