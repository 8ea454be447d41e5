package io.pika.node.rehearsal;

import io.pika.core.grpc.ComputeCaller;
import io.pika.core.model.Acks;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Limits;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.core.topology.TopologyCodec;
import io.pika.node.compute.ComputeParts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Plays the manager for a sandbox: owns a topology with one node and one tenant's table, and wakes that table again and again. */
public final class SampleManager implements ComputeParts.Manager {
  public static final int NODE = 1;
  static final int TABLE = ComputeCaller.WARM_UP_TABLE;
  private static final Tenant TENANT = new Tenant(1, "warm-up", "", Limits.NONE, List.of());
  private static final Duration WAKE_TIMEOUT = Duration.ofSeconds(30);
  private static final int MAX_REPORTS = 16;

  private final Topology topology = new Topology();
  private final ClusterConfig config;
  private final BlockingQueue<ComputeReport> reports = new ArrayBlockingQueue<>(MAX_REPORTS);
  private long epoch;

  /** The configuration is the real cluster's, so that the feature level and the encryption are those that a table will find. */
  public SampleManager(ClusterConfig config) {
    this.config = config;
  }

  public Topology topology() {
    return topology;
  }

  /** Adds the node to the topology. */
  public void register(InetSocketAddress peers) {
    publish(List.of(new NodeInfo(NODE, peers.getAddress().getHostAddress(), 0, peers.getPort(), 0, "")),
        List.of());
  }

  /** Assigns the table at a new epoch, which discards its writes. Returns that epoch when the table is active. */
  long wake() throws IOException, InterruptedException {
    epoch++;
    reports.clear();
    publish(List.of(), List.of(table(Serverless.Phase.WAKING)));
    ComputeReport report;
    do {
      report = reports.poll(WAKE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } while (report != null && report.getEpoch() != epoch);
    if (report == null || report.getEvent() != ComputeEvent.COMPUTE_SERVING) {
      throw new IOException("the sample table did not wake: " + report);
    }
    publish(List.of(), List.of(table(Serverless.Phase.ACTIVE)));
    return epoch;
  }

  private Table table(Serverless.Phase phase) {
    return new Table(TABLE, TENANT.name() + "/0", 1, TableState.READY, false, "", CrossSlot.ATOMIC, Acks.NONE,
        List.of(new SlotRange(0, 0, epoch, NODE, List.of(NODE))), 0,
        new Serverless(1, new Serverless.Storage(NODE, 1, TENANT.name()), 0,
            Serverless.Activation.of(phase, 0)),
        new Tenancy(TENANT.id(), 0, Limits.NONE));
  }

  /** Through the codec, which a real wake runs too. */
  private void publish(List<NodeInfo> nodes, List<Table> tables) {
    TopologyChange change = new TopologyChange(topology.version() + 1, 0, false, nodes, tables, List.of(),
        List.of(), List.of(), config, List.of(TENANT), List.of());
    topology.apply(TopologyCodec.decode(TopologyCodec.encode(change)));
  }

  @Override
  public CompletableFuture<?> report(ComputeReport report) {
    // The node repeats a report that is dropped.
    return CompletableFuture.completedFuture(reports.offer(report));
  }

  @Override
  public boolean isMember() { return true; }
}
