package io.pika.manager.control;

import io.pika.core.rpc.WakeTableReply;
import io.pika.manager.state.ComputeClasses;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.ComputeRequest;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.TableRecord;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides about a request that a gateway holds because it may be too large for its table's shared node. Thread-safe. */
public final class SizePromotions {
  private static final WakeTableReply ASK_AGAIN = WakeTableReply.newBuilder().setRetry(true).build();

  private final StateView state;
  private final NodeReports reports;
  private final ServerlessControl control;

  /** The reply for the gateway, and the promotion to submit before it. */
  public record Verdict(WakeTableReply reply, Optional<ComputeRequest.Promote> promotion) {}

  SizePromotions(StateView state, NodeReports reports, ServerlessControl control) {
    this.state = state;
    this.reports = reports;
    this.control = control;
  }

  public Verdict decide(int tableId, long requestBytes) {
    TableRecord table = state.table(tableId);
    NodeReports.Report report = table == null || !isShared(table.computeNode())
        ? null
        : reports.report(table.computeNode());
    if (table == null || report == null) {
      return new Verdict(ASK_AGAIN, Optional.empty());
    }
    long limit = report.heartbeat().getCapacity().getMaxRequestBytes();
    WakeTableReply.Builder reply = WakeTableReply.newBuilder().setMaxRequestBytes(limit);
    if (limit <= 0 || requestBytes <= limit) {
      return new Verdict(reply.build(), Optional.empty());
    }
    Optional<String> obstacle = obstacle(table);
    if (obstacle.isPresent()) {
      reply.setRefusal(
          "the request is larger than the " + (limit >> 20) + " MB that shared compute accepts, and "
              + obstacle.get());
      return new Verdict(reply.build(), Optional.empty());
    }
    return new Verdict(reply.setRetry(true).build(),
        Optional.of(new ComputeRequest.Promote(tableId, ComputePolicy.Promotion.LOAD)));
  }

  /** Why the table cannot move to a dedicated node, with the remedy. Clients see it. */
  private Optional<String> obstacle(TableRecord table) {
    if (!control.sharing().hasDedicatedNodes()) {
      return Optional
          .of("a standalone server has no dedicated compute; send less at once, raise the server's memory,"
              + " or grow it into a cluster");
    }
    if (!ComputeClasses.mayShare(state, table)) {
      return Optional.empty();
    }
    if (ComputeClasses.policy(state, table).setting() == ComputeClass.SHARED) {
      return Optional
          .of("the compute class is shared; send less at once, or set the class to auto or dedicated");
    }
    return hasDedicatedNode(table) ? Optional.empty() : control.promotionObstacle();
  }

  /** Includes the target of a handover. */
  private boolean hasDedicatedNode(TableRecord table) {
    return Stream.concat(Stream.of(table), state.tablesSharingCompute(table.tenant()).stream())
        .flatMap(each -> each.computeNodes().stream()).anyMatch(node -> !isShared(node));
  }

  private boolean isShared(int id) {
    NodeRecord node = state.node(id);
    return node != null && node.isShared();
  }
}
