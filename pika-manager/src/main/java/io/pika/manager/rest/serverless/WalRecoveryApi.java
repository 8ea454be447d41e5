package io.pika.manager.rest.serverless;

import io.pika.core.model.WalGroup;
import io.pika.manager.plan.serverless.WalRecoveryPlan;
import io.pika.manager.rest.body.WalRecoveryBody;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a WAL group that has lost its majority for good continue from its last member. */
final class WalRecoveryApi {
  private static final Logger LOG = LoggerFactory.getLogger(WalRecoveryApi.class);

  private WalRecoveryApi() {}

  static void preview(Call call) {
    call.allowQuery();
    call.answer(200, view(call, plan(call)));
  }

  /**
   * The compute nodes go first, because they may hold writes that the survivor lacks. A table that wakes meanwhile loads nothing while the
   * group has no quorum. If the manager fails between the steps, tables have only been suspended.
   */
  static void recover(Call call) throws InterruptedException {
    call.allowQuery("wait");
    call.refuseFields();
    Duration timeout = call.patience();
    int id = allowedPlan(call).group().id();
    for (TableRecord table : call.term().state().serverless().assigned()) {
      if (table.asServerless().walGroup() == id) {
        StateChanges.decide(call, new PlacementRequest.AbortActivation(table.id()));
      }
    }
    WalRecoveryPlan plan = allowedPlan(call);
    WalRecoveryBody report = view(call, plan);
    StateChanges.decide(call,
        new PlacementRequest.RecoverWalGroup(plan.group(), plan.survivor().orElseThrow()));
    LOG.warn("WAL group {} continues from node {}; writes after {} may be missing from the tables {}", id,
        report.survivor(), report.missingAfter(), report.tables());
    boolean done = call.term().controller().await(() -> !group(call).recovery().isRunning(), timeout);
    call.answer(done ? 200 : 202, Call.tree(report).put("done", done));
  }

  private static WalRecoveryPlan allowedPlan(Call call) {
    WalRecoveryPlan plan = plan(call);
    plan.refusal().ifPresent(refusal -> {
      throw ApiError.of(refusal);
    });
    return plan;
  }

  private static WalRecoveryPlan plan(Call call) {
    return new WalRecoveryPlan(call.term().state(), call.term().serverless()::status, group(call));
  }

  private static WalGroup group(Call call) {
    String id = call.path("group");
    return call.term().state().config().walGroup(id.matches("\\d{1,9}") ? Integer.parseInt(id) : 0)
        .orElseThrow(
            () -> new ApiError(404, "wal_group_not_found", "there is no WAL group " + Call.printable(id),
                "./pika serverless lists the groups"));
  }

  private static WalRecoveryBody view(Call call, WalRecoveryPlan plan) {
    Optional<Refusal> refusal = plan.refusal();
    List<WalRecoveryBody.Member> members = plan.logs().entrySet().stream()
        .map(each -> new WalRecoveryBody.Member(each.getKey(),
            each.getValue().name().toLowerCase(Locale.ROOT)))
        .toList();
    List<String> tables = plan.survivor().isEmpty()
        ? List.of()
        : call.term().state().tables().values().stream()
            .filter(table -> plan.mayLoseWrites(table, call.term().serverless().suspendedByVersion(table)))
            .map(TableRecord::name).sorted().toList();
    return new WalRecoveryBody(plan.group().id(), refusal.isEmpty(), refusal.map(Refusal::message).orElse(""),
        refusal.map(Refusal::hint).orElse(""), members, plan.survivor().orElse(null),
        plan.completeUntilMs() == 0 ? null : Instant.ofEpochMilli(plan.completeUntilMs()).toString(), tables);
  }
}
