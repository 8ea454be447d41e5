package io.pika.manager.rpc;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.pika.core.rpc.QuotaReply;
import io.pika.core.rpc.QuotaReport;
import io.pika.core.rpc.UsageBatch;
import io.pika.core.rpc.UsageGrpc;
import io.pika.core.rpc.UsageReceipt;
import io.pika.manager.control.Term;
import io.pika.manager.control.usage.Metering;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Takes the quota reports and usage batches of nodes. */
final class UsageService extends UsageGrpc.UsageImplBase {
  private final Supplier<@Nullable Term> terms;

  UsageService(Supplier<@Nullable Term> terms) {
    this.terms = terms;
  }

  @Override
  public void shareQuotas(QuotaReport report, StreamObserver<QuotaReply> reply) {
    answer(report.getClusterId(), reply, metering -> metering.share(report));
  }

  /** A failed write is no RPC error, because that would send the node to another manager. */
  @Override
  public void recordUsage(UsageBatch batch, StreamObserver<UsageReceipt> reply) {
    if (Metering.fitsOneTransaction(batch)) {
      answer(batch.getClusterId(), reply,
          metering -> UsageReceipt.newBuilder().setRecorded(metering.record(batch)).build());
    } else {
      reply.onError(
          Status.INVALID_ARGUMENT.withDescription("the usage batch has too many tables").asException());
    }
  }

  private <T> void answer(String clusterId, StreamObserver<T> reply, Function<Metering, T> call) {
    Term term = terms.get();
    if (term == null) {
      reply.onError(Status.UNAVAILABLE.withDescription("this manager is not the leader").asException());
    } else if (!term.state().cluster().clusterId().equals(clusterId)) {
      reply.onError(
          Status.FAILED_PRECONDITION.withDescription("the node belongs to another cluster").asException());
    } else {
      reply.onNext(call.apply(term.metering()));
      reply.onCompleted();
    }
  }
}
