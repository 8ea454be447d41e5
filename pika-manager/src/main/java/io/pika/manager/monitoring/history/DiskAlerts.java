package io.pika.manager.monitoring.history;

import io.pika.core.disk.DiskProbe;
import io.pika.manager.plan.Alert;
import java.util.List;
import java.util.Optional;

/** Alerts about the manager's own disk. They are evaluated on request, because a stall also blocks the {@link Recorder}. Thread-safe. */
final class DiskAlerts {
  private static final long LOW_BYTES = 256L << 20;
  private static final String HINT = "check the disk; without it, a manager with the embedded store cannot wake, fail over or change tables";

  private final DiskProbe disk;
  private final AlertBook book = new AlertBook();

  DiskAlerts(DiskProbe disk) {
    this.disk = disk;
  }

  synchronized List<AlertBook.Standing> at(long nowMs) {
    long freeBytes = disk.freeBytes();
    Optional<String> problem = freeBytes < LOW_BYTES
        ? Optional.of("only " + (freeBytes >> 20) + " MB are free on its disk")
        : disk.stall();
    return book.next(problem.stream()
        .map(text -> new Alert(Alert.Code.MANAGER_DISK_FAILING, "the manager reports: " + text, HINT, 0,
            Alert.NO_TABLE))
        .toList(), nowMs);
  }
}
