package io.pika.manager.rest.access;

import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.http.Tokens;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.input.Pages;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.request.Request;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Tokens: made, listed and revoked by administrators. A token is shown once, when it is made. */
public final class TokensApi {
  private static final int MAX_DAYS = 3650;

  private final SecureRandom random;
  private final LongSupplier nowMs;

  public TokensApi(SecureRandom random, LongSupplier nowMs) {
    this.random = random;
    this.nowMs = nowMs;
  }

  public List<Route> routes() {
    return List.of(Route.get("/api/v1/tokens", Role.ADMIN, this::list).forTenants(),
        Route.post("/api/v1/tokens", Role.ADMIN, this::create).forTenants(),
        Route.delete("/api/v1/tokens/{token}", Role.ADMIN, TokensApi::revoke).forTenants());
  }

  private void list(Call call) {
    Pages.byId(call, "tokens", visible(call), token -> id(call, token), token -> view(call, token));
  }

  private static List<TokenRecord> visible(Call call) {
    return call.caller().isTenant()
        ? call.term().state().tokensOf(Lookup.callerTenant(call).name()).stream()
            .sorted(Comparator.comparingInt(token -> id(call, token))).toList()
        : call.term().state().tokens();
  }

  /** Ids count the tokens of the whole cluster, so a tenant sees the first 28 bits of the token's hash instead. */
  private static int id(Call call, TokenRecord token) {
    return call.caller().isTenant() ? HexFormat.fromHexDigits(token.sha256(), 0, 7) : token.id();
  }

  private ObjectNode view(Call call, TokenRecord token) {
    return Views.token(token, nowMs.getAsLong()).put("id", id(call, token)).put("name",
        call.caller().visibleName(token.name()));
  }

  private void create(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    String tenant = body.optionalText("tenant");
    String name = call.caller().qualify((tenant == null ? "" : tenant + "/") + body.text("name"));
    Role role = role(body.text("role"));
    long expiresAtMs = instant(body.optionalText("expiresAt"));
    int days = body.integer("days", 0);
    body.end();
    if (days < 0 || days > MAX_DAYS || days > 0 && expiresAtMs > 0) {
      throw ApiError.badRequest("invalid_field", "days must be a number from 1 to " + MAX_DAYS,
          "give either days or expiresAt, or neither for a token that never expires");
    }
    if (days > 0) {
      expiresAtMs = nowMs.getAsLong() + TimeUnit.DAYS.toMillis(days);
    }
    String token = Tokens.random(random);
    long id = StateChanges.decide(call,
        new Request.CreateToken(name, role, Tokens.hash(token), expiresAtMs));
    TokenRecord made = call.term().state().token((int) id);
    if (made == null) {
      throw new ApiError(404, "token_not_found", "the token was revoked right after its creation", "");
    }
    call.answer(201, view(call, made).put("token", token));
  }

  /** The token in use may revoke itself. */
  private static void revoke(Call call) throws InterruptedException {
    call.allowQuery();
    call.refuseBody();
    String id = call.path("token");
    TokenRecord token = id.matches("\\d{1,9}")
        ? visible(call).stream().filter(each -> id(call, each) == Integer.parseInt(id)).findFirst()
            .orElse(null)
        : null;
    if (token == null) {
      throw new ApiError(404, "token_not_found", "there is no token " + Call.printable(id), "");
    }
    StateChanges.decide(call, new Request.RevokeToken(token.id()));
    call.answer(200, Call.object().put("revoked", id(call, token)));
  }

  static Role role(String word) {
    for (Role role : Role.values()) {
      if (Views.word(role).equals(word)) {
        return role;
      }
    }
    throw ApiError.badRequest("invalid_field", "role must be admin, operator or viewer", "");
  }

  private static long instant(@Nullable String text) {
    if (text == null) {
      return 0;
    }
    try {
      return Instant.parse(text).toEpochMilli();
    } catch (DateTimeParseException | ArithmeticException odd) {
      throw ApiError.badRequest("invalid_field", "expiresAt must be a time such as 2027-01-31T12:00:00Z", "");
    }
  }
}
