package io.pika.manager.rest.table;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.Serverless;
import io.pika.manager.control.Term;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Caller;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.input.Durations;
import io.pika.manager.rest.input.SuspendAfter;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.rules.RaftTables;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The body of a request to create a table.
 *
 * @param crossSlot null: the default at the cluster's feature level
 * @param suspendAfterMs null for a classic table; 0: never
 * @param keyRanges null for a hash table
 */
record NewTable(String name, int slots, @Nullable String password, @Nullable CrossSlot crossSlot,
    Replication replication,
    @Nullable Long suspendAfterMs, long retentionMs, @Nullable KeyRanges keyRanges) {
  private static final int DEFAULT_CLASSIC_SLOTS = 64;

  static NewTable parse(JsonFields body, Caller caller) {
    String name = caller.qualify(body.text("name"));
    boolean serverless = body.flag("serverless", caller.isTenant());
    KeyRanges keyRanges = RangesApi.parse(body);
    if (serverless && keyRanges != null) {
      throw ApiError.badRequest("invalid_field", "a serverless table cannot be partitioned by range", "");
    }
    int slots = keyRanges != null
        ? keyRanges.slots()
        : body.integer("slots", serverless ? 1 : DEFAULT_CLASSIC_SLOTS);
    String password = body.optionalText("password");
    String mode = body.optionalText("crossSlot");
    CrossSlot crossSlot = mode == null ? null : TablesApi.crossSlot(mode);
    Replication replication = RaftApi.replication(body);
    if (replication.isRaft() && (serverless || keyRanges != null)) {
      throw ApiError
          .of(RaftTables.unsupported(serverless ? "serverless operation" : "range partitioning", "omit log"));
    }
    String suspendAfter = body.optionalText("suspendAfter");
    String retention = body.optionalText("retention");
    body.end();
    if (serverless && !replication.equals(Replication.NONE)) {
      throw ApiError.badRequest("invalid_field", "a serverless table takes neither replicas nor acks",
          "every write is committed by a majority of three WAL servers");
    }
    if (!serverless && (suspendAfter != null || retention != null)) {
      throw ApiError.badRequest("invalid_field",
          (suspendAfter == null ? "retention" : "suspendAfter") + " is for serverless tables only",
          "set serverless to true");
    }
    return new NewTable(name, slots, password, crossSlot, replication,
        serverless
            ? SuspendAfter.parseMs(Objects.requireNonNullElse(suspendAfter, SuspendAfter.DEFAULT))
            : null,
        retention == null ? Serverless.DEFAULT_RETENTION_MS : Durations.fieldMs("retention", retention),
        keyRanges);
  }

  JobRequest order(Term term, String passwordHash, Origin origin) {
    CrossSlot mode = crossSlot == null
        ? CrossSlot.defaultAt(term.state().config().featureLevel())
        : crossSlot;
    if (keyRanges != null) {
      return new JobRequest.CreateRangeTable(
          new JobRequest.CreateTable(name, slots, passwordHash, mode, replication, origin), keyRanges,
          origin);
    }
    return suspendAfterMs == null
        ? new JobRequest.CreateTable(name, slots, passwordHash, mode, replication, origin)
        : new JobRequest.CreateServerlessTable(name, slots, passwordHash, mode, suspendAfterMs, retentionMs,
            term.serverless().backends(), origin);
  }

  /** Compares everything except the password's value. */
  boolean hasSettingsOf(TableRecord table) {
    return table.slots() == slots && Objects.equals(keyRanges, table.keyRanges())
        && accepts(table.crossSlot()) && table.replication().equals(replication)
        && table.passwordHash().isEmpty() == (password == null) && table.details().lineage() == null
        && (!table.isServerless() || table.asServerless().retentionMs() == retentionMs)
        && Objects.equals(suspendAfterMs,
            table.isServerless() ? table.asServerless().suspendAfterMs() : null);
  }

  /** A request without a mode matches the default of either level, so that it can be repeated after an upgrade. */
  private boolean accepts(CrossSlot existing) {
    return crossSlot == null ? existing != CrossSlot.SERVE : existing == crossSlot;
  }

  /** Tells requests with the same idempotency key apart. Stored with the job, so it has no secret and its form is fixed. */
  String fingerprint() {
    return "create " + name + " " + slots + " " + (password == null ? "open" : "password")
        + (crossSlot == CrossSlot.SERVE ? " cross-slot" : "")
        + (crossSlot == CrossSlot.ATOMIC ? " atomic" : "")
        + (replication.equals(Replication.NONE)
            ? ""
            : " replicas " + replication.replicas() + " acks " + Views.acks(replication.acks()))
        + (replication.isRaft() ? " raft" : "")
        + (keyRanges == null ? "" : " range " + Arrays.hashCode(keyRanges.encode()))
        + (suspendAfterMs == null ? "" : " serverless " + suspendAfterMs + " " + retentionMs);
  }

  @Override
  public String toString() {
    return fingerprint();
  }
}
