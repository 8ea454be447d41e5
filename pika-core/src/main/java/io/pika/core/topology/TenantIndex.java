package io.pika.core.topology;

import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The tenants of a {@link Topology} and their tables by number, without the default tenant. One writer, many readers. */
final class TenantIndex {
  private final Map<Integer, Tenant> byId = new ConcurrentHashMap<>();
  private final Map<String, Tenant> byName = new ConcurrentHashMap<>();
  /** One sorted map serves both lookups and listings, and costs less than a map per tenant. */
  private final NavigableMap<Long, Table> databases = new ConcurrentSkipListMap<>();

  @Nullable
  Tenant tenant(int id) {
    return byId.get(id);
  }

  @Nullable
  Tenant tenant(String name) {
    return byName.get(name);
  }

  Collection<Tenant> all() {
    return Collections.unmodifiableCollection(byId.values());
  }

  @Nullable
  Table database(int tenant, int number) {
    return databases.get(key(tenant, number));
  }

  List<Table> tablesOf(int tenant) {
    return List.copyOf(databases.subMap(key(tenant, 0), key(tenant + 1, 0)).values());
  }

  void apply(TopologyChange change) {
    if (change.snapshot()) {
      Set<Integer> kept = change.tenants().stream().map(Tenant::id).collect(Collectors.toSet());
      byId.keySet().stream().filter(id -> !kept.contains(id)).forEach(this::removeTenant);
    }
    change.removedTenants().forEach(this::removeTenant);
    for (Tenant tenant : change.tenants()) {
      Tenant previous = byId.put(tenant.id(), tenant);
      byName.put(tenant.name(), tenant);
      // A manager that was restored from an old copy may issue an id again.
      if (previous != null && !previous.name().equals(tenant.name())) {
        byName.remove(previous.name(), previous);
      }
    }
  }

  private void removeTenant(int id) {
    Tenant tenant = byId.remove(id);
    if (tenant != null) {
      byName.remove(tenant.name(), tenant);
    }
  }

  /** A table that is being dropped gives up its number, which a new table may have already. */
  void replaceTable(@Nullable Table before, @Nullable Table after) {
    if (after != null && after.tenant() != Tenant.DEFAULT_ID && after.state() != TableState.DROPPING) {
      databases.put(key(after.tenant(), after.database()), after);
    }
    if (before != null && !before.equals(after)) {
      databases.remove(key(before.tenant(), before.database()), before);
    }
  }

  private static long key(int tenant, int number) {
    return ((long) tenant << Integer.SIZE) | Integer.toUnsignedLong(number);
  }
}
