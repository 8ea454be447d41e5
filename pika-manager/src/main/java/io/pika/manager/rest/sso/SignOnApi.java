package io.pika.manager.rest.sso;

import io.pika.manager.rest.access.SessionApi;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.http.Tokens;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.state.request.AccessRequest;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.Request;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Signs browsers in through the identity provider. A failure sends them to the login page with a fixed word, and its cause to the log. */
public final class SignOnApi {
  static final String CALLBACK = "/api/v1/session/oidc/callback";

  private static final Logger LOG = LoggerFactory.getLogger(SignOnApi.class);
  private static final int MAX_PROVIDER_CALLS = 16;
  private static final int MAX_LOGGED_CHARS = 1000;

  private final @Nullable IdentityProvider provider;
  private final SessionApi sessions;
  private final SecureRandom random;
  private final Semaphore providerCalls = new Semaphore(MAX_PROVIDER_CALLS);

  private enum Failure {
    EXPIRED, DENIED, PROVIDER, UNMAPPED, ACCOUNT
  }

  private interface Step {
    void run(Call call, IdentityProvider configured) throws IOException, InterruptedException;
  }

  /** The provider is null if none is configured. */
  public SignOnApi(@Nullable IdentityProvider provider, SessionApi sessions, SecureRandom random) {
    this.provider = provider;
    this.sessions = sessions;
    this.random = random;
  }

  public List<Route> routes() {
    return List.of(
        Route.openGet("/api/v1/session/providers",
            this::listProviders),
        Route.openGet("/api/v1/session/oidc", call -> guarded(call, this::begin)),
        Route.openGet(CALLBACK, call -> guarded(call, this::finish)));
  }

  private void listProviders(Call call) {
    call.checkOwnPages();
    call.answer(200, Call.object().put("oidc", provider != null));
  }

  private void guarded(Call call, Step step) throws InterruptedException {
    call.checkOwnPagesUnlessNavigation();
    if (provider == null) {
      throw new ApiError(404, "sso_disabled", "single sign-on is not configured", "set oidc-issuer");
    }
    if (!providerCalls.tryAcquire()) {
      throw new ApiError(503, "busy", "too many sign-ons are in progress", "try again in a few seconds");
    }
    try {
      step.run(call, provider);
    } catch (IOException failure) {
      LOG.warn("single sign-on failed: {}", printable(String.valueOf(failure.getMessage())));
      fail(call, Failure.PROVIDER);
    } finally {
      providerCalls.release();
    }
  }

  private void begin(Call call, IdentityProvider configured) throws IOException {
    String secret = Tokens.random(random);
    call.redirect(configured.authorizationUrl(secret).toString());
    call.rememberSignOn(secret);
  }

  private void finish(Call call, IdentityProvider configured) throws IOException, InterruptedException {
    String secret = call.signOnSecret();
    if (secret == null || !IdentityProvider.stateOf(secret).equals(call.query("state"))) {
      fail(call, Failure.EXPIRED);
      return;
    }
    call.rememberSignOn(null);
    // Before the log is written, because anybody can begin a sign-on.
    sessions.countAttempt(call);
    String code = call.query("code");
    if (code == null || code.isBlank()) {
      String error = Objects.toString(call.query("error"), "");
      LOG.warn("single sign-on failed: the provider sent no code: {}",
          printable(error + " " + Objects.toString(call.query("error_description"), "")));
      fail(call, error.isEmpty() || error.equals("access_denied") ? Failure.DENIED : Failure.PROVIDER);
      return;
    }
    logIn(call, configured.redeem(code, secret));
  }

  private void logIn(Call call, IdentityProvider.Person person) throws InterruptedException {
    ExternalAccounts accounts = new ExternalAccounts(person);
    RoleMap.Grant grant = person.grants().stream()
        .filter(each -> call.term().state().tenant(each.tenant()) != null)
        .findFirst().orElse(null);
    if (grant == null) {
      LOG.warn("no rule of oidc-role-map matches {}: {}", accounts.newName(), printable(person.claimed()));
      sessions.recordRefusal(call, accounts.newName(), "no rule of oidc-role-map matches");
      fail(call, Failure.UNMAPPED);
      return;
    }
    String account = accounts.choose(call.term().state().access().accountsOf(grant.tenant()), grant.tenant());
    try {
      // An account in an earlier tenant, or under an earlier name, would keep its role and its sessions.
      for (String other : accounts.among(call.term().state().access().accounts())) {
        if (!other.equals(account)) {
          StateChanges.decide(call, new AccessRequest.RemoveAccount(other, Expected.ANY),
              new Request.Author(account, call.caller().address()));
        }
      }
      sessions.beginExternal(call, account, grant.role());
      call.redirect("/");
    } catch (ApiError refused) {
      LOG.warn("single sign-on of {} failed: {}", account, refused.getMessage());
      fail(call, Failure.ACCOUNT);
    }
  }

  private static String printable(String text) {
    return text.substring(0, Math.min(text.length(), MAX_LOGGED_CHARS)).replaceAll("\\p{C}", "?").strip();
  }

  private static void fail(Call call, Failure failure) {
    call.redirect("/?sso=" + failure.name().toLowerCase(Locale.ROOT));
  }
}
