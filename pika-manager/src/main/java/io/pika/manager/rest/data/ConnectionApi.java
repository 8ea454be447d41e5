package io.pika.manager.rest.data;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.LoginToken;
import io.pika.core.model.StoredUser;
import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.input.Passwords;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.table.UsersApi;
import io.pika.manager.rest.view.Endpoint;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.request.TenantRequest;
import io.pika.manager.state.table.Names;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** How applications reach a table, and the tokens that they log in with. A token is an ACL user with a generated password. */
public final class ConnectionApi {
  /** A user who can make other users would outlast its own revocation. */
  private static final String READ_WRITE = "~* &* +@all -acl +acl|whoami";
  /** It may be given to a browser, so it cannot list keys or read deleted values. */
  private static final String READ_ONLY = "%R~* &* +@read -keys -scan -randomkey -scanx -pkscanrange -pkrscanrange -slotsscan"
      + " -pkasof -pkchanges +eval_ro +evalsha_ro +fcall_ro +subscribe +psubscribe +multi +exec +discard +ping +echo +client|setinfo";

  private final Passwords passwords;

  public ConnectionApi(Passwords passwords) {
    this.passwords = passwords;
  }

  public List<Route> routes() {
    return List.of(
        Route.get("/api/v1/tables/{table}/connection", Role.VIEWER, ConnectionApi::show).forTenants(),
        Route.post("/api/v1/tables/{table}/access-tokens", Role.OPERATOR, this::createToken).forTenants());
  }

  private static void show(Call call) {
    call.allowQuery();
    String name = tableName(call);
    TenantRecord owner = ownerOfNewDatabase(call, name);
    if (owner == null && !namesTenant(call)) {
      TableRecord table = Lookup.table(call, name);
      Endpoint endpoint = endpoint(call);
      call.answer(200, view(endpoint, TenantNames.tenantOf(table.name())).put("url", endpoint.url(table))
          .put("tokenScope", tokenScope(table)));
      return;
    }
    String qualified = call.caller().qualify(name);
    String tenant = TenantNames.tenantOf(qualified);
    Endpoint endpoint = endpoint(call);
    call.answer(200,
        view(endpoint, tenant).put("tokenScope", "databases").put("url", endpoint.tenantUrl(tenant)
            + (namesTenant(call) ? "" : "/" + Lookup.databaseNumber(qualified).getAsInt())));
  }

  private static boolean namesTenant(Call call) {
    TenantRecord tenant = call.term().state().tenant(call.path("table"));
    return tenant != null && tenant.id() != Tenant.DEFAULT_ID && call.caller().maySee(tenant.id());
  }

  /** A tenant's name stands for its database 0. */
  private static String tableName(Call call) {
    return namesTenant(call) ? call.path("table") + "/db0" : call.path("table");
  }

  /** Null unless the name is that of a numbered database which its first use has yet to create. */
  private static @Nullable TenantRecord ownerOfNewDatabase(Call call, String given) {
    if (given.matches("\\d+")) {
      return null;
    }
    String name = call.caller().qualify(given);
    OptionalInt number = Lookup.databaseNumber(name);
    TenantRecord tenant = number.isPresent() ? call.term().state().tenant(TenantNames.tenantOf(name)) : null;
    return tenant != null && tenant.id() != Tenant.DEFAULT_ID && call.caller().maySee(tenant.id())
        && call.term().state().table(tenant.name() + "/db" + number.getAsInt()) == null ? tenant : null;
  }

  public static Endpoint endpoint(Call call) {
    return Endpoint.of(call.term()).orElseThrow(
        () -> new ApiError(503, "no_gateway", "the cluster has no gateway or data node", "see pika status"));
  }

  /** The addresses with a login, which only this response may contain. */
  public static ObjectNode credentials(Endpoint endpoint, String tenant, String login, String password) {
    return view(endpoint, tenant).put("user", login).put("password", password)
        .put("token", new LoginToken(login, Bytes.of(password)).encode())
        .put("url", endpoint.url(tenant, login, password));
  }

  private static ObjectNode view(Endpoint endpoint, String tenant) {
    ObjectNode json = Call.object().put("host", endpoint.host(tenant))
        .put("port", endpoint.announced().getPort())
        .put("tls", endpoint.announced().getTls());
    endpoint.httpUrl(tenant).ifPresent(url -> json.put("httpUrl", url));
    return json;
  }

  private static String tokenScope(TableRecord table) {
    return table.details().tenancy().sharesServer() ? "databases" : "table";
  }

  /** A tenant's databases are created on first use, and an application's first use needs the token. */
  private static TableRecord createDatabaseIfNew(Call call) throws InterruptedException {
    String name = tableName(call);
    TenantRecord tenant = ownerOfNewDatabase(call, name);
    if (tenant != null) {
      StateChanges.decide(call, new TenantRequest.CreateDatabase(tenant.id(),
          Lookup.databaseNumber(call.caller().qualify(name)).getAsInt(),
          call.term().serverless().backends()));
    }
    return Lookup.table(call, name);
  }

  private void createToken(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    String name = body.text("name");
    boolean readOnly = body.flag("readOnly", false);
    body.end();
    if (!Names.isName(name) || name.equals(StoredUser.DEFAULT)) {
      throw ApiError.badRequest("invalid_name", "invalid token name", Names.RULE + "; default is reserved");
    }
    Endpoint endpoint = endpoint(call);
    TableRecord table = createDatabaseIfNew(call);
    String password = passwords.generate().password();
    UsersApi.create(call, table, name, new StoredUser(true, false, List.of(passwords.hashOfUser(password)),
        Stream.of((readOnly ? READ_ONLY : READ_WRITE).split(" ", -1)).map(Bytes::of).toList()));
    String tenant = TenantNames.tenantOf(table.name());
    String login = table.tenant() == Tenant.DEFAULT_ID
        ? LoginToken.userOf(null, name, table.name())
        : LoginToken.userOf(tenant, name, Integer.toString(table.database()));
    call.answer(201,
        credentials(endpoint, tenant, login, password).put("name", name).put("readOnly", readOnly)
            .put("tokenScope", tokenScope(table)));
  }
}
