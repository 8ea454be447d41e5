package io.pika.manager.rest.tenant;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.ComputeSize;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Limits;
import io.pika.core.model.LoginToken;
import io.pika.core.model.Tenant;
import io.pika.core.net.Cidr;
import io.pika.manager.control.ServerlessControl;
import io.pika.manager.jobs.task.AttachmentCopies;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.ComputeField;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.input.Pages;
import io.pika.manager.rest.input.Passwords;
import io.pika.manager.rest.input.SelfService;
import io.pika.manager.rest.input.SizeField;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.CallerViews;
import io.pika.manager.rest.view.Endpoint;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TenantBounds;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.request.ComputeRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.TenantRequest;
import io.pika.manager.state.rules.SharedDatabases;
import io.pika.manager.state.rules.TenantTables;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Creates, changes and deletes tenants, and sets the limits of tenants and tables. */
public final class TenantsApi {
  private static final String TENANTS = "/api/v1/tenants";
  private static final String TENANT = TENANTS + "/{tenant}";
  private static final int PAGE_SIZE = 1000;
  private static final int MAX_NETWORKS = 64;
  /** Exact in JSON, and far from overflow in the arithmetic of quotas. */
  private static final long MAX_AMOUNT = 1_000_000_000_000_000L;
  private static final long MAX_COUNT = 1_000_000_000;
  private static final Set<String> AMOUNTS = Set.of("storedBytes", "monthlyRequestUnits");
  /** Every table takes memory on every node, so a tenant does not start without this quota. */
  private static final Limits DEFAULT_LIMITS = Limits.of(Map.of("tables", 100L));
  private static final Duration ANNOUNCE_TIMEOUT = Duration.ofSeconds(1);

  private final Passwords passwords;

  public TenantsApi(Passwords passwords) {
    this.passwords = passwords;
  }

  public List<Route> routes() {
    return List.of(Route.get(TENANTS, Role.VIEWER, TenantsApi::list).forTenants(),
        Route.post(TENANTS, Role.OPERATOR, this::create),
        Route.get(TENANT, Role.VIEWER, TenantsApi::show).forTenants(),
        Route.put(TENANT, Role.OPERATOR, TenantsApi::update).forTenants(),
        Route.delete(TENANT, Role.ADMIN, TenantsApi::delete),
        Route.put(TENANT + "/password", Role.OPERATOR, this::setPassword).forTenants(),
        Route.delete(TENANT + "/password", Role.OPERATOR, TenantsApi::removePassword).forTenants(),
        Route.put("/api/v1/tables/{table}/limits", Role.OPERATOR, TenantsApi::setTableLimits));
  }

  private static void list(Call call) {
    call.allowQuery("limit", "after", "prefix");
    int limit = call.query("limit", PAGE_SIZE, 1, PAGE_SIZE);
    String prefix = Objects.requireNonNullElse(call.query("prefix"), "");
    String after = Objects.requireNonNullElse(call.query("after"), "");
    Collection<TenantRecord> candidates = call.caller().isTenant()
        ? List.of(Lookup.callerTenant(call))
        : call.term().state().tenants().tailMap(after.compareTo(prefix) > 0 ? after : prefix).values();
    List<TenantRecord> page = candidates.stream().takeWhile(tenant -> tenant.name().startsWith(prefix))
        .filter(tenant -> tenant.name().compareTo(after) > 0).limit(limit + 1L).toList();
    Pages.answer(call, "tenants", page, TenantRecord::name, tenant -> view(call, tenant));
  }

  private static void show(Call call) {
    call.allowQuery();
    answer(call, 200, Lookup.tenant(call));
  }

  private void create(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    String name = body.text("name");
    String password = body.optionalText("password");
    Passwords.Generated generated = generated(body);
    Limits limits = DEFAULT_LIMITS.with(limits(body.object("limits"), Limits.NONE.byName().keySet()));
    List<Cidr> allowList = Objects.requireNonNullElse(allowList(body), List.of());
    ComputeClass compute = ComputeField.optional(body);
    boolean shared = sharedDatabases(body)
        .orElse(call.term().state().config().featureLevel() >= FeatureLevel.SAFEGUARDS);
    body.end();
    String hash = generated != null ? generated.hash() : password == null ? "" : passwords.hash(password);
    StateChanges.decide(call,
        new TenantRequest.CreateTenant(new Tenant(0, name, hash, limits, allowList, shared), 0, compute));
    // A gateway that does not know the tenant yet would spend a slow hash on its first login. Without a password there is none.
    if (!hash.isEmpty()) {
      awaitNodes(call);
    }
    answer(call, 201, Lookup.tenant(call, name), generated);
  }

  /** Null unless the request asks for a generated password. */
  private Passwords.@Nullable Generated generated(JsonFields body) {
    if (!body.flag("generatePassword", false)) {
      return null;
    }
    if (body.has("password")) {
      throw ApiError.badRequest("invalid_field", "give either password or generatePassword", "");
    }
    return passwords.generate();
  }

  private static void update(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    Map<String, Long> limits = limits(body.object("limits"), Limits.NONE.byName().keySet());
    List<Cidr> allowList = allowList(body);
    ComputeClass compute = ComputeField.optional(body);
    Optional<Boolean> shared = sharedDatabases(body);
    JsonFields selfService = body.has("selfService") ? body.object("selfService") : null;
    body.end();
    if (call.caller().isTenant()) {
      if (selfService != null || compute != null) {
        throw ApiError.operatorsOnly();
      }
      SelfService.checkLimits(Lookup.callerTenant(call).bounds(), limits);
    }
    TenantBounds bounds = selfService == null ? null : bounds(selfService, Lookup.tenant(call).bounds());
    int id = Lookup.tenant(call).id();
    boolean switches = shared.isPresent() && shared.get() != Lookup.tenant(call).tenant().sharedDatabases();
    Refusal conflict = switches && shared.get() ? SharedDatabases.conflict(call.term().state(), id) : null;
    if (conflict != null) {
      throw ApiError.of(conflict);
    }
    StateChanges.decide(call,
        id == Tenant.DEFAULT_ID && compute != null && limits.isEmpty() && allowList == null && !switches
            && bounds == null
                ? new ComputeRequest.SetDefaultCompute(compute)
                : new TenantRequest.UpdateTenant(id, limits, allowList, compute, bounds, call.expected()));
    if (switches) {
      new AttachmentCopies(call.term().state(), request -> StateChanges.decide(call, request))
          .shareDatabases(id, shared.get());
    }
    awaitNodes(call);
    answer(call, 200, Lookup.tenant(call));
  }

  private static TenantBounds bounds(JsonFields fields, TenantBounds before) {
    long cents = fields.has("spendLimitCents")
        ? fields.nonNegative("spendLimitCents", MAX_COUNT)
        : before.spendLimitCents();
    ComputeSize size = SizeField.parse(fields, before.size());
    if (!ComputeSize.DEFAULT.isAtMost(size) || !size
        .isAtMost(
            new ComputeSize(ComputeSize.MAX_HALF_UNITS, ComputeSize.MAX_READERS, ComputeSize.MAX_WRITERS))) {
      throw ApiError.badRequest("invalid_field", "selfService has a size that no table can have",
          "use up to " + ComputeSize.MAX_HALF_UNITS / 2 + " units and " + ComputeSize.MAX_READERS
              + " readers, and 1 to " + ComputeSize.MAX_WRITERS + " writers");
    }
    return new TenantBounds(cents, size);
  }

  private static Optional<Boolean> sharedDatabases(JsonFields body) {
    String word = body.optionalText("databases");
    if (word != null && !word.equals("shared") && !word.equals("separate")) {
      throw ApiError.badRequest("invalid_field", "databases must be shared or separate", "");
    }
    return Optional.ofNullable(word).map("shared"::equals);
  }

  private void setPassword(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    Passwords.Generated generated = generated(body);
    String password = generated == null ? body.text("password") : generated.password();
    body.end();
    StateChanges.decide(call, new TenantRequest.SetTenantPassword(Lookup.tenant(call).id(),
        generated == null ? passwords.hash(password) : generated.hash(), call.expected()));
    awaitNodes(call);
    answer(call, 200, Lookup.tenant(call), generated);
  }

  private static void removePassword(Call call) throws InterruptedException {
    call.allowQuery();
    call.refuseBody();
    change(call, new TenantRequest.SetTenantPassword(Lookup.tenant(call).id(), "", call.expected()));
  }

  private static void change(Call call, Request request) throws InterruptedException {
    StateChanges.decide(call, request);
    awaitNodes(call);
    answer(call, 200, Lookup.tenant(call));
  }

  private static void delete(Call call) throws InterruptedException {
    call.allowQuery("force", "wait");
    call.refuseBody();
    Duration timeout = call.patience();
    Request.Loss loss = call.flag("force") ? Request.Loss.ACCEPTED : Request.Loss.REFUSED;
    TenantRecord tenant = Lookup.tenant(call);
    if (!tenant.deleting()) {
      StateChanges.decide(call, new TenantRequest.DeleteTenant(tenant.id(), loss, call.expected()));
    }
    boolean gone = call.term().controller().await(() -> call.term().state().tenant(tenant.id()) == null,
        timeout);
    call.answer(gone ? 200 : 202,
        Call.object().put("name", tenant.name()).put("state", gone ? "deleted" : "deleting"));
  }

  private static void setTableLimits(Call call) throws InterruptedException {
    call.allowQuery();
    Map<String, Long> limits = limits(call.body(), Limits.NONE.tableLimitsByName().keySet());
    int id = Lookup.table(call).id();
    StateChanges.decideIfUnchanged(call, new TenantRequest.SetTableLimits(id, limits), id);
    awaitNodes(call);
    TableRecord table = Lookup.table(call, Integer.toString(id));
    call.answerVersion(table.settingsVersion());
    call.answer(200, CallerViews.of(call).wholeTable(table));
  }

  private static void awaitNodes(Call call) throws InterruptedException {
    call.term().awaitNodes(call.term().feed().version(), ANNOUNCE_TIMEOUT);
  }

  private static Map<String, Long> limits(JsonFields fields, Set<String> names) {
    Map<String, Long> given = names.stream().filter(fields::has)
        .collect(Collectors.toMap(name -> name,
            name -> fields.nonNegative(name, AMOUNTS.contains(name) ? MAX_AMOUNT : MAX_COUNT)));
    fields.end();
    return given;
  }

  private static @Nullable List<Cidr> allowList(JsonFields body) {
    if (!body.has("allowList")) {
      return null;
    }
    List<String> networks = body.texts("allowList");
    if (networks.size() > MAX_NETWORKS) {
      throw ApiError.badRequest("invalid_field", "allowList has more than " + MAX_NETWORKS + " entries",
          "use larger networks");
    }
    return networks.stream().map(TenantsApi::network).distinct().toList();
  }

  private static Cidr network(String text) {
    try {
      return Cidr.parse(text);
    } catch (IllegalArgumentException e) {
      throw ApiError.badRequest("invalid_field",
          "allowList cannot contain '" + Call.printable(text) + "': " + e.getMessage(),
          "examples: 192.0.2.0/24, 192.0.2.7, 2001:db8::/32");
    }
  }

  private static void answer(Call call, int status, TenantRecord tenant) {
    answer(call, status, tenant, null);
  }

  private static void answer(Call call, int status, TenantRecord tenant,
      Passwords.@Nullable Generated generated) {
    ObjectNode json = view(call, tenant);
    call.answerVersion(tenant.settingsVersion());
    if (status == 201 && call.term().serverless().isAbsent()) {
      json.put("warning", ServerlessControl.ABSENT);
    }
    if (generated != null) {
      json.put("generatedPassword", generated.password()).put("generatedToken",
          new LoginToken(tenant.name(), Bytes.of(generated.password())).encode());
    }
    call.answer(status, json);
  }

  private static ObjectNode view(Call call, TenantRecord tenant) {
    ClusterState state = call.term().state();
    ObjectNode json = call.caller().isTenant() ? Call.object() : Call.object().put("id", tenant.id());
    json.put("name", tenant.name()).put("state", tenant.deleting() ? "deleting" : "active")
        .put("password", !tenant.tenant().passwordHash().isEmpty())
        .put("tables", TenantTables.live(state, tenant.id()).size())
        .put("createdAt",
            Views.time(
                tenant.id() == Tenant.DEFAULT_ID ? state.cluster().createdAtMs() : tenant.createdAtMs()))
        .put("etag", Call.etag(tenant.settingsVersion()));
    ComputePolicy compute = tenant.id() == Tenant.DEFAULT_ID
        ? ComputePolicy.of(state.cluster().defaultCompute())
        : tenant.compute();
    json.put("compute", compute.setting().word()).put("promotion", Views.word(compute.promotion()));
    if (tenant.id() != Tenant.DEFAULT_ID) {
      json.put("databases", tenant.tenant().sharedDatabases() ? "shared" : "separate");
      Endpoint.of(call.term()).ifPresent(endpoint -> {
        json.put("url", endpoint.tenantUrl(tenant.name()));
        endpoint.httpUrl(tenant.name()).ifPresent(url -> json.put("httpUrl", url));
      });
      TenantBounds bounds = tenant.bounds();
      json.putObject("selfService").put("spendLimitCents", bounds.spendLimitCents())
          .put("units", bounds.size().halfUnits() / 2.0).put("readers", bounds.size().readers())
          .put("writers", bounds.size().writers());
    }
    tenant.limits().byName().forEach(json.putObject("limits")::put);
    tenant.tenant().allowList().stream().map(Cidr::toString).forEach(json.putArray("allowList")::add);
    return json;
  }
}
