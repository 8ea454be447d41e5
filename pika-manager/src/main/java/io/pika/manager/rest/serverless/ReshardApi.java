package io.pika.manager.rest.serverless;

import io.pika.core.model.CrossSlot;
import io.pika.manager.jobs.branch.ReshardTask;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Durations;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.rules.Reshards;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Changes the slot count of a serverless table, and says beforehand what that means for its clients. */
public final class ReshardApi {
  private static final String PATH = "/api/v1/tables/{table}/reshard";
  /** A gateway may still need the replaced state for the reply to a write. */
  private static final Duration MIN_DEFAULT_TTL = Duration.ofMinutes(10);

  /** One consequence. The console translates it by its code. */
  private record Notice(String code, String text) {}

  /** {@code keptFor} is a duration, {@code never} for no expiry, or empty if the replaced state is discarded. */
  private record Plan(String table, int slots, int newSlots, String keptFor, List<Notice> notices) {}

  private final LongSupplier nowMs;

  public ReshardApi(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  public List<Route> routes() {
    return List.of(Route.post(PATH, Role.OPERATOR, this::reshard).forTenants());
  }

  private void reshard(Call call) throws InterruptedException {
    call.allowQuery("wait", "dry-run");
    JsonFields body = call.body();
    int slots = body.integer("slots", 0);
    boolean verify = body.flag("verify", true);
    boolean dryRun = call.flag("dry-run");
    InPlace given = InPlace.parse(body);
    body.end();
    Origin origin = StateChanges.origin(call,
        "reshard " + call.path("table") + " " + slots + " " + verify + " " + given);
    if (!dryRun && StateChanges.answerRepeated(call, origin)) {
      return;
    }
    TableRecord table = Lookup.table(call);
    Refusal refusal = Reshards.refusal(call.term().state(), table, slots);
    if (refusal != null) {
      throw ApiError.of(refusal);
    }
    long now = nowMs.getAsLong();
    InPlace options = withDefaultTtl(given, table);
    String kept = options.keptName(call, table, now);
    if (dryRun) {
      var _ = InPlace.expiresAtMs(options.ttl(), now);
      call.answer(200, plan(call, table, slots, options));
    } else {
      options.carryOut(call, ReshardTask.order(call.term(), table, slots, kept,
          verify ? ReshardTask.Verification.FULL : ReshardTask.Verification.NONE, origin), table, now);
    }
  }

  /** The earlier history then stays reachable for as long as it would have. */
  private static InPlace withDefaultTtl(InPlace given, TableRecord table) {
    long ttlMs = Math.max(table.asServerless().retentionMs(), MIN_DEFAULT_TTL.toMillis());
    return given.ttl() != null || given.keepAs() != null || given.discard()
        ? given
        : new InPlace(null, Durations.format(ttlMs), false);
  }

  private static Plan plan(Call call, TableRecord table, int slots, InPlace options) {
    String keptFor = options.discard() ? "" : options.ttl() == null ? "never" : options.ttl();
    List<Notice> notices = new ArrayList<>();
    notices.add(options.discard()
        ? new Notice("history-discarded", "The history from before the switch is deleted.")
        : new Notice("history-kept",
            "The history from before the switch moves to a branch, which is billed and kept "
                + (keptFor.equals("never") ? "until you drop it" : "for " + keptFor)
                + ". Restoring in place to such a time also restores the old slot count."));
    notices.add(new Notice("cursors",
        "Change feed cursors get STALECURSOR after the switch. Their consumers must copy the table again."));
    notices.add(new Notice("scan", "A SCAN that runs across the switch starts again, and repeats keys."));
    if (slots > table.slots() && table.crossSlot() != CrossSlot.ATOMIC) {
      notices.add(new Notice("cross-slot-refused",
          "The cross-slot mode is not atomic, so commands whose keys end up in several slots can get CROSSSLOT."));
    } else if (slots > table.slots()) {
      notices.add(new Notice("cross-slot-slower",
          "Transactions and scripts whose keys end up in several slots are much slower. Hash tags keep keys together."));
    }
    if (table.asServerless().scaling().max().writers() > slots) {
      notices.add(new Notice("writers", "The number of writers is lowered to the new slot count."));
    }
    return new Plan(call.caller().visibleName(table.name()), table.slots(), slots, keptFor, notices);
  }
}
