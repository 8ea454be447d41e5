package io.pika.manager.state;

import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.table.TableRecord;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tenants, and the indexes by which a request touches only what its tenant owns. One writer, many readers. */
final class TenantState {
  private final Map<Integer, TenantRecord> byId = new ConcurrentHashMap<>();
  private final NavigableMap<String, TenantRecord> byName = new ConcurrentSkipListMap<>();
  /** Tenant id in the high half, table id in the low half. */
  private final NavigableSet<Long> tables = new ConcurrentSkipListSet<>();
  private final Set<Integer> unfinished = new ConcurrentSkipListSet<>();
  private final Map<String, List<TokenRecord>> tokens = new ConcurrentHashMap<>();

  void evolve(Change.OfTenant change) {
    if (change instanceof Change.TenantPut(TenantRecord tenant)) {
      byId.put(tenant.id(), tenant);
      byName.put(tenant.name(), tenant);
      if (tenant.deleting() || tenant.descriptorCursor() != 0) {
        unfinished.add(tenant.id());
        return;
      }
    } else {
      TenantRecord removed = byId.remove(change.id());
      if (removed != null) {
        byName.remove(removed.name(), removed);
      }
    }
    unfinished.remove(change.id());
  }

  void addTable(TableRecord table) {
    tables.add(key(table.tenant(), table.id()));
  }

  void removeTable(TableRecord table) {
    tables.remove(key(table.tenant(), table.id()));
  }

  void addToken(TokenRecord token) {
    String tenant = TenantNames.tenantOf(token.name());
    tokens.put(tenant, Stream.concat(tokens(tenant).stream(), Stream.of(token)).toList());
  }

  void removeToken(TokenRecord token) {
    tokens.computeIfPresent(TenantNames.tenantOf(token.name()),
        (_, own) -> own.size() == 1 ? null : own.stream().filter(each -> each.id() != token.id()).toList());
  }

  @Nullable
  TenantRecord tenant(int id) {
    return id == Tenant.DEFAULT_ID ? TenantRecord.DEFAULT : byId.get(id);
  }

  @Nullable
  TenantRecord tenant(String name) {
    return name.equals(Tenant.DEFAULT.name()) ? TenantRecord.DEFAULT : byName.get(name);
  }

  NavigableMap<String, TenantRecord> byName() {
    return Collections.unmodifiableNavigableMap(byName);
  }

  Stream<Integer> tableIds(int tenant) {
    return tables.subSet(key(tenant, 0), key(tenant + 1, 0)).stream().map(Long::intValue);
  }

  List<TokenRecord> tokens(String tenant) {
    return tokens.getOrDefault(tenant, List.of());
  }

  Set<Integer> unfinished() {
    return Collections.unmodifiableSet(unfinished);
  }

  private static long key(int tenant, int table) {
    return ((long) tenant << Integer.SIZE) | table;
  }
}
