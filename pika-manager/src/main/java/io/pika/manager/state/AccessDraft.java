package io.pika.manager.state;

import io.pika.core.model.TenantNames;
import io.pika.manager.state.access.AccountRecord;
import io.pika.manager.state.access.AuditRecord;
import io.pika.manager.state.access.LoginRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What a {@link Draft} changes about people. */
final class AccessDraft implements AccessView {
  private final AccessState base;
  private final Map<String, Optional<AccountRecord>> accounts = new TreeMap<>();
  private final Map<String, Optional<LoginRecord>> logins = new TreeMap<>();
  private final Set<Long> evictedAudit = new HashSet<>();
  private long auditGrowthBytes;

  AccessDraft(AccessState base) {
    this.base = base;
  }

  void add(Change.OfAccess change) {
    switch (change) {
      case Change.AccountPut put -> accounts.put(put.account().name(), Optional.of(put.account()));
      case Change.AccountGone gone -> accounts.put(gone.name(), Optional.empty());
      case Change.LoginPut put -> logins.put(put.login().id(), Optional.of(put.login()));
      case Change.LoginGone gone -> logins.put(gone.id(), Optional.empty());
      case Change.AuditPut put -> auditGrowthBytes += Footprint.of(put.entry());
      case Change.AuditGone gone -> {
        if (evictedAudit.add(gone.id())) {
          auditGrowthBytes -= Footprint.of(base.auditEntry(gone.id()));
        }
      }
    }
  }

  @Override
  public @Nullable AccountRecord account(String name) {
    Optional<AccountRecord> drafted = accounts.get(name);
    return drafted == null ? base.account(name) : drafted.orElse(null);
  }

  @Override
  public List<AccountRecord> accountsOf(String tenant) {
    return merged(base.accountsOf(tenant), accounts, AccountRecord::name).stream()
        .filter(account -> TenantNames.tenantOf(account.name()).equals(tenant)).toList();
  }

  @Override
  public @Nullable LoginRecord login(String id) {
    Optional<LoginRecord> drafted = logins.get(id);
    return drafted == null ? base.login(id) : drafted.orElse(null);
  }

  @Override
  public List<LoginRecord> logins() {
    return merged(base.logins(), logins, LoginRecord::id);
  }

  @Override
  public long auditBytes() {
    return base.auditBytes() + auditGrowthBytes;
  }

  @Override
  public List<AuditRecord> oldestAudit(int count) {
    return base.oldestAudit(evictedAudit.size() + count).stream()
        .filter(entry -> !evictedAudit.contains(entry.id())).limit(count).toList();
  }

  private static <T> List<T> merged(List<T> base, Map<String, Optional<T>> drafted, Function<T, String> key) {
    List<T> all = new ArrayList<>(base);
    all.removeIf(each -> drafted.containsKey(key.apply(each)));
    drafted.values().forEach(each -> each.ifPresent(all::add));
    return all;
  }
}
