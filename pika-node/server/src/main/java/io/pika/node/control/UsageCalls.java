package io.pika.node.control;

import io.pika.core.rpc.QuotaReply;
import io.pika.core.rpc.QuotaReport;
import io.pika.core.rpc.UsageBatch;
import io.pika.core.rpc.UsageGrpc;
import io.pika.core.rpc.UsageReceipt;
import io.pika.node.quota.UsageReporter;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the manager's Usage service as this node. */
record UsageCalls(ManagerClient manager, IdentityKeeper keeper) implements UsageReporter.Manager {
  private static final Logger LOG = LoggerFactory.getLogger(UsageCalls.class);
  private static final long DEADLINE_SECONDS = 3;

  @Override
  public Optional<QuotaReply> share(QuotaReport report) {
    NodeIdentity self = keeper.identity();
    return call(stub -> stub
        .shareQuotas(report.toBuilder().setClusterId(self.clusterId()).setNodeId(self.nodeId()).build()));
  }

  @Override
  public boolean record(UsageBatch batch) {
    NodeIdentity self = keeper.identity();
    return call(stub -> stub
        .recordUsage(batch.toBuilder().setClusterId(self.clusterId()).setNodeId(self.nodeId()).build()))
        .map(UsageReceipt::getRecorded).orElse(false);
  }

  private <T> Optional<T> call(Function<UsageGrpc.UsageBlockingStub, T> call) {
    try {
      return Optional.of(manager.call(channel -> call
          .apply(UsageGrpc.newBlockingStub(channel).withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS))));
    } catch (ManagerRefusal | ManagerUnreachable failure) {
      // The heartbeat logs the same cause as a warning.
      LOG.debug("Cannot report usage: {}", failure.getMessage());
      return Optional.empty();
    }
  }
}
