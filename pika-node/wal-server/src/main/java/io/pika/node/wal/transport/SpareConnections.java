package io.pika.node.wal.transport;

import io.pika.core.model.WalGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a connection per shared group open to each other WAL server. Followers do not talk to each other, so a new leader would otherwise
 * start with handshakes, which on a busy machine can outlast its election timeout.
 */
public final class SpareConnections implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SpareConnections.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final RaftTransport transport;
  private final int self;
  private final ScheduledExecutorService timer = Executors
      .newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("raft-spares").factory());

  public SpareConnections(RaftTransport transport, int self) {
    this.transport = transport;
    this.self = self;
    var _ = timer.scheduleWithFixedDelay(this::refresh, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void refresh() {
    Map<Integer, Long> sharedGroups = transport.topology().config().walGroups().stream()
        .map(WalGroup::members)
        .filter(members -> members.contains(self)).flatMap(members -> members.stream())
        .filter(node -> node != self)
        .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    sharedGroups.forEach((node, groups) -> {
      try {
        transport.keepConnected(node, groups.intValue(), INTERVAL);
      } catch (IOException | RuntimeException unreachable) {
        LOG.debug("no spare raft connection to node {}: {}", node, unreachable.toString());
      }
    });
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
