package io.pika.node.storage.server;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The oldest WAL offset that each compute node of a table still reads. Thread-safe. */
final class NodePins {
  /** How long the pin of a node counts that the topology does not list, because the topology may be behind. */
  static final Duration UNLISTED_LEASE = Duration.ofSeconds(5);

  private record Pin(long offset, long receivedNanos) {}

  private final Map<Integer, Pin> byNode = new HashMap<>();

  /**
   * Records a node's pin and returns the oldest of all. Empty until every listed node has sent one.
   *
   * @param listed the table's compute nodes. Their pins never expire: a node that is cut off may still serve
   */
  synchronized OptionalLong update(int node, long offset, List<Integer> listed, long nowNanos) {
    byNode.put(node, new Pin(offset, nowNanos));
    byNode.entrySet().removeIf(pin -> !listed.contains(pin.getKey())
        && nowNanos - pin.getValue().receivedNanos >= UNLISTED_LEASE.toNanos());
    return byNode.keySet().containsAll(listed)
        ? byNode.values().stream().mapToLong(Pin::offset).min()
        : OptionalLong.empty();
  }
}
