package io.pika.node.wal.client;

import io.pika.core.time.TimeoutClock;
import io.pika.core.topology.Topology;
import io.pika.node.service.ServiceChannels;
import io.pika.node.wal.LocalMembers;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalTail;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The WAL groups as this node calls them. Has no thread or timer of its own. Thread-safe. */
public final class WalClient implements AutoCloseable {
  private final Topology topology;
  private final ServiceChannels channels;
  private final Map<Integer, LeaderStream> streams;
  private final LocalMembers local;
  private final TimeoutClock clock;
  private final Map<Integer, RemoteWal> groups = new ConcurrentHashMap<>();

  public WalClient(Topology topology, ServiceChannels channels) {
    this(topology, channels, TimeoutClock.of(System::nanoTime));
  }

  public WalClient(Topology topology, ServiceChannels channels, TimeoutClock clock) {
    this(topology, channels, new ConcurrentHashMap<>(), LocalMembers.NONE, clock);
  }

  private WalClient(Topology topology, ServiceChannels channels, Map<Integer, LeaderStream> streams,
      LocalMembers local, TimeoutClock clock) {
    this.topology = topology;
    this.channels = channels;
    this.streams = streams;
    this.local = local;
    this.clock = clock;
  }

  /** A client with other gRPC connections that shares this one's append streams. It need not be closed. */
  public WalClient over(ServiceChannels others) {
    return new WalClient(topology, others, streams, local, clock);
  }

  /** A client on the same connections that asks these members first. It need not be closed. */
  public WalClient readingFrom(LocalMembers members) {
    return new WalClient(topology, channels, streams, members, clock);
  }

  public Wal group(int id) {
    return remote(id);
  }

  public WalTail tail(int id) {
    return remote(id);
  }

  private RemoteWal remote(int id) {
    return groups.computeIfAbsent(id,
        _ -> new RemoteWal(id, topology, new LeaderCalls(id, topology, channels, stream(id), local, clock),
            local));
  }

  private LeaderStream stream(int id) {
    return streams.computeIfAbsent(id,
        _ -> new LeaderStream(id, topology, channels.credential(), channels.clusterTls()));
  }

  @Override
  public void close() {
    streams.values().forEach(LeaderStream::close);
  }
}
