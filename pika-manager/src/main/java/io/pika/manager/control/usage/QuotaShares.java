package io.pika.manager.control.usage;

import io.pika.core.rpc.ConnectionCounts;
import io.pika.core.rpc.QuotaReply;
import io.pika.core.rpc.QuotaReport;
import io.pika.core.rpc.RateKey;
import io.pika.core.rpc.RateShare;
import io.pika.core.rpc.RateUse;
import java.util.HashMap;
import java.util.Map;

/**
 * Divides rate limits among nodes and adds up their connections. Soft state; thread-safe.
 *
 * <p>A node gets the max-min fair share that it would have with unlimited demand, given what the others have just used. Shares therefore
 * overlap: an idle node wastes nothing and can still start at once. Any excess becomes debt, which lowers all shares until it is repaid.
 */
public final class QuotaShares {
  private static final long SILENCE_NANOS = 5_000_000_000L;
  /** Use arrives in lumps of about one report interval, which are not debt. */
  private static final double LUMP_INTERVALS = 1.25;
  private static final double REPAYMENT_SECONDS = 4;
  private static final double MIN_CAPACITY = 0.1;

  private final Map<RateKey, Bucket> buckets = new HashMap<>();
  private final Map<Integer, Reported<ConnectionCounts>> connections = new HashMap<>();

  private record Reported<T>(T value, long atNanos) {
    boolean isStale(long nowNanos) {
      return nowNanos - atNanos > SILENCE_NANOS;
    }
  }

  /** A leaky bucket over the use of all nodes. */
  private static final class Bucket {
    /** By node, as a fraction of the rate. */
    final Map<Integer, Reported<Double>> loads = new HashMap<>();
    double level;
    long rate;
    long leakedNanos;

    RateShare share(int node, RateUse use, long nowNanos) {
      // Use under another limit is no debt under this one.
      level = rate == 0 || rate == use.getRate()
          ? Math.max(0, level - (nowNanos - leakedNanos) / 1e9 * rate) + use.getUsed()
          : 0;
      rate = Math.max(1, use.getRate());
      leakedNanos = nowNanos;
      double backlogSeconds = level / rate - LUMP_INTERVALS * Math.max(1, use.getSeconds());
      double debtSeconds = backlogSeconds - (double) use.getBurst() / rate;
      loads.remove(node);
      double fraction = fairShare(Math.clamp(1 - debtSeconds / REPAYMENT_SECONDS, MIN_CAPACITY, 1));
      loads.put(node, new Reported<>(use.getUsed() / Math.max(1, use.getSeconds()) / rate, nowNanos));
      return RateShare.newBuilder().setFraction(fraction).setNodes(loads.size())
          .setRefilled(backlogSeconds <= 0).build();
    }

    private double fairShare(double capacity) {
      double left = capacity;
      int claimants = loads.size() + 1;
      for (double load : loads.values().stream().mapToDouble(Reported::value).sorted().toArray()) {
        left -= Math.min(load, left / claimants--);
      }
      return left;
    }
  }

  public synchronized QuotaReply.Builder exchange(QuotaReport report, long nowNanos) {
    QuotaReply.Builder reply = QuotaReply.newBuilder();
    for (RateUse use : report.getRatesList()) {
      reply.addShares(
          buckets.computeIfAbsent(use.getKey(), _ -> new Bucket()).share(report.getNodeId(), use, nowNanos));
    }
    connections.remove(report.getNodeId());
    ConnectionCounts.Builder sum = reply.getElsewhereBuilder();
    for (Reported<ConnectionCounts> other : connections.values()) {
      other.value.getTablesMap()
          .forEach((id, count) -> sum.putTables(id, sum.getTablesOrDefault(id, 0) + count));
      other.value.getTenantsMap()
          .forEach((id, count) -> sum.putTenants(id, sum.getTenantsOrDefault(id, 0) + count));
    }
    connections.put(report.getNodeId(), new Reported<>(report.getConnections(), nowNanos));
    return reply;
  }

  synchronized int connections(int table) {
    return connections.values().stream().mapToInt(node -> node.value.getTablesOrDefault(table, 0)).sum();
  }

  /** Forgets what is no longer reported. */
  public synchronized void expire(long nowNanos) {
    connections.values().removeIf(counts -> counts.isStale(nowNanos));
    buckets.values().forEach(bucket -> bucket.loads.values().removeIf(load -> load.isStale(nowNanos)));
    buckets.values().removeIf(bucket -> bucket.loads.isEmpty());
  }
}
