package io.pika.manager.jobs.tenant;

import io.pika.core.rpc.BackupProto.Backup;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.backup.BackupCatalog;
import io.pika.manager.jobs.backup.BackupJobs;
import io.pika.manager.jobs.backup.BackupNodes;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.TenantRequest;
import io.pika.manager.state.rules.Tenants;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finishes the deletions and updates of tenants that one transaction cannot hold. Items are tenant ids. */
public final class TenantMaintenance implements Workers.Work<Integer> {
  private static final int MAX_PARALLEL = 64;

  @Override
  public Set<Integer> due(Term term) {
    return term.state().unfinishedTenants().stream().limit(MAX_PARALLEL).collect(Collectors.toSet());
  }

  @Override
  public void attempt(Term term, Integer id) throws InterruptedException {
    Decision step;
    do {
      step = TaskContext.await(term.submit(new TenantRequest.AdvanceTenant(id)));
    } while (step instanceof Decision.Accepted accepted && !accepted.changes().isEmpty());
    TenantRecord tenant = term.state().tenant(id);
    if (tenant != null && Tenants.isRemovable(term.state(), id) && deleteBackups(term, tenant)
        && KeyMaintenance.destroyKeys(term, id)) {
      TaskContext.await(term.submit(new TenantRequest.RemoveTenant(id)));
    }
  }

  /** Starts a job for each backup. Returns true once none is left and no job of the tenant can add one. */
  private static boolean deleteBackups(Term term, TenantRecord tenant) throws InterruptedException {
    if (term.state().runningJobs().stream().anyMatch(job -> job.origin().owner().tenant() == tenant.id())) {
      return false;
    }
    if (tenant.sequences().backupJobs() == 0) {
      return true;
    }
    List<String> backups = new BackupCatalog(BackupNodes.forRequest(term)).list()
        .ownedBy(tenant, term.state().cluster().clusterId()).backups().stream().map(Backup::getId).toList();
    for (String backup : backups) {
      if (BackupJobs.using(term, backup).isEmpty()) {
        TaskContext.await(term.submit(BackupJobs.delete(backup, Origin.MANAGER)));
      }
    }
    return backups.isEmpty();
  }
}
