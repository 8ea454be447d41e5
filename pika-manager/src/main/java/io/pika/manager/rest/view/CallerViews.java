package io.pika.manager.rest.view;

import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.manager.control.Term;
import io.pika.manager.rest.body.JobBody;
import io.pika.manager.rest.body.TableBody;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Caller;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tables and jobs as one caller sees them. A tenant gets local names, its own numbers, and only the fields listed here, so a field
 * that is added to {@link Views} stays hidden.
 */
public record CallerViews(Term term, Caller caller) {
  private static final Set<String> TABLE_FIELDS = Set.of("tenant", "database", "limits", "slots", "state",
      "blocked",
      "crossSlot", "replicas", "acks", "password", "createdAt", "etag", "operationsPerSecond", "latencyP50Us",
      "latencyP99Us", "crossSlotPerSecond", "crossSlotShare", "keys", "bytes", "storedBytes", "serverless",
      "eviction");
  private static final Set<String> SERVERLESS_FIELDS = Set.of("state", "suspendAfter", "suspendAfterMs",
      "retention", "retentionMs", "url", "readConsistency", "computeClass", "runsOn");
  private static final Set<String> JOB_FIELDS = Set.of("kind", "status", "createdAt", "finishedAt", "steps",
      "progress", "controls", "result", "work", "etaSeconds");

  public static CallerViews of(Call call) {
    return new CallerViews(call.term(), call.caller());
  }

  public ObjectNode table(TableRecord table) {
    ObjectNode json = Call.tree(Views.table(term, table, null));
    if (table.tenant() != Tenant.DEFAULT_ID) {
      json.put("storedBytes", term.metering().storedBytes(table.id()));
    }
    if (!caller.isTenant()) {
      return json;
    }
    json.retain(TABLE_FIELDS).put("id", table.database()).put("name", caller.visibleName(table.name()))
        .putArray("leaders");
    if (json.get("serverless") instanceof ObjectNode serverless) {
      serverless.retain(SERVERLESS_FIELDS).put("error", error(table.asServerless().activation().error()));
    }
    Lineage lineage = table.details().lineage();
    if (lineage != null && TenantNames.tenantOf(lineage.sourceName()).equals(caller.tenantName())) {
      json.set("lineage", Call.tree(localize(LineageViews.lineage(term.state(), lineage))));
    }
    return json;
  }

  public ObjectNode wholeTable(TableRecord table) {
    if (!caller.isTenant()) {
      return Call.tree(Views.wholeTable(term, table));
    }
    ObjectNode json = table(table);
    json.putArray("ranges");
    JobRecord job = term.state().lifeJob(table.id());
    return job == null ? json : json.set("job", job(job));
  }

  private TableBody.Lineage localize(TableBody.Lineage lineage) {
    return new TableBody.Lineage(lineage.kind(), caller.visibleName(lineage.source()),
        lineage.sourceId() == null ? null : tableId(lineage.sourceId()), lineage.sourceDropped(),
        lineage.at(), lineage.expiresAt(), lineage.replaced());
  }

  /** For a tenant, the database number, or -1 if the table was dropped. */
  public int tableId(int id) {
    if (!caller.isTenant()) {
      return id;
    }
    TableRecord table = term.state().table(id);
    return table == null || !caller.maySee(table.tenant()) || table.state() == TableState.DROPPING
        ? -1
        : table.database();
  }

  /** The jobs that the caller may see, newest first. */
  public Stream<JobRecord> jobs() {
    return term.state().jobs().stream().filter(this::isVisible);
  }

  public boolean isVisible(JobRecord job) {
    return !job.isHidden() && caller.maySee(job.origin().owner().tenant());
  }

  public long jobId(JobRecord job) {
    return caller.isTenant() ? job.origin().owner().number() : job.id();
  }

  public int subject(JobRecord job) {
    return caller.isTenant() ? job.origin().owner().database() : job.subject();
  }

  public ObjectNode job(JobRecord job) {
    JobBody body = Views.job(term, job);
    ObjectNode json = Call.tree(body);
    if (!caller.isTenant()) {
      return json;
    }
    String by = job.origin().by();
    return json.retain(JOB_FIELDS).put("id", jobId(job)).put("table", caller.visibleName(job.name()))
        .put("tableId", subject(job))
        .put("by", TenantNames.isQualified(by) ? caller.visibleName(by) : "manager")
        .put("error", error(job.error())).put("waiting", waiting(body.waiting()));
  }

  /** Errors from nodes name hosts, objects and cluster-wide ids. */
  public String error(String cause) {
    return caller.isTenant() && !cause.isEmpty()
        ? "the operation failed; the cluster's operator can see why"
        : cause;
  }

  public String waiting(String cause) {
    return caller.isTenant() && !cause.isEmpty() ? "the cluster is working on it" : cause;
  }
}
