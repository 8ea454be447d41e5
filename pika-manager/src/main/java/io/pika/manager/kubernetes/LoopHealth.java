package io.pika.manager.kubernetes;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;

/** Finds the control loops that have stopped making progress, whether they fail, hang or get no CPU. Thread-safe. */
final class LoopHealth {
  /** Above the timeout of one request, and the time for a restart. */
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  private record Progress(long atNanos, String error) {}

  private final LongSupplier nanoTime;
  /** By the name of each loop that should be running. */
  private final Map<String, Progress> loops = new ConcurrentSkipListMap<>();

  LoopHealth(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** A restart does not count as progress. */
  void starting(String loop) {
    loops.putIfAbsent(loop, new Progress(nanoTime.getAsLong(), ""));
  }

  void progressed(String loop) {
    loops.put(loop, new Progress(nanoTime.getAsLong(), ""));
  }

  void failed(String loop, String error) {
    loops.computeIfPresent(loop, (_, last) -> new Progress(last.atNanos, error));
  }

  /** This manager does not lead. */
  void stopped(String loop) {
    loops.remove(loop);
  }

  List<String> problems() {
    long now = nanoTime.getAsLong();
    return loops.entrySet().stream().filter(loop -> now - loop.getValue().atNanos > TIMEOUT.toNanos())
        .map(loop -> "the Kubernetes loop " + loop.getKey() + " has made no progress for "
            + Duration.ofNanos(now - loop.getValue().atNanos).toSeconds() + " s"
            + (loop.getValue().error.isEmpty() ? "" : ": " + loop.getValue().error))
        .toList();
  }
}
