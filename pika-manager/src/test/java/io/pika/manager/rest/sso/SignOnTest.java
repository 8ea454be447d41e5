package io.pika.manager.rest.sso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import io.pika.manager.rest.RestTestServer;
import io.pika.manager.rest.RestTestServer.Answer;
import io.pika.manager.state.access.AccountRecord;
import io.pika.manager.state.access.Role;
import io.pika.testkit.oidc.MockProvider;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

class SignOnTest {
  private final MockProvider provider = new MockProvider();
  private final RestTestServer server = new RestTestServer(new IdentityProvider(
      new IdentityProvider.Options(provider.issuer(), "console", "secret",
          URI.create("https://pika" + SignOnApi.CALLBACK),
          "email", "realm.groups",
          RoleMap.parse("CN=Ops = admin,\r\n pika-{tenant}={tenant}/operator, audit=acme/viewer"))));

  private final Logger logger = (Logger) LoggerFactory.getLogger(SignOnApi.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  private interface TokenMaker {
    String make(JWTClaimsSet.Builder claims) throws Exception;
  }

  SignOnTest() throws Exception {
    server.node(1);
    assertThat(
        server.call(server.token(Role.ADMIN), "POST", "/api/v1/tenants", "{\"name\":\"acme\"}").status())
        .isEqualTo(201);
  }

  @BeforeEach
  void captureLog() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stop() {
    logger.detachAppender(log);
    server.close();
    provider.close();
  }

  private Answer get(String path, String cookie) throws Exception {
    return server.send(cookie.isEmpty() ? Map.of() : Map.of("Cookie", cookie), "GET", path, "");
  }

  private static String location(Answer answer) {
    return answer.response().headers().firstValue("Location").orElseThrow();
  }

  private static String cookie(Answer answer) {
    return answer.response().headers().allValues("Set-Cookie").getLast().split(";", 2)[0];
  }

  /** Returns the response to the callback. */
  private Answer signOn(TokenMaker token, String... groups) throws Exception {
    Answer begun = get("/api/v1/session/oidc", "");
    AuthenticationRequest request = AuthenticationRequest.parse(URI.create(location(begun)));
    provider.idToken = token
        .make(new JWTClaimsSet.Builder().issuer(provider.issuer()).audience("console").subject("1")
            .claim("iat", Instant.now().getEpochSecond()).claim("exp", Instant.now().getEpochSecond() + 600)
            .claim("nonce", request.getNonce().getValue()).claim("email", "dev@example.com")
            .claim("realm", Map.of("groups", List.of(groups))));
    Answer finished = get(SignOnApi.CALLBACK + "?code=c&state=" + request.getState(), cookie(begun));
    String verifier = URLUtils.parseParameters(provider.tokenRequest).getOrDefault("code_verifier", List.of())
        .getFirst();
    assertThat(CodeChallenge.compute(CodeChallengeMethod.S256, new CodeVerifier(verifier)))
        .isEqualTo(request.getCodeChallenge());
    return finished;
  }

  private String signed(JWTClaimsSet.Builder claims) throws Exception {
    return MockProvider.sign(claims.build(), provider.key);
  }

  private JsonNode session(TokenMaker token, String... groups) throws Exception {
    Answer finished = signOn(token, groups);
    assertThat(location(finished)).isEqualTo("/");
    return get("/api/v1/session", cookie(finished)).json();
  }

  @Test
  void claimsChooseTheTenantAndTheRoleAtEachSignOn() throws Exception {
    JsonNode first = session(this::signed, "audit", "pika-missing", "pika-acme");
    assertThat(first.toString()).contains("\"tenant\":\"acme\"", "\"role\":\"operator\"",
        "sso-dev_example.com-");
    JsonNode second = session(this::signed, "audit");
    assertThat(second.path("role").asString()).isEqualTo("viewer");
    assertThat(second.path("account")).isEqualTo(first.path("account"));
    assertThat(session(claims -> signed(claims.subject("2")), "audit").path("account"))
        .isNotEqualTo(first.path("account"));
    assertThat(session(this::signed, "CN=Ops").toString()).contains("\"role\":\"admin\"")
        .doesNotContain("acme");
  }

  @Test
  void userInfoCountsIfTheIdTokenLacksTheClaimAndHasItsSubject() throws Exception {
    provider.userInfo = "{\"sub\": \"1\", \"preferred_username\": \"dev\", \"realm\": {\"groups\": [\"CN=Ops\"]}}";
    assertThat(session(this::signed).toString()).contains("\"role\":\"admin\"", "sso-dev-");
    assertThat(session(this::signed, "audit").path("role").asString()).isEqualTo("viewer");
    assertThat(location(signOn(claims -> signed(claims.subject("2"))))).isEqualTo("/?sso=provider");
    assertThat(lastLogged()).contains("another subject");
  }

  @Test
  void aPersonKeepsOneAccountThroughARenameAndAChangeOfTenant() throws Exception {
    String admin = cookie(signOn(this::signed, "CN=Ops"));
    String account = get("/api/v1/session", admin).json().path("account").asString();
    // Release 0.3.0 made a second account after a rename.
    assertThat(
        server.call(server.token(Role.ADMIN), "PUT", "/api/v1/accounts/" + account.replace("dev_", "later_"),
            "{\"role\":\"admin\",\"password\":\"correct horse battery\"}").status())
        .isEqualTo(200);

    assertThat(
        session(claims -> signed(claims.claim("email", "renamed@example.com")), "CN=Ops").path("account")
            .asString())
        .isEqualTo(account);
    assertThat(server.term().state().access().accounts()).extracting(AccountRecord::name)
        .containsExactly(account);

    session(this::signed, "audit");
    assertThat(server.term().state().access().accounts()).extracting(AccountRecord::role)
        .containsExactly(Role.VIEWER);
    assertThat(get("/api/v1/session", admin).status()).isEqualTo(401);
  }

  @Test
  void theLogSaysWhyASignOnFailed() throws Exception {
    assertThat(refusedByProvider("invalid_scope&error_description=no%0Agroups")).isEqualTo("/?sso=provider");
    assertThat(lastLogged()).endsWith("invalid_scope no?groups");
    assertThat(refusedByProvider("access_denied")).isEqualTo("/?sso=denied");
    assertThat(lastLogged()).endsWith("access_denied");
    signOn(this::signed, "/ops");
    assertThat(lastLogged()).endsWith("realm.groups is [/ops]");
    signOn(this::signed);
    assertThat(lastLogged()).endsWith("neither the ID token nor UserInfo has a value for realm.groups");
    signOn(claims -> signed(claims.claim("_claim_names", Map.of("realm.groups", "src1"))));
    assertThat(lastLogged()).contains("too many values");
  }

  private String refusedByProvider(String error) throws Exception {
    Answer begun = get("/api/v1/session/oidc", "");
    return location(get(SignOnApi.CALLBACK + "?error=" + error + "&state="
        + AuthenticationRequest.parse(URI.create(location(begun))).getState(), cookie(begun)));
  }

  private String lastLogged() {
    // The appender appends under this lock, on the server's threads.
    synchronized (log) {
      return log.list.getLast().getFormattedMessage();
    }
  }

  @Test
  void withoutARuleOrAValidTokenNobodyGetsIn() throws Exception {
    assertThat(location(signOn(this::signed, "guests", "pika-default", "pika-"))).isEqualTo("/?sso=unmapped");
    for (TokenMaker invalid : List.<TokenMaker>of(claims -> signed(claims.audience("another")),
        claims -> signed(claims.issuer("https://another")),
        claims -> signed(claims.claim("nonce", "another")),
        claims -> signed(claims.claim("exp", 1000)),
        claims -> MockProvider.sign(claims.build(), MockProvider.newKey()),
        claims -> new PlainJWT(claims.build()).serialize())) {
      assertThat(location(signOn(invalid, "CN=Ops"))).isEqualTo("/?sso=provider");
    }
    assertThat(server.term().state().access().logins()).isEmpty();
    assertThat(server.term().state().access().accounts()).isEmpty();
  }

  @Test
  void aCallbackCountsOnlyInTheBrowserThatBeganIt() throws Exception {
    String callback = SignOnApi.CALLBACK + "?code=c&state="
        + AuthenticationRequest.parse(URI.create(location(get("/api/v1/session/oidc", "")))).getState();
    assertThat(location(get(callback, ""))).isEqualTo("/?sso=expired");
    assertThat(location(get(callback, cookie(get("/api/v1/session/oidc", ""))))).isEqualTo("/?sso=expired");
    assertThat(provider.tokenRequest).isEmpty();
  }

  @Test
  void aFaultyRoleMapIsRefused() {
    for (String rules : List.of("", "ops", "ops=root", "{tenant}=admin", "ops={tenant}/admin")) {
      assertThatThrownBy(() -> RoleMap.parse(rules)).as(rules).hasMessageContaining("oidc-role-map");
    }
  }
}
