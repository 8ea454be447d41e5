package io.pika.manager.rest.input;

import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.manager.control.Term;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Caller;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.rules.ServerlessTables;
import io.pika.manager.state.rules.TenantTables;
import io.pika.manager.state.table.TableRecord;
import java.util.Optional;
import java.util.OptionalInt;

/** Finds the table or tenant that a request names, among those that its caller may see. */
public final class Lookup {
  private Lookup() {}

  public static TableRecord table(Call call) {
    return table(call, call.path("table"));
  }

  /** For a tenant, digits are a database number, and a foreign table gets the same answer as a missing one. */
  public static TableRecord table(Call call, String nameOrId) {
    Caller caller = call.caller();
    if (!caller.isTenant()) {
      return table(call.term(), caller.qualify(nameOrId));
    }
    return inTenant(call.term(), caller.tenant(), caller.qualify(nameOrId))
        .orElseThrow(() -> tableNotFound(nameOrId));
  }

  /** As in a login, {@code acme/3} is the tenant's database 3. */
  private static Optional<TableRecord> inTenant(Term term, int tenant, String name) {
    return TenantTables.live(term.state(), tenant).stream().filter(table -> table.name().equals(name)
        || Integer.toString(table.database()).equals(TenantNames.localOf(name))).findFirst();
  }

  /** The number of a tenant's database in {@code acme/3} or {@code acme/db3}, whether it exists or not. */
  public static OptionalInt databaseNumber(String name) {
    return TenantTables.numberInName(name.replaceFirst("/(?=\\d)", "/db"));
  }

  public static ApiError tableNotFound(String nameOrId) {
    return tableNotFound(nameOrId, "");
  }

  private static ApiError tableNotFound(String nameOrId, String hint) {
    return new ApiError(404, "table_not_found", "there is no table " + Call.printable(nameOrId), hint);
  }

  /** For operations on replicas or slot placement. */
  public static TableRecord requireClassic(TableRecord table) {
    if (table.isServerless()) {
      throw ApiError.of(ServerlessTables.classicOnly(table));
    }
    return table;
  }

  /** By name, or by id: no name is all digits. */
  public static TableRecord table(Term term, String nameOrId) {
    boolean digits = nameOrId.matches("\\d{1,9}");
    TableRecord table = digits
        ? term.state().table(Integer.parseInt(nameOrId))
        : term.state().table(nameOrId);
    if (table != null && !table.isView()) {
      return table;
    }
    boolean qualified = TenantNames.isQualified(nameOrId);
    TenantRecord tenant = term.state().tenant(qualified ? TenantNames.tenantOf(nameOrId) : nameOrId);
    if (tenant == null || tenant.id() == Tenant.DEFAULT_ID) {
      throw tableNotFound(nameOrId, qualified && tenant == null ? "its tenant does not exist" : "");
    }
    if (!qualified) {
      throw tableNotFound(nameOrId, "that is a tenant, whose tables have names such as " + nameOrId + "/db0");
    }
    return inTenant(term, tenant.id(), nameOrId).orElseThrow(() -> tableNotFound(nameOrId,
        databaseNumber(nameOrId).isPresent() ? "a tenant's database is created by its first command" : ""));
  }

  public static TenantRecord tenant(Call call) {
    return tenant(call, call.path("tenant"));
  }

  /** A tenant that the caller may not see gets the same answer as a missing one. */
  public static TenantRecord tenant(Call call, String name) {
    TenantRecord tenant = call.term().state().tenant(name);
    if (tenant == null || !call.caller().maySee(tenant.id())) {
      throw new ApiError(404, "tenant_not_found", "there is no tenant " + Call.printable(name), "");
    }
    return tenant;
  }

  public static TenantRecord callerTenant(Call call) {
    return tenant(call, call.caller().tenantName());
  }
}
