package io.pika.node.storage.client;

import io.pika.core.grpc.ComputeCaller;
import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.ReadsProto.PinRequest;
import io.pika.core.topology.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background work of all open tables: each second, one call per storage server with their pins, and the warming of followers. It has a
 * thread only while a table is open. Thread-safe.
 */
final class OpenReads {
  private static final Logger LOG = LoggerFactory.getLogger(OpenReads.class);
  private static final Duration ROUND = Duration.ofSeconds(1);
  /** Only such a round repeats unchanged pins. It also sends them to the servers that did not answer a table, as a probe. */
  private static final int ROUNDS_PER_PROBE = 3;

  private final Topology topology;
  private final Set<RemoteTable> tables = ConcurrentHashMap.newKeySet();
  /** The servers with a call in flight. */
  private final Set<Integer> called = ConcurrentHashMap.newKeySet();
  private boolean running;
  /** 0 on a compute node, which the server knows by its credential. */
  private volatile int self;

  OpenReads(Topology topology) {
    this.topology = topology;
  }

  void pinAs(int node) {
    self = node;
  }

  synchronized void add(RemoteTable table) {
    tables.add(table);
    if (!running) {
      running = true;
      Thread.ofVirtual().name("storage-pins").start(this::run);
    }
  }

  void remove(RemoteTable table) {
    tables.remove(table);
  }

  private synchronized boolean keepsRunning() {
    running = !tables.isEmpty();
    return running;
  }

  private void run() {
    try {
      for (long round = 1; keepsRunning(); round++) {
        Thread.sleep(ROUND);
        try {
          runRound(round);
        } catch (RuntimeException bug) {
          LOG.error("Cannot send the pins of the open tables", bug);
        }
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private void runRound(long round) {
    Map<Integer, List<RemoteTable>> byServer = new HashMap<>();
    for (RemoteTable table : tables) {
      table.warmFollowers();
      if (!table.hasNewPin() && round % ROUNDS_PER_PROBE != 0) {
        continue;
      }
      int owner = table.router().owner();
      byServer.computeIfAbsent(owner, _ -> new ArrayList<>()).add(table);
      if (round % ROUNDS_PER_PROBE == 0) {
        table.router().suspects().stream().filter(node -> node != owner)
            .forEach(node -> byServer.computeIfAbsent(node, _ -> new ArrayList<>()).add(table));
      }
    }
    byServer.forEach((node, pinned) -> {
      if (called.add(node)) {
        Thread.ofVirtual().name("storage-pin").start(() -> {
          try {
            sendPins(node, pinned);
          } finally {
            called.remove(node);
          }
        });
      }
    });
  }

  private void sendPins(int node, List<RemoteTable> pinned) {
    if (topology.config().featureLevel() < FeatureLevel.SAFEGUARDS) {
      pinned.forEach(table -> table.router().tryCall(node,
          server -> server
              .pin(PinRequest.newBuilder().setTable(table.id()).setWalOffset(table.pin()).build())));
      return;
    }
    // The first table is the one that every node may name, so a table that has just left cannot get the call refused.
    PinRequest.Builder request = PinRequest.newBuilder().setTable(ComputeCaller.WARM_UP_TABLE).setNode(self);
    Map<Integer, Long> offsets = new HashMap<>();
    pinned.forEach(table -> offsets.merge(table.id(), table.pin(), Math::min));
    boolean answered = pinned.getFirst().router()
        .tryCall(node, server -> server.pin(request.putAllOthers(offsets).build())).isPresent();
    pinned.forEach(table -> table.router().noteAnswer(node, answered));
  }
}
