package io.pika.manager.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WorkQueueTest {
  private final AtomicLong nowMs = new AtomicLong();
  private final WorkQueue queue = new WorkQueue(nowMs::get);

  @Test
  void resyncRateDoesNotGrowWithTheResourcesAndChangesGoFirst() {
    IntStream.range(0, 10_000).forEach(i -> queue.settled("t" + i));
    nowMs.set(WorkQueue.RESYNC_MS + 10 * WorkQueue.SPACING_MS - 1);
    queue.changed("t9999");
    List<String> due = new ArrayList<>();
    for (Optional<String> next = queue.poll(); next.isPresent(); next = queue.poll()) {
      due.add(next.get());
      queue.settled(next.get());
    }
    assertThat(due).startsWith("t9999", "t0").hasSize(11);
  }

  @Test
  void retriesBackOffButAChangeDuringAPassIsNotDelayed() {
    IntStream.range(0, 20).forEach(_ -> queue.retry("t"));
    nowMs.set(WorkQueue.MAX_BACKOFF_MS - 1);
    assertThat(queue.poll()).isEmpty();
    nowMs.incrementAndGet();
    assertThat(queue.poll()).contains("t");
    queue.changed("t");
    queue.retry("t");
    assertThat(queue.poll()).contains("t");
  }
}
