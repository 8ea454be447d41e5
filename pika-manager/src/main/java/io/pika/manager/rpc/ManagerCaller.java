package io.pika.manager.rpc;

import io.pika.core.grpc.ComputeCaller;
import io.pika.core.grpc.ComputeTicket;
import io.pika.core.model.NodeRole;
import io.pika.manager.control.Term;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.TableRecord;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A compute process as the manager sees it.
 *
 * @param terms throws UNAVAILABLE while this manager does not lead
 * @param node 0 before the process has registered
 * @param ticket null after it has registered
 */
record ManagerCaller(Supplier<Term> terms, int node,
    @Nullable ComputeTicket ticket) implements ComputeCaller {
  boolean is(int claimedNode) {
    return ticket == null && claimedNode == node;
  }

  @Override
  public boolean isReleased() {
    NodeRecord known = terms.get().state().node(node);
    return ticket == null && (known == null || !known.has(NodeRole.COMPUTE));
  }

  @Override
  public boolean runs(int id) {
    TableRecord table = terms.get().state().table(id);
    return table != null && ticket == null && table.hasCompute(node);
  }
}
