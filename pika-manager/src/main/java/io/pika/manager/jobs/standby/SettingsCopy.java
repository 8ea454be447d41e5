package io.pika.manager.jobs.standby;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.TableDescriptor;
import io.pika.core.topology.TenantCodec;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.AttachmentCopies;
import io.pika.manager.jobs.task.Descriptors;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.request.TenantRequest;
import io.pika.manager.state.rules.SharedDatabases;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Gives a standby's tenants and tables the settings in the primary's descriptors. Each call may be repeated. Thread-safe. */
final class SettingsCopy {
  private final Term term;
  private final AttachmentCopies attachments;
  /** By tenant id: the descriptor from which its shared databases have their users and functions. */
  private final Map<Integer, Long> serverVersions = new HashMap<>();

  SettingsCopy(Term term) {
    this.term = term;
    this.attachments = new AttachmentCopies(term.state(), this::decide);
  }

  /** Takes the tenant's newest descriptor. */
  void applyToTenant(TableDescriptor source) throws InterruptedException {
    Tenant wanted = TenantCodec.decode(source.getTenant());
    ComputeClass compute = term.serverless().sharing().hasDedicatedNodes()
        ? ComputeClass.of(source.getTenantCompute()).orElse(ComputeClass.DEDICATED)
        : null;
    TenantRecord local = term.state().tenant(wanted.name());
    if (local == null) {
      decide(new TenantRequest.CreateTenant(wanted, source.getTenantCreatedMs(), compute));
      return;
    }
    if (local.createdAtMs() != source.getTenantCreatedMs()) {
      decide(new TenantRequest.DeleteTenant(local.id(), Request.Loss.ACCEPTED, Expected.ANY));
      throw new TaskFailure("an earlier tenant of that name is being deleted");
    }
    if (!local.limits().equals(wanted.limits()) || !local.tenant().allowList().equals(wanted.allowList())
        || (compute != null && compute != local.compute().setting())) {
      decide(new TenantRequest.UpdateTenant(local.id(), wanted.limits().byName(), wanted.allowList(), compute,
          Expected.ANY));
    }
    setPassword(local, wanted.passwordHash());
    if (local.tenant().sharedDatabases() != wanted.sharedDatabases()) {
      attachments.shareDatabases(local.id(), wanted.sharedDatabases());
    }
  }

  void setPassword(TenantRecord local, String hash) throws InterruptedException {
    if (!local.tenant().passwordHash().equals(hash)) {
      decide(new TenantRequest.SetTenantPassword(local.id(), hash, Expected.ANY));
    }
  }

  synchronized void applyToTable(TableRecord local, TableDescriptor source, long version)
      throws InterruptedException {
    for (Request change : changes(local, source)) {
      decide(change);
    }
    boolean shared = local.holder() != local.id();
    // The descriptors of a tenant's databases can arrive in any order.
    boolean newestOfServer = shared && version >= serverVersions.getOrDefault(local.tenant(), 0L);
    for (AttachmentKind kind : SharedDatabases.KINDS) {
      Map<String, Bytes> own = new TreeMap<>();
      Map<String, Bytes> ofServer = new TreeMap<>();
      Descriptors.attachments(source, kind)
          .forEach(each -> (shared && !SharedDatabases.staysWithTable(kind, each.getName()) ? ofServer : own)
              .put(each.getName(), Bytes.of(each.getContent().toByteArray())));
      attachments.set(local.id(), kind, own);
      if (newestOfServer) {
        attachments.set(local.holder(), kind, ofServer);
      }
    }
    if (newestOfServer) {
      serverVersions.put(local.tenant(), version);
    }
  }

  /** The requests without a job change nothing if the value is the same. */
  private List<Request> changes(TableRecord local, TableDescriptor source) {
    int id = local.id();
    JobRequest.CreateServerlessTable wanted = Descriptors.recovered(source, term.serverless().backends());
    List<Request> changes = new ArrayList<>(
        List.of(new ServerlessRequest.SetSuspendAfter(id, wanted.suspendAfterMs()),
            new ServerlessRequest.SetRetention(id, wanted.retentionMs()),
            new ServerlessRequest.SetReadConsistency(id, wanted.readConsistency()),
            new ServerlessRequest.SetScaling(id, wanted.scaling().min(), wanted.scaling().max()),
            new TenantRequest.SetTableLimits(id,
                TenantCodec.decode(source.getTenancy()).limits().tableLimitsByName())));
    if (!local.passwordHash().equals(wanted.passwordHash())) {
      changes.add(wanted.passwordHash().isEmpty()
          ? new JobRequest.RemovePassword(id, Origin.MANAGER)
          : new JobRequest.SetPassword(id, wanted.passwordHash(), Origin.MANAGER));
    }
    if (local.crossSlot() != wanted.crossSlot()) {
      changes.add(new JobRequest.SetCrossSlot(id, wanted.crossSlot(), Origin.MANAGER));
    }
    if (local.blocked() != source.getBlocked()) {
      changes.add(source.getBlocked()
          ? new JobRequest.BlockTable(id, Origin.MANAGER)
          : new JobRequest.UnblockTable(id, Origin.MANAGER));
    }
    return changes;
  }

  private void decide(Request request) throws InterruptedException {
    TaskContext.await(term.submit(request));
  }
}
