package io.pika.manager.kubernetes;

import io.pika.core.settings.Settings;

/** Chooses the number of gateways. It grows quickly and shrinks slowly, because removing a gateway disconnects its clients. */
final class GatewaySizer {
  /** A single burst does not add a gateway. */
  static final long SCALE_UP_DELAY_MS = 2_000;
  /** After a removal, the remaining gateways are at most this full. */
  private static final double SCALE_DOWN_UTILIZATION = 0.7;

  /** The load of all gateways together, and how many of them report it. */
  record Load(int reporting, long connections, double commandsPerSecond) {}

  private enum Trend {
    UP, STEADY, DOWN
  }

  private final Settings settings;
  private Trend trend = Trend.STEADY;
  private long sinceMs;

  GatewaySizer(Settings settings) {
    this.settings = settings;
  }

  int replicas(int current, Load load, long nowMs) {
    int max = settings.get(KubernetesSettings.MAX_GATEWAYS);
    if (max == 0) {
      return current;
    }
    double needed = Math.max(
        (double) load.connections() / settings.get(KubernetesSettings.GATEWAY_CONNECTIONS),
        load.commandsPerSecond() / settings.get(KubernetesSettings.GATEWAY_COMMANDS));
    // A gateway that does not report may have any load.
    boolean low = load.reporting() >= current && needed <= (current - 1) * SCALE_DOWN_UTILIZATION;
    Trend observed = needed > current ? Trend.UP : low ? Trend.DOWN : Trend.STEADY;
    if (observed != trend) {
      trend = observed;
      sinceMs = nowMs;
    }
    long wanted = switch (trend) {
      case UP -> nowMs - sinceMs >= SCALE_UP_DELAY_MS ? (long) Math.ceil(needed) : current;
      case STEADY -> current;
      case DOWN -> nowMs - sinceMs >= settings.get(KubernetesSettings.SCALE_DOWN_DELAY).toMillis()
          ? current - 1L
          : current;
    };
    if (wanted != current) {
      sinceMs = nowMs;
    }
    return Math.clamp(wanted, settings.get(KubernetesSettings.MIN_GATEWAYS), max);
  }
}
