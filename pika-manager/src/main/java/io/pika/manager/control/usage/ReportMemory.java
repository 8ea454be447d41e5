package io.pika.manager.control.usage;

import io.pika.core.meta.MetadataException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the memory of all reports together. Many small reports run at once. A report that turns out to be large starts again when no
 * other large one is open. Reports about all tenants have their own turn, so a tenant that reads slowly cannot hold up billing.
 */
final class ReportMemory {
  private static final long SMALL_BYTES = 256 << 10;
  /** Holds {@link HourlyUsage#MAX_ROWS}. */
  static final long LARGE_BYTES = 16 << 20;
  private static final int SMALL_REPORTS = 16;
  private static final int REPORTS_PER_TENANT = 2;
  private static final long WAIT_SECONDS = 10;

  private final Map<Integer, Semaphore> byTenant = new ConcurrentHashMap<>();
  private final Semaphore small = new Semaphore(SMALL_REPORTS, true);
  private final Semaphore largeOfOneTenant = new Semaphore(1, true);
  private final Semaphore largeOfAllTenants = new Semaphore(1, true);

  /** Builds a report. */
  interface Builder {
    /** Empty if it does not fit. */
    Optional<UsageReport> build(long maxBytes) throws IOException;
  }

  Optional<UsageReport> run(HourlyUsage.Query query, Builder builder)
      throws IOException, InterruptedException {
    Integer tenant = query.tenant();
    if (tenant == null) {
      return run(List.of(largeOfAllTenants), LARGE_BYTES, builder);
    }
    Semaphore own = byTenant.computeIfAbsent(tenant, _ -> new Semaphore(REPORTS_PER_TENANT, true));
    Optional<UsageReport> report = run(List.of(own, small), SMALL_BYTES, builder);
    return report.isPresent() ? report : run(List.of(own, largeOfOneTenant), LARGE_BYTES, builder);
  }

  private static Optional<UsageReport> run(List<Semaphore> needed, long maxBytes, Builder builder)
      throws IOException, InterruptedException {
    List<Semaphore> held = new ArrayList<>();
    Optional<UsageReport> report = Optional.empty();
    try {
      for (Semaphore permits : needed) {
        if (!permits.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
          throw new MetadataException(MetadataException.Kind.UNAVAILABLE, "other reports are running");
        }
        held.add(permits);
      }
      report = builder.build(maxBytes);
      return report;
    } finally {
      Runnable release = () -> held.forEach(Semaphore::release);
      report.ifPresentOrElse(open -> open.whenClosed(release), release);
    }
  }
}
