package io.pika.node.wal.client;

import io.pika.core.topology.Topology;
import io.pika.node.service.ServiceChannels;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalTail;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The WAL groups as this node calls them. Has no thread or timer of its own. Thread-safe. */
public final class WalClient {
  private final Topology topology;
  private final ServiceChannels channels;
  private final Map<Integer, RemoteWal> groups = new ConcurrentHashMap<>();

  public WalClient(Topology topology, ServiceChannels channels) {
    this.topology = topology;
    this.channels = channels;
  }

  public Wal group(int id) {
    return remote(id);
  }

  public WalTail tail(int id) {
    return remote(id);
  }

  private RemoteWal remote(int id) {
    return groups.computeIfAbsent(id,
        _ -> new RemoteWal(id, topology, new LeaderCalls(id, topology, channels)));
  }
}
