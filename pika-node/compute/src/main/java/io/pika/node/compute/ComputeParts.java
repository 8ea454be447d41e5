package io.pika.node.compute;

import io.pika.core.rpc.ComputeReport;
import io.pika.core.topology.Topology;
import io.pika.node.compute.standby.Standbys;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.storage.TableReads;
import io.pika.node.store.Store;
import io.pika.node.wal.Wal;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;

/**
 * What the compute role works with.
 *
 * @param self this node's id
 * @param executor built on {@code admission} and {@code commits}
 * @param wal by group id
 * @param activity by table: a count that changes with every command that should keep the table awake
 * @param idleWaits by table: see {@link io.pika.core.model.Serverless.Activation#idleWaits}
 * @param isPublishing by table: whether keyspace notifications or script messages are on their way to other nodes
 * @param isReplying by table: whether gateways are still fetching large replies
 * @param peerConnections from other nodes to this one
 */
public record ComputeParts(int self, Topology topology, Store store, SlotExecutor executor,
    Admission admission,
    CommitQueues commits, IntFunction<Wal> wal, TableReads.Source storage, Standbys standbys, Manager manager,
    IntToLongFunction activity,
    IntFunction<byte[]> idleWaits, IntPredicate isPublishing, IntPredicate isReplying,
    LongSupplier peerConnections,
    InstantSource clock) {
  /** The manager, as a compute node sees it. */
  public interface Manager {
    /** Does not block. Completes when the call has ended; the report may have been lost. */
    CompletableFuture<?> report(ComputeReport report);

    /** False once the manager has refused a heartbeat: the node was removed. */
    boolean isMember();
  }
}
