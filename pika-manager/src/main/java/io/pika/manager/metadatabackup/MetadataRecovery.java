package io.pika.manager.metadatabackup;

import io.pika.manager.state.request.DeploymentRequest;
import io.pika.manager.state.cluster.Webhook;
import io.pika.core.bytes.Bytes;
import io.pika.core.encryption.MasterKeys;
import io.pika.core.meta.Write;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.core.topology.BackupAttachments;
import io.pika.manager.jobs.objects.ManagerObjects;
import io.pika.manager.jobs.task.AttachmentCopies;
import io.pika.manager.metadata.store.StateEntries;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.AccountRecord;
import io.pika.manager.state.access.TenantBounds;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.request.AccessRequest;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.TenantRequest;
import io.pika.manager.state.rules.SharedDatabases;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Copies from a lost cluster's metadata backup what its tables' descriptors lack: tenants without tables, self-service bounds, tokens,
 * accounts, webhooks and backup policies. It replaces nothing that this cluster has, so it can be repeated. For one run on one thread.
 */
public final class MetadataRecovery {
  /** What a lost cluster knew at a time. */
  public record Backup(ClusterState state, long atMs) {
    /** Empty if that cluster never completed one. */
    public static Optional<Backup> read(ManagerObjects objects, MasterKeys masters) throws IOException {
      return BackupSeries.readNewest(objects, masters)
          .map(contents -> new Backup(new StateEntries(contents.entries().entrySet().stream()
              .map(entry -> new Write.Put(entry.getKey(), entry.getValue())).toList()).state(),
              contents.atMs()));
    }
  }

  /**
   * How many of the backup's entries this cluster has now.
   *
   * @param problems one sentence for each that it lacks
   */
  public record Result(int tenants, int tokens, int accounts, List<String> problems) {}

  /** Whether this cluster has dedicated compute nodes. Without them, tenants get the default class. */
  public enum Compute {
    ANY_CLASS, SHARED_ONLY
  }

  private final ClusterState lost;
  private final ClusterState state;
  private final AttachmentCopies.Decisions decisions;
  private final AttachmentCopies attachments;
  /** The tenants that are the same in both clusters. Credentials belong to a tenant by name, and must not pass to a namesake. */
  private final Set<String> owners = new TreeSet<>(Set.of(Tenant.DEFAULT.name()));
  private final List<String> problems = new ArrayList<>();

  public MetadataRecovery(ClusterState lost, ClusterState state, AttachmentCopies.Decisions decisions) {
    this.lost = lost;
    this.state = state;
    this.decisions = decisions;
    this.attachments = new AttachmentCopies(state, decisions);
  }

  public Result run(Compute compute, long nowMs) throws InterruptedException {
    for (TenantRecord tenant : lost.tenants().values()) {
      if (tenant.id() != Tenant.DEFAULT_ID && !tenant.deleting()) {
        copyTenant(tenant, compute);
      }
    }
    List<TokenRecord> tokens = lost.tokens().stream()
        .filter(token -> isOwned(token.name()) && !token.isExpired(nowMs)).toList();
    for (TokenRecord token : tokens) {
      if (state.tokenOfHash(token.sha256()) == null) {
        decisions
            .decide(new Request.CreateToken(token.name(), token.role(), token.sha256(), token.expiresAtMs()));
      }
    }
    List<AccountRecord> accounts = lost.access().accounts().stream().filter(each -> isOwned(each.name()))
        .toList();
    for (AccountRecord account : accounts) {
      if (state.access().account(account.name()) == null) {
        decisions.decide(
            new AccessRequest.PutAccount(account.name(), account.role(), account.passwordHash(),
                Expected.ANY));
      }
    }
    copyWebhooks();
    matchTables();
    return new Result(owners.size() - 1, tokens.size(), accounts.size(), List.copyOf(problems));
  }

  private void copyWebhooks() throws InterruptedException {
    for (Webhook each : lost.cluster().webhooks()) {
      TenantRecord before = lost.tenant(each.tenant());
      TenantRecord now = before != null && owners.contains(before.name())
          ? state.tenant(before.name())
          : null;
      if (state.cluster().webhook(each.name()).isEmpty() && (now != null || each.tenant() == Webhook.ALL)) {
        decisions.decide(new DeploymentRequest.PutWebhook(
            new Webhook(each.name(), each.url(), each.format(), now == null ? Webhook.ALL : now.id(),
                each.secret())));
      }
    }
  }

  private boolean isOwned(String qualifiedName) {
    return owners.contains(TenantNames.tenantOf(qualifiedName));
  }

  /** A tenant that came back with its tables keeps its settings, because their descriptors are newer than the backup. */
  private void copyTenant(TenantRecord tenant, Compute compute) throws InterruptedException {
    if (state.tenant(tenant.name()) == null && state.table(tenant.name()) == null) {
      ComputeClass wanted = compute == Compute.ANY_CLASS ? tenant.compute().setting() : null;
      decisions.decide(new TenantRequest.CreateTenant(tenant.tenant(), tenant.createdAtMs(), wanted));
    }
    TenantRecord local = state.tenant(tenant.name());
    if (local == null || local.deleting() || local.createdAtMs() != tenant.createdAtMs()) {
      problems
          .add("tenant " + tenant.name() + " and its tokens and accounts are left out: the name is taken");
      return;
    }
    owners.add(tenant.name());
    if (local.bounds().equals(TenantBounds.NONE) && !tenant.bounds().equals(TenantBounds.NONE)) {
      decisions.decide(
          new TenantRequest.UpdateTenant(local.id(), Map.of(), null, null, tenant.bounds(), Expected.ANY));
    }
    if (local.tenant().sharedDatabases() && state.tablesOf(local.id()).isEmpty()) {
      for (AttachmentKind kind : SharedDatabases.KINDS) {
        int holder = Tenant.serverScope(local.id());
        if (state.attachments(holder, kind).isEmpty()) {
          attachments.set(holder, kind,
              SharedDatabases.contents(lost, Tenant.serverScope(tenant.id()), kind));
        }
      }
    }
  }

  /** The backup is the only witness of a table whose objects are all gone. */
  private void matchTables() throws InterruptedException {
    Map<String, TableRecord> bySource = new TreeMap<>();
    for (TableRecord table : state.tablesByName().values()) {
      Lineage lineage = table.details().lineage();
      if (lineage != null && lineage.kind() == Lineage.Kind.RECOVERY && table.state() == TableState.READY) {
        bySource.put(lineage.location(), table);
      }
    }
    for (TableRecord table : lost.tablesByName().values()) {
      if (table.isServerless() && !table.isView() && table.state() == TableState.READY
          && isOwned(table.name())) {
        TableRecord local = bySource.get(table.asServerless().storage().prefix());
        if (local == null) {
          problems.add("table " + table.name()
              + " is in the metadata backup, but has not been recovered. If the"
              + " object store does not list it, it was dropped after that backup, or its objects are lost");
        } else {
          copyPolicy(table, local);
        }
      }
    }
  }

  private void copyPolicy(TableRecord source, TableRecord local) throws InterruptedException {
    Bytes policy = SharedDatabases.contents(lost, source.id(), AttachmentKind.BACKUP)
        .get(BackupAttachments.POLICY);
    Map<String, Bytes> own = new TreeMap<>(
        SharedDatabases.contents(state, local.id(), AttachmentKind.BACKUP));
    if (policy != null && own.putIfAbsent(BackupAttachments.POLICY, policy) == null) {
      attachments.set(local.id(), AttachmentKind.BACKUP, own);
    }
  }
}
