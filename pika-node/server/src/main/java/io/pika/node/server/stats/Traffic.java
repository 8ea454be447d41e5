package io.pika.node.server.stats;

import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Connections and bytes of one table's clients at this node. Any thread. */
public final class Traffic {
  private static final double NANOS_PER_SECOND = 1e9;

  private final LongAdder connections = new LongAdder();
  private final LongAdder bytesIn = new LongAdder();
  private final LongAdder bytesOut = new LongAdder();
  /** Rates are averages since the older of two samples, which INFO takes at least a second apart. */
  private @Nullable Sample older;
  private @Nullable Sample newer;

  private record Sample(long nanos, long commands, long bytesIn, long bytesOut) {}

  public void connected() {
    connections.increment();
  }

  public void read(int bytes) {
    bytesIn.add(bytes);
  }

  public void wrote(int bytes) {
    bytesOut.add(bytes);
  }

  synchronized void reset() {
    connections.reset();
    bytesIn.reset();
    bytesOut.reset();
    older = null;
    newer = null;
  }

  public synchronized void report(long nowNanos, long commands, InfoSection lines) {
    Sample now = new Sample(nowNanos, commands, bytesIn.sum(), bytesOut.sum());
    if (newer == null || nowNanos - newer.nanos >= NANOS_PER_SECOND) {
      older = newer;
      newer = now;
    }
    Sample from = older == null ? newer : older;
    double seconds = Math.max(1, (nowNanos - from.nanos) / NANOS_PER_SECOND);
    lines.put("total_connections_received", connections.sum()).put("total_net_input_bytes", now.bytesIn)
        .put("total_net_output_bytes", now.bytesOut)
        .put("instantaneous_ops_per_sec", Math.round((commands - from.commands) / seconds))
        .put("instantaneous_input_kbps", kilobytes((now.bytesIn - from.bytesIn) / seconds))
        .put("instantaneous_output_kbps", kilobytes((now.bytesOut - from.bytesOut) / seconds));
  }

  private static String kilobytes(double bytes) {
    return String.format(Locale.ROOT, "%.2f", bytes / 1024);
  }
}
