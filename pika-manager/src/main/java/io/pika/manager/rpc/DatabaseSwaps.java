package io.pika.manager.rpc;

import io.grpc.Status;
import io.pika.core.model.TenantNames;
import io.pika.core.rpc.SwapDatabasesReply;
import io.pika.core.rpc.SwapDatabasesRequest;
import io.pika.manager.control.Term;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.rules.Exchanges;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.function.Function;

/** The manager's side of SWAPDB. A node repeats its call, and the request id finds the job that the first one started. */
final class DatabaseSwaps {
  /** Below the deadline of a node's call. */
  private static final Duration WAIT = Duration.ofSeconds(1);

  private DatabaseSwaps() {}

  static SwapDatabasesReply swap(Term term, SwapDatabasesRequest request,
      Function<Request, Decision> decide) {
    TenantRecord tenant = term.state().tenant(request.getTenant());
    TableRecord first = tenant == null
        ? null
        : term.state().table(TenantNames.qualify(tenant.name(), "db" + request.getFirst()));
    if (tenant == null || first == null || !tenant.tenant().sharedDatabases()
        || request.getFirst() == request.getSecond()) {
      return refusal("they are not two shared databases");
    }
    // The tenant's name counts the job against its limits.
    JobRecord.Origin origin = new JobRecord.Origin(TenantNames.qualify(tenant.name(), "SWAPDB"),
        "swapdb " + request.getRequestId(), "swapdb");
    return switch (decide.apply(Exchanges.swapOrder(first, request.getSecond(), origin))) {
      case Decision.Rejected rejected -> refusal(rejected.refusal().message());
      case Decision.Accepted accepted -> outcome(term, accepted.answer());
    };
  }

  private static SwapDatabasesReply outcome(Term term, long id) {
    try {
      JobRecord job = term.controller().await(id, WAIT);
      if (job == null || job.isRunning()) {
        return SwapDatabasesReply.getDefaultInstance();
      }
      return job.status() == JobStatus.DONE
          ? SwapDatabasesReply.newBuilder().setDone(true).build()
          : refusal(job.error().isEmpty() ? "the job was cancelled" : job.error());
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw Status.UNAVAILABLE.withDescription("the manager is stopping").asRuntimeException();
    }
  }

  private static SwapDatabasesReply refusal(String why) {
    return SwapDatabasesReply.newBuilder().setRefusal(why).build();
  }
}
