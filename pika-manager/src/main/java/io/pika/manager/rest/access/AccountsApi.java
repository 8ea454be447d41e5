package io.pika.manager.rest.access;

import io.pika.core.model.TenantNames;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Caller;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Pages;
import io.pika.manager.rest.input.Passwords;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.AccessState;
import io.pika.manager.state.access.AccountRecord;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.request.AccessRequest;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.node.ObjectNode;

/** Accounts of people who log in, kept by administrators. */
public final class AccountsApi {
  private static final String ACCOUNTS = "/api/v1/accounts";
  private static final String ACCOUNT = ACCOUNTS + "/{account}";
  private static final int LEAST_PASSWORD_CHARS = 12;
  private static final int LEAST_DIFFERENT_CHARS = 5;

  private final Passwords passwords;

  public AccountsApi(Passwords passwords) {
    this.passwords = passwords;
  }

  public List<Route> routes() {
    return List.of(Route.get(ACCOUNTS, Role.ADMIN, AccountsApi::list).forTenants(),
        Route.get(ACCOUNT, Role.ADMIN, AccountsApi::show).forTenants(),
        Route.put(ACCOUNT, Role.ADMIN, this::put).forTenants(),
        Route.delete(ACCOUNT, Role.ADMIN, AccountsApi::delete).forTenants(),
        Route.delete(ACCOUNT + "/sessions", Role.ADMIN, AccountsApi::logOut).forTenants());
  }

  private static void list(Call call) {
    AccessState access = call.term().state().access();
    Caller caller = call.caller();
    Pages.byName(call, "accounts",
        caller.isTenant() ? access.accountsOf(caller.tenantName()) : access.accounts(),
        account -> caller.visibleName(account.name()), account -> view(call, account));
  }

  private static void show(Call call) {
    call.allowQuery();
    answer(call, find(call));
  }

  private static void answer(Call call, AccountRecord account) {
    call.answerVersion(account.changedAtMs());
    call.answer(200, view(call, account));
  }

  private static ObjectNode view(Call call, AccountRecord account) {
    return Views.withTenant(Call.object(), account.name())
        .put("name", call.caller().visibleName(account.name())).put("role", Views.word(account.role()))
        .put("createdAt", Views.time(account.createdAtMs()))
        .put("changedAt", Views.time(account.changedAtMs()))
        .put("etag", Call.etag(account.changedAtMs()));
  }

  private static AccountRecord find(Call call) {
    String name = call.caller().qualify(call.path("account"));
    AccountRecord account = call.term().state().access().account(name);
    if (account == null) {
      throw new ApiError(404, "account_not_found", "there is no account " + Call.printable(name), "");
    }
    return account;
  }

  /** What is not given stays as it is. */
  private void put(Call call) throws InterruptedException {
    call.allowQuery();
    String name = call.caller().qualify(call.path("account"));
    JsonFields body = call.body();
    Role role = TokensApi.role(body.text("role"));
    String password = body.optionalText("password");
    body.end();
    if (password != null) {
      refuseWeak(name, password);
    }
    String hash = password == null ? null : passwords.hash(password);
    StateChanges.decide(call, new AccessRequest.PutAccount(name, role, hash, call.expected()));
    answer(call, find(call));
  }

  private static void delete(Call call) throws InterruptedException {
    call.allowQuery();
    call.refuseBody();
    AccountRecord account = find(call);
    StateChanges.decide(call, new AccessRequest.RemoveAccount(account.name(), call.expected()));
    call.answer(200, Call.object().put("deleted", call.caller().visibleName(account.name())));
  }

  private static void logOut(Call call) throws InterruptedException {
    call.allowQuery();
    call.refuseBody();
    AccountRecord account = find(call);
    StateChanges.decide(call, new AccessRequest.EndLogins(account.name()));
    call.answer(200, Call.object().put("loggedOut", call.caller().visibleName(account.name())));
  }

  /** Length is what counts; the rest keeps out what is tried first. */
  static void refuseWeak(String qualifiedName, String password) {
    String account = TenantNames.localOf(qualifiedName);
    boolean hasName = account.length() >= 4
        && password.toLowerCase(Locale.ROOT).contains(account.toLowerCase(Locale.ROOT));
    if (password.length() < LEAST_PASSWORD_CHARS
        || password.chars().distinct().count() < LEAST_DIFFERENT_CHARS
        || hasName) {
      throw ApiError.badRequest("weak_password", "the password is too easy to guess",
          "use at least " + LEAST_PASSWORD_CHARS + " characters, " + LEAST_DIFFERENT_CHARS
              + " of them different, and do not include the account name; spaces are allowed");
    }
  }
}
