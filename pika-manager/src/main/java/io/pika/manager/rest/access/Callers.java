package io.pika.manager.rest.access;

import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.pika.core.model.TenantNames;
import io.pika.manager.control.Term;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Caller;
import io.pika.manager.rest.http.Entrance;
import io.pika.manager.rest.http.LoginCookie;
import io.pika.manager.rest.http.OwnPages;
import io.pika.manager.rest.http.Tokens;
import io.pika.manager.state.access.AccountRecord;
import io.pika.manager.state.access.LoginRecord;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.request.AccessRequest;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whose request this is: by a token in its header, else by the cookie of a login. Look-ups are by the hash of what was
 * sent, so how long they take says nothing about what exists. A browser sends the cookie unasked, so with it a request has to
 * come from the console's own pages.
 */
public final class Callers {
  private static final String SCHEME = "Bearer ";
  private static final int MAX_CHARS = 256;

  private Callers() {}

  public static Caller of(Context context, Term term, long nowMs) {
    String header = context.header("Authorization");
    if (header != null) {
      return ofToken(tokenIn(header), term, null, Entrance.address(context), nowMs);
    }
    String secret = LoginCookie.read(context, term);
    if (secret == null) {
      throw missing();
    }
    return ofLogin(context, term, secret, nowMs);
  }

  private static ApiError missing() {
    return new ApiError(401, "token_missing", "authentication is required",
        "send the header Authorization: Bearer TOKEN; the admin token is in the file admin.token in the "
            + "manager's directory");
  }

  private static String tokenIn(String header) {
    if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length()) || header.length() > MAX_CHARS) {
      throw missing();
    }
    return header.substring(SCHEME.length()).strip();
  }

  /** At a manager that does not lead, and so has no logins: any token that is good lets its holder in. */
  public static void checkToken(Context context, Standby standby, long nowMs) {
    String header = context.header("Authorization");
    if (header == null) {
      throw missing();
    }
    TokenRecord known = standby.token(Tokens.hash(tokenIn(header)));
    if (known == null) {
      throw unknown();
    }
    requireUnexpired(known, nowMs);
    if (TenantNames.isQualified(known.name())) {
      throw ApiError.operatorsOnly();
    }
  }

  private static ApiError unknown() {
    return new ApiError(401, "token_unknown", "the token is unknown or was revoked", "");
  }

  static Caller ofToken(String token, Term term, @Nullable LoginRecord login, String address, long nowMs) {
    TokenRecord known = term.state().tokenOfHash(Tokens.hash(token));
    if (known == null) {
      throw unknown();
    }
    return ofToken(known, term, login, address, nowMs);
  }

  private static void requireUnexpired(TokenRecord token, long nowMs) {
    if (token.isExpired(nowMs)) {
      throw new ApiError(401, "token_expired", "the token has expired", "ask an administrator for a new one");
    }
  }

  private static Caller ofToken(TokenRecord token, Term term, @Nullable LoginRecord login, String address,
      long nowMs) {
    requireUnexpired(token, nowMs);
    return new Caller(token.name(), token.role(), token.id(), login, address, tenantOf(term, token.name()));
  }

  /** The prefix of a token's or account's name confines it to that tenant. */
  private static int tenantOf(Term term, String qualifiedName) {
    TenantRecord tenant = term.state().tenant(TenantNames.tenantOf(qualifiedName));
    if (tenant == null || tenant.deleting()) {
      throw new ApiError(401, "tenant_deleted", "the tenant was deleted", "");
    }
    return tenant.id();
  }

  private static Caller ofLogin(Context context, Term term, String secret, long nowMs) {
    LoginRecord login = term.state().access().login(Tokens.hash(secret));
    if (login == null || login.isOver(nowMs)) {
      throw over();
    }
    OwnPages.check(context);
    boolean reads = context.method() == HandlerType.GET || context.method() == HandlerType.HEAD;
    if (!reads && !LoginCookie.isCsrfOf(secret, context.header(LoginCookie.CSRF_HEADER))) {
      throw new ApiError(403, "csrf", "the header " + LoginCookie.CSRF_HEADER + " is missing or wrong",
          "GET /api/v1/session returns its value; programs should send a token instead");
    }
    if (login.isDue(nowMs)) {
      term.submit(new AccessRequest.KeepLogin(login.id()));
    }
    return whoIs(login, term, Entrance.address(context), nowMs);
  }

  private static Caller whoIs(LoginRecord login, Term term, String address, long nowMs) {
    if (login.token() != 0) {
      TokenRecord token = term.state().token(login.token());
      if (token == null) {
        throw over();
      }
      return ofToken(token, term, login, address, nowMs);
    }
    AccountRecord account = term.state().access().account(login.account());
    if (account == null) {
      throw over();
    }
    return new Caller(account.name(), account.role(), 0, login, address, tenantOf(term, account.name()));
  }

  private static ApiError over() {
    return new ApiError(401, "session_over", "your session has ended", "log in again");
  }
}
