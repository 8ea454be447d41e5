package io.pika.manager.rest.serverless;

import io.pika.core.model.TenantNames;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.input.Durations;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.state.job.TaskState;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.rules.Exchanges;
import io.pika.manager.state.rules.ReplacedStates;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options of a restore in place. The restored data becomes a new table under the name for the replaced state, and the two then
 * exchange their identities.
 *
 * @param keepAs null: a name is made from the time
 * @param ttl of the replaced state; null: it expires with the table, if that is a branch with a TTL
 * @param discard the replaced state is dropped when the restore is done
 */
public record InPlace(@Nullable String keepAs, @Nullable String ttl, boolean discard) {
  public static final InPlace DEFAULT = new InPlace(null, null, false);

  private static final DateTimeFormatter SUFFIX = DateTimeFormatter.ofPattern("'-before-'yyyyMMdd-HHmmss")
      .withZone(ZoneOffset.UTC);
  private static final int MAX_STEM_CHARS = 36;
  private static final Duration MAX_TTL = Duration.ofDays(3650);

  public static InPlace parse(JsonFields body) {
    InPlace options = new InPlace(body.optionalText("keepAs"), body.optionalText("ttl"),
        body.flag("discard", false));
    if (options.discard && (options.keepAs != null || options.ttl != null)) {
      throw ApiError.badRequest("invalid_field",
          "discard keeps no replaced state, so it takes no name or TTL",
          "");
    }
    return options;
  }

  /** When a branch with this TTL is dropped; 0 for none or {@code never}. */
  static long expiresAtMs(@Nullable String ttl, long nowMs) {
    if (ttl == null || ttl.equals("never")) {
      return 0;
    }
    long ms = Durations.fieldMs("ttl", ttl);
    if (ms <= 0 || ms > MAX_TTL.toMillis()) {
      throw ApiError.badRequest("invalid_field", "ttl must be a duration of up to 3650 days, or never",
          "examples: 30m, 12h, 7d");
    }
    return nowMs + ms;
  }

  /** The qualified name for the replaced state. Fails unless the table can be restored in place now. */
  public String keptName(Call call, TableRecord target, long nowMs) {
    Refusal refusal = Exchanges.restoreRefusal(call.term().state(), target.id());
    if (refusal != null) {
      throw ApiError.of(refusal);
    }
    String tenant = TenantNames.tenantOf(target.name());
    if (keepAs != null) {
      String name = call.caller().qualifyBeside(target.name(), keepAs);
      if (!TenantNames.tenantOf(name).equals(tenant)
          || (TenantNames.isQualified(name) && TenantNames.localOf(name).matches("db\\d+"))) {
        throw ApiError.badRequest("invalid_name",
            "the replaced state needs a name in the table's tenant, other than that of a numbered database",
            "");
      }
      return name;
    }
    String local = TenantNames.localOf(target.name());
    String stem = TenantNames.qualify(tenant, local.substring(0, Math.min(local.length(), MAX_STEM_CHARS))
        + SUFFIX.format(Instant.ofEpochMilli(nowMs)));
    return Stream.iterate(1, n -> n + 1).map(n -> n == 1 ? stem : stem + "-" + n)
        .filter(name -> call.term().state().table(name) == null)
        .findFirst().orElseThrow();
  }

  /** Runs the job, and answers with it. */
  public void carryOut(Call call, JobRequest.RestoreTable restore, TableRecord target, long nowMs)
      throws InterruptedException {
    Map<String, String> values = Map.of(Exchanges.REPLACES, Integer.toString(target.id()),
        TaskState.RESULT + "replaces", TenantNames.localOf(target.name()));
    StateChanges.carryOut(call, restore.with(values, keptUntilMs(target, nowMs)).withLimits(target.limits()),
        target.id());
  }

  private long keptUntilMs(TableRecord target, long nowMs) {
    if (discard) {
      return ReplacedStates.DISCARDED;
    }
    Lineage lineage = target.details().lineage();
    return ttl == null && keepAs == null && lineage != null && lineage.kind() == Lineage.Kind.BRANCH
        ? lineage.expiresAtMs()
        : expiresAtMs(ttl, nowMs);
  }
}
