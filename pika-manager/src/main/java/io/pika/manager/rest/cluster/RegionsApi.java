package io.pika.manager.rest.cluster;

import io.pika.core.model.Regions;
import io.pika.core.settings.HostPort;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.request.DeploymentRequest;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Regions and the tenant-to-region map. Every route answers with both. */
public final class RegionsApi {
  private static final String ALL = "/api/v1/regions";
  private static final String ONE = ALL + "/{region}";
  private static final String HOME = "/api/v1/region-homes/{pattern}";
  private static final Duration TOPOLOGY_WAIT = Duration.ofSeconds(2);

  public List<Route> routes() {
    return List.of(Route.get(ALL, Role.VIEWER, RegionsApi::show),
        Route.put(ALL, Role.ADMIN, RegionsApi::name),
        Route.put(ONE, Role.ADMIN, RegionsApi::put), Route.delete(ONE, Role.ADMIN, RegionsApi::remove),
        Route.put(HOME, Role.ADMIN, RegionsApi::setHome),
        Route.delete(HOME, Role.ADMIN, RegionsApi::removeHome));
  }

  private static void name(Call call) throws InterruptedException {
    change(call, new DeploymentRequest.NameRegion(onlyField(call, "local")));
  }

  private static void put(Call call) throws InterruptedException {
    JsonFields body = call.body();
    Regions.Remote remote = new Regions.Remote(
        body.texts("gateways").stream().map(RegionsApi::address).distinct().toList(),
        body.flag("tls", false));
    body.end();
    change(call, new DeploymentRequest.PutRegion(call.path("region"), remote));
  }

  private static HostPort address(String text) {
    ApiError invalid = ApiError.badRequest("invalid_field",
        "the gateway " + Call.printable(text) + " is not host:port", "such as gw.us.example.com:6379");
    try {
      HostPort address = HostPort.parse(text.strip());
      if (address.port() > 0 && address.host().matches("[\\w.:-]{1,253}")) {
        return address;
      }
    } catch (IllegalArgumentException e) {
      invalid.addSuppressed(e);
    }
    throw invalid;
  }

  private static void remove(Call call) throws InterruptedException {
    call.refuseBody();
    change(call, new DeploymentRequest.RemoveRegion(call.path("region")));
  }

  private static void setHome(Call call) throws InterruptedException {
    change(call, new DeploymentRequest.SetHomeRegion(call.path("pattern"), onlyField(call, "region")));
  }

  private static void removeHome(Call call) throws InterruptedException {
    call.refuseBody();
    change(call, new DeploymentRequest.SetHomeRegion(call.path("pattern"), ""));
  }

  private static String onlyField(Call call, String name) {
    JsonFields body = call.body();
    String value = body.text(name);
    body.end();
    if (value.isEmpty()) {
      throw ApiError.badRequest("invalid_field", "the field " + name + " is empty", "");
    }
    return value;
  }

  private static void change(Call call, DeploymentRequest request) throws InterruptedException {
    call.allowQuery();
    StateChanges.decide(call, request);
    call.term().awaitNodes(call.term().state().counters().topologyVersion(), TOPOLOGY_WAIT);
    show(call);
  }

  private static void show(Call call) {
    call.allowQuery();
    Regions regions = call.term().state().config().regions();
    ObjectNode json = Call.object().put("local", regions.local());
    ArrayNode remotes = json.putArray("regions");
    regions.remotes().forEach((name, remote) -> remote.gateways().stream().map(HostPort::toString)
        .forEach(remotes.addObject().put("name", name).put("tls", remote.tls()).putArray("gateways")::add));
    ArrayNode homes = json.putArray("homes");
    regions.homes()
        .forEach((pattern, region) -> homes.addObject().put("tenant", pattern).put("region", region));
    call.answer(200, json);
  }
}
