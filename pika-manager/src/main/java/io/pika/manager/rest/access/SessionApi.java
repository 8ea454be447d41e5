package io.pika.manager.rest.access;

import io.pika.core.model.TenantNames;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Caller;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.LoginCookie;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.http.Tokens;
import io.pika.manager.rest.input.Passwords;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.AccountRecord;
import io.pika.manager.state.access.LoginRecord;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.request.AccessRequest;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.Request;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Logging in and out, for browsers. An account that does not exist, a wrong password and a wrong token are answered in the same words
 * and, for accounts, after the same work. An attempt is counted before it is looked at, so that many at once are no way around it.
 */
public final class SessionApi {
  private static final String SESSION = "/api/v1/session";
  /** Under a hundred wrong passwords of one account an hour (OWASP ASVS), wherever they come from. */
  private static final int ATTEMPTS_OF_ACCOUNT = 10;
  private static final Duration EACH_OF_ACCOUNT = Duration.ofSeconds(45);
  private static final int ATTEMPTS_OF_ADDRESS = 30;
  private static final Duration EACH_OF_ADDRESS = Duration.ofSeconds(10);

  private final Passwords passwords;
  private final SecureRandom random;
  private final LongSupplier nowMs;
  private final Attempts accounts;
  private final Attempts addresses;
  private final RefusedLogins refusals;
  /** Of nobody: compared with where there is no account. */
  private final String noHash;

  /** @param passwords of its own, so that who guesses does not keep operators waiting */
  public SessionApi(Passwords passwords, SecureRandom random, LongSupplier nowMs) {
    this.passwords = passwords;
    this.random = random;
    this.nowMs = nowMs;
    this.accounts = new Attempts(ATTEMPTS_OF_ACCOUNT, EACH_OF_ACCOUNT, random.nextLong());
    this.addresses = new Attempts(ATTEMPTS_OF_ADDRESS, EACH_OF_ADDRESS, random.nextLong());
    this.refusals = new RefusedLogins(nowMs);
    this.noHash = passwords.hashOfNobody();
  }

  public List<Route> routes() {
    return List.of(Route.open(SESSION, this::begin), Route.get(SESSION, Role.VIEWER, this::show).forTenants(),
        Route.delete(SESSION, Role.VIEWER, SessionApi::end).forTenants(),
        Route.put(SESSION + "/password", Role.VIEWER, this::changePassword).forTenants());
  }

  private void begin(Call call) throws InterruptedException {
    call.allowQuery();
    call.checkOwnPages();
    JsonFields body = call.body();
    String token = body.optionalText("token");
    String account = body.optionalText("account");
    String password = body.optionalText("password");
    body.end();
    if (token == null ? account == null || password == null : account != null || password != null) {
      throw ApiError.badRequest("missing_field", "give account and password, or a token", "");
    }
    String secret = Tokens.random(random);
    String id = Tokens.hash(secret);
    AccessRequest.BeginLogin login = token == null
        ? new AccessRequest.BeginLogin(id, text(account), verified(call, text(account), text(password)), 0)
        : new AccessRequest.BeginLogin(id, "", "", verified(call, token));
    TokenRecord known = call.term().state().token(login.token());
    StateChanges.decide(call, login,
        new Request.Author(known == null ? login.account() : "token " + known.name(),
            call.caller().address()));
    endEarlier(call);
    call.rememberLogin(secret);
    LoginRecord begun = call.term().state().access().login(id);
    if (begun == null) {
      throw refused();
    }
    call.answer(200, view(call.term().state().access().account(begun.account()),
        call.term().state().token(begun.token()), begun).setAll(forConsole(call, secret)));
  }

  /** Counts a single sign-on against its address, until {@link #beginExternal} succeeds. */
  public void countAttempt(Call call) {
    count(call, addresses, network(call.caller().address()));
  }

  public void recordRefusal(Call call, String account, String why) {
    refusals.add(call, subject(account), why);
  }

  /** For somebody whom the identity provider vouches for. The account gets the role, and is created without a usable password. */
  public void beginExternal(Call call, String account, Role role) throws InterruptedException {
    Request.Author author = new Request.Author(account, call.caller().address());
    AccountRecord known = call.term().state().access().account(account);
    String hash = known == null ? passwords.hashOfNobody() : known.passwordHash();
    if (known == null || known.role() != role) {
      StateChanges.decide(call, new AccessRequest.PutAccount(account, role, known == null ? hash : null,
          Expected.version(known == null ? 0 : known.changedAtMs())), author);
    }
    String secret = Tokens.random(random);
    StateChanges.decide(call, new AccessRequest.BeginLogin(Tokens.hash(secret), account, hash, 0), author);
    endEarlier(call);
    call.rememberLogin(secret);
    addresses.forgive(network(call.caller().address()));
  }

  /** Whoever logs in again in a browser was somebody there before, and is not any more. */
  private static void endEarlier(Call call) throws InterruptedException {
    String secret = call.loginSecret();
    if (secret != null) {
      StateChanges.decide(call, new AccessRequest.EndLogin(Tokens.hash(secret)));
    }
  }

  /** What the console needs before it shows its first page. */
  private static ObjectNode forConsole(Call call, String secret) {
    return Call.object().put("csrf", LoginCookie.csrfOf(secret))
        .put("currency", call.term().metering().options().prices().currency())
        .put("standalone", !call.term().serverless().sharing().hasDedicatedNodes());
  }

  private static String text(@Nullable String value) {
    return value == null ? "" : value;
  }

  /** The hash that the password fits. */
  private String verified(Call call, String account, String password) throws InterruptedException {
    count(call, accounts, account);
    count(call, addresses, network(call.caller().address()));
    AccountRecord known = call.term().state().access().account(account);
    String hash = known == null ? noHash : known.passwordHash();
    if (password.length() > Passwords.MAX_CHARS || !passwords.matches(password, hash) || known == null) {
      refusals.add(call, subject(account), known == null ? "no such account" : "wrong password");
      throw refused();
    }
    accounts.forgive(account);
    addresses.forgive(network(call.caller().address()));
    return hash;
  }

  private int verified(Call call, String token) {
    String network = network(call.caller().address());
    count(call, addresses, network);
    TokenRecord known = call.term().state().tokenOfHash(Tokens.hash(token));
    if (known == null || known.isExpired(nowMs.getAsLong())) {
      refusals.add(call, "token", known == null ? "no such token" : "expired");
      throw refused();
    }
    addresses.forgive(network);
    return known.id();
  }

  private void count(Call call, Attempts attempts, String who) {
    long seconds = attempts.begin(who, nowMs.getAsLong());
    if (seconds > 0) {
      call.answerHeader("Retry-After", Long.toString(seconds));
      refusals.add(call, attempts == accounts ? subject(who) : "address " + who, "too many attempts");
      throw new ApiError(429, "too_many_attempts", "too many failed login attempts",
          "try again in " + seconds + " s; tokens still work");
    }
  }

  private static String subject(String account) {
    return "account " + Call.printable(account);
  }

  private static ApiError refused() {
    return new ApiError(401, "login_refused", "wrong account name, password or token", "");
  }

  /** Of an IPv6 address what one customer of a provider has as a whole. */
  static String network(String address) {
    if (address.indexOf(':') < 0) {
      return address;
    }
    try {
      byte[] bytes = InetAddress.getByName(address).getAddress();
      return bytes.length == 16 ? HexFormat.of().formatHex(bytes, 0, 8) : address;
    } catch (UnknownHostException odd) {
      return address;
    }
  }

  /** Who asks, by whatever means. */
  private void show(Call call) {
    call.allowQuery();
    Caller caller = call.caller();
    ObjectNode json = view(caller.token() == 0 ? call.term().state().access().account(caller.name()) : null,
        call.term().state().token(caller.token()), caller.login());
    String secret = caller.login() == null ? null : call.loginSecret();
    if (secret != null) {
      json.setAll(forConsole(call, secret));
    }
    call.answer(200, json);
  }

  private static ObjectNode view(@Nullable AccountRecord account, @Nullable TokenRecord token,
      @Nullable LoginRecord login) {
    ObjectNode json = Call.object();
    if (account != null) {
      Views.withTenant(json, account.name()).put("account", TenantNames.localOf(account.name())).put("role",
          Views.word(account.role()));
    } else if (token != null) {
      Views.withTenant(json, token.name()).put("token", TenantNames.localOf(token.name())).put("role",
          Views.word(token.role()));
    }
    long expiresAtMs = login != null ? login.expiresAtMs() : token != null ? token.expiresAtMs() : 0;
    if (expiresAtMs != 0) {
      json.put("expiresAt", Views.time(expiresAtMs));
    }
    return json;
  }

  private static void end(Call call) throws InterruptedException {
    call.allowQuery();
    call.refuseFields();
    LoginRecord login = call.caller().login();
    if (login == null) {
      throw new ApiError(409, "no_session", "this request uses a token, so it has no session",
          "DELETE /api/v1/tokens/{token} revokes a token");
    }
    StateChanges.decide(call, new AccessRequest.EndLogin(login.id()));
    call.forgetLogin();
    call.answer(200, Call.object().put("ended", true));
  }

  /** All other logins of the account end. */
  private void changePassword(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    String password = body.text("password");
    String newPassword = body.text("newPassword");
    body.end();
    LoginRecord login = call.caller().login();
    if (login == null || call.caller().token() != 0) {
      throw new ApiError(409, "no_account", "log in with an account to change its password", "");
    }
    String name = call.caller().name();
    AccountsApi.refuseWeak(name, newPassword);
    String before = verified(call, name, password);
    StateChanges.decide(call,
        new AccessRequest.SetAccountPassword(name, before, passwords.hash(newPassword), login.id()));
    call.answer(200, Call.object().put("account", call.caller().visibleName(name)));
  }
}
