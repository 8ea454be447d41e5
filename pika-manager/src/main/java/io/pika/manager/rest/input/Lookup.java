package io.pika.manager.rest.input;

import io.pika.manager.control.Term;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Caller;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.rules.ServerlessTables;
import io.pika.manager.state.rules.TenantTables;
import io.pika.manager.state.table.TableRecord;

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
    String name = caller.qualify(nameOrId);
    return TenantTables.live(call.term().state(), caller.tenant()).stream()
        .filter(table -> table.name().equals(name) || Integer.toString(table.database()).equals(nameOrId))
        .findFirst()
        .orElseThrow(() -> tableNotFound(nameOrId));
  }

  public static ApiError tableNotFound(String nameOrId) {
    return new ApiError(404, "table_not_found", "there is no table " + Call.printable(nameOrId), "");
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
    if (table == null || table.isView()) {
      throw tableNotFound(nameOrId);
    }
    return table;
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
