package io.pika.tests.cluster;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import io.pika.testkit.oidc.Keycloak;
import io.pika.testkit.process.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Single sign-on in a browser through a real provider, which gives groups only in UserInfo. */
final class KeycloakIT {
  private static final String USER_ID = "7c9e6679-7425-40de-944b-e07fc1f90ae7";
  private static final String PROFILE = """
      "email": "dev@example.com", "firstName": "Test", "lastName": "User", "enabled": true""";
  private static final String REALM = """
      {"realm": "main", "enabled": true, "editUsernameAllowed": true, "groups": [{"name": "ops"}],
       "users": [{"id": "@id", "username": "before", @profile, "groups": ["/ops"],
         "credentials": [{"type": "password", "value": "user-secret"}]}],
       "clients": [{"clientId": "console", "secret": "client-secret", "redirectUris": ["@console/api/v1/session/oidc/callback"],
         "protocolMappers": [{"name": "groups", "protocol": "openid-connect", "protocolMapper": "oidc-group-membership-mapper",
           "config": {"claim.name": "groups", "full.path": "true", "id.token.claim": "false", "access.token.claim": "false",
             "userinfo.token.claim": "true"}}]}]}""";

  @Test
  void aPersonLogsInAndHasTheSameAccountAfterARename(@TempDir Path directory) throws Exception {
    assumeTrue(Keycloak.program().isPresent(), "Keycloak is not installed");
    try (Chromium chromium = Chromium.start();
        Keycloak keycloak = new Keycloak(directory.resolve("keycloak.log"));
        TestCluster cluster = TestCluster.of(1).prepare()) {
      String console = "http://localhost:" + cluster.manager().setting("port");
      keycloak.administer("POST", "",
          REALM.replace("@id", USER_ID).replace("@profile", PROFILE).replace("@console", console));
      Map.of("oidc-issuer", keycloak.issuer("main"), "oidc-client-id", "console", "oidc-client-secret-file",
          Files.writeString(directory.resolve("secret"), "client-secret\n").toString(), "oidc-console-url",
          console,
          "oidc-role-map", "/ops=admin").forEach(cluster.manager()::set);
      cluster.startAll();

      assertThat(logIn(chromium, console, "before").locator(".person")).containsText("sso-before-");
      keycloak.administer("PUT", "/main/users/" + USER_ID, "{\"username\": \"after\", " + PROFILE + "}");
      assertThat(logIn(chromium, console, "after").locator(".person")).containsText("sso-before-");

      assertThat(cluster.api().get("/accounts").good().findValuesAsString("role")).containsExactly("admin");
      chromium.assertNoComplaints();
    }
  }

  private static Page logIn(Chromium chromium, String console, String user) {
    Page page = chromium.visitor(new Browser.NewContextOptions().setBaseURL(console));
    page.navigate("/");
    page.getByText("Use single sign-on").click();
    page.locator("#kc-form-login #username").fill(user);
    page.locator("#kc-form-login #password").fill("user-secret");
    page.locator("#kc-login").click();
    return page;
  }
}
