package io.pika.manager.rest.serverless;

import io.pika.core.model.ComputeSize;
import io.pika.core.model.Scaling;
import io.pika.manager.jobs.scaling.CapacityReports;
import io.pika.manager.plan.scaling.ComputeLoad;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.input.SelfService;
import io.pika.manager.rest.input.SizeField;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TenantBounds;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** A serverless table's scaling bounds, size and load. */
public final class ScalingApi {
  private static final String PATH = "/api/v1/tables/{table}/scaling";

  public List<Route> routes() {
    return List.of(Route.get(PATH, Role.VIEWER, call -> answer(call, find(call))).forTenants(),
        Route.put(PATH, Role.OPERATOR, ScalingApi::setBounds).forTenants());
  }

  private static TableRecord find(Call call) {
    call.allowQuery();
    TableRecord table = Lookup.table(call);
    if (!table.isServerless()) {
      throw new ApiError(409, "not_serverless", "table " + table.name() + " is not serverless", "");
    }
    return table;
  }

  private static void setBounds(Call call) throws InterruptedException {
    JsonFields body = call.body();
    TableRecord table = find(call);
    Scaling before = table.asServerless().scaling();
    ComputeSize min = SizeField.parse(body.object("min"), before.min());
    ComputeSize max = SizeField.parse(body.object("max"), before.max());
    body.end();
    if (call.caller().isTenant()) {
      TenantBounds bounds = Lookup.callerTenant(call).bounds();
      SelfService.checkSize(bounds, before.min(), min);
      SelfService.checkSize(bounds, before.max(), max);
    }
    StateChanges.decideIfUnchanged(call, new ServerlessRequest.SetScaling(table.id(), min, max), table.id());
    answer(call, Lookup.table(call.term(), Integer.toString(table.id())));
  }

  private static void answer(Call call, TableRecord table) {
    Scaling scaling = table.asServerless().scaling();
    ObjectNode json = Call.object().put("table", call.caller().visibleName(table.name()));
    put(json.putObject("min"), scaling.min());
    put(json.putObject("max"), scaling.max());
    put(json.putObject("desired"), scaling.desired());
    ComputeLoad load = new CapacityReports(call.term()).load(table);
    json.put("reason", scaling.reason()).putObject("load").put("usedUnits", round(load.usedUnits()))
        .put("demandUnits", round(load.demandUnits()))
        .put("readShare", round(load.readShare())).put("cacheBytes", load.cacheBytes())
        .put("connections", load.connections());
    call.answerVersion(table.settingsVersion());
    call.answer(200, json);
  }

  private static void put(ObjectNode json, ComputeSize size) {
    json.put("units", size.halfUnits() / 2.0).put("readers", size.readers()).put("writers", size.writers());
  }

  private static double round(double value) {
    return Math.rint(100 * value) / 100;
  }
}
