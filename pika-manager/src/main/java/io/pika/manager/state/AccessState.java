package io.pika.manager.state;

import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.manager.state.access.AccountRecord;
import io.pika.manager.state.access.AuditRecord;
import io.pika.manager.state.access.LoginRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The part of the state about people. One thread evolves it, any thread reads it. */
public final class AccessState implements AccessView {
  private final ConcurrentSkipListMap<String, AccountRecord> accounts = new ConcurrentSkipListMap<>();
  private final ConcurrentHashMap<String, LoginRecord> logins = new ConcurrentHashMap<>();

  private final ConcurrentSkipListMap<Long, AuditRecord> audit = new ConcurrentSkipListMap<>();
  private final AtomicLong auditBytes = new AtomicLong();

  void evolve(Change.OfAccess change) {
    switch (change) {
      case Change.AccountPut put -> accounts.put(put.account().name(), put.account());
      case Change.AccountGone gone -> accounts.remove(gone.name());
      case Change.LoginPut put -> logins.put(put.login().id(), put.login());
      case Change.LoginGone gone -> logins.remove(gone.id());
      case Change.AuditPut put -> auditBytes
          .addAndGet(Footprint.of(put.entry()) - Footprint.of(audit.put(put.entry().id(), put.entry())));
      case Change.AuditGone gone -> auditBytes.addAndGet(-Footprint.of(audit.remove(gone.id())));
    }
  }

  @Override
  public @Nullable AccountRecord account(String name) {
    return accounts.get(name);
  }

  @Override
  public List<AccountRecord> accountsOf(String tenant) {
    return tenant.equals(Tenant.DEFAULT.name())
        ? accounts.values().stream().filter(account -> !TenantNames.isQualified(account.name())).toList()
        : List.copyOf(TenantNames.within(tenant, accounts).values());
  }

  /** By name. */
  public List<AccountRecord> accounts() {
    return List.copyOf(accounts.values());
  }

  @Override
  public @Nullable LoginRecord login(String id) {
    return logins.get(id);
  }

  @Override
  public List<LoginRecord> logins() {
    return List.copyOf(logins.values());
  }

  @Override
  public long auditBytes() {
    return auditBytes.get();
  }

  @Override
  public List<AuditRecord> oldestAudit(int count) {
    return audit.values().stream().limit(count).toList();
  }

  @Nullable
  AuditRecord auditEntry(long id) {
    return audit.get(id);
  }

  /** What people have done, before an entry, the newest first. */
  public Collection<AuditRecord> audit(long before) {
    return Collections.unmodifiableCollection(audit.headMap(before, false).descendingMap().values());
  }
}
