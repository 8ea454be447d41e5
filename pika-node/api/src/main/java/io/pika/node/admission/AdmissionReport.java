package io.pika.node.admission;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.rate.WorkKind;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.HeldWork;
import java.util.concurrent.TimeUnit;

/** Shows what an {@link AdmissionController} does, to the manager and in the metrics. */
public record AdmissionReport(AdmissionController controller) implements MeterBinder {
  public void addTo(HeartbeatRequest.Builder heartbeat) {
    for (WorkKind kind : WorkKind.values()) {
      AdmissionController.Status status = controller.status(kind);
      Hold hold = status.hold();
      if (hold == null) {
        continue;
      }
      HeldWork.Builder held = HeldWork.newBuilder().setKind(kind.word()).setDurationMs(hold.durationMs());
      if (hold.reason() == Hold.Reason.RATE_LIMIT && status.bytesPerSecond() > 0) {
        heartbeat.addHeldWork(held.setBytesPerSecond(status.bytesPerSecond()));
      } else if (Double.isFinite(status.cores())) {
        heartbeat.addHeldWork(held.setCpuPercent((int) Math.round(100 * status.cores()))
            .setLoopDelayMicros(TimeUnit.MICROSECONDS.convert(controller.loopDelay())));
      }
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("pika.background.loop.delay.seconds", controller, it -> it.loopDelay().toNanos() / 1e9)
        .description(
            "Recent wait of the event loops when they missed background-latency; 0 without background work")
        .register(registry);
    for (WorkKind kind : WorkKind.values()) {
      Gauge.builder("pika.background.limit.cores", controller, it -> finiteOrZero(it.cores(kind)))
          .tag("work", kind.word())
          .description("CPU share that this background work may use now; 0 is unlimited").register(registry);
      FunctionCounter
          .builder("pika.background.cpu.seconds", controller, it -> it.status(kind).cpuNanos() / 1e9)
          .tag("work", kind.word())
          .description("CPU time of background work; for compactions, estimated from the bytes read")
          .register(registry);
      FunctionCounter
          .builder("pika.background.paused.seconds", controller, it -> it.status(kind).pausedNanos() / 1e9)
          .tag("work", kind.word())
          .description(
              "Time that background work has paused for clients or a rate limit, except inside RocksDB")
          .register(registry);
    }
  }

  private static double finiteOrZero(double value) {
    return Double.isFinite(value) ? value : 0;
  }
}
