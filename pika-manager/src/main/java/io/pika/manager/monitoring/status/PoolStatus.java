package io.pika.manager.monitoring.status;

import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;
import io.pika.manager.control.ServerlessControl;
import io.pika.manager.control.Term;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.TableRecord;
import java.util.List;

/**
 * The registered compute nodes.
 *
 * @param target how many should be idle
 * @param max how many may exist
 * @param error why the provisioner fails; may be empty
 */
public record PoolStatus(int target, int max, String error, List<Member> members) {
  public enum State {
    IDLE, STARTING, ASSIGNED, SILENT
  }

  public record Member(NodeInfo node, State state, List<TableRecord> tables) {}

  static PoolStatus of(Term term) {
    ServerlessControl.Pool pool = term.serverless().pool();
    List<Member> members = term.state().nodes().stream().map(NodeRecord::info)
        .filter(node -> node.has(NodeRole.COMPUTE)).map(node -> member(term, node, pool.idle())).toList();
    return new PoolStatus(pool.target(), pool.max(), pool.error(), members);
  }

  private static Member member(Term term, NodeInfo node, List<Integer> idle) {
    List<TableRecord> tables = term.state().tablesOfCompute(node.id());
    if (term.serverless().status(node.id()).hasFailed()) {
      return new Member(node, State.SILENT, tables);
    }
    return new Member(node,
        !tables.isEmpty() || node.profile().shared()
            ? State.ASSIGNED
            : idle.contains(node.id()) ? State.IDLE : State.STARTING,
        tables);
  }

  public long count(State state) {
    return members.stream().filter(member -> member.state() == state).count();
  }
}
