package io.pika.tests.cluster;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import io.pika.testkit.oidc.MockProvider;
import io.pika.testkit.process.TestCluster;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Single sign-on in a browser, for which the console on localhost and the provider on 127.0.0.1 are different sites. */
final class SignOnIT {
  @Test
  void aMappedGroupGetsInAndAnotherIsToldWhyNot() throws Exception {
    try (Chromium chromium = Chromium.start();
        MockProvider provider = new MockProvider();
        TestCluster cluster = TestCluster.of(1).prepare()) {
      String console = "http://localhost:" + cluster.manager().setting("port");
      Map.of("oidc-issuer", provider.issuer(), "oidc-client-id", "console", "oidc-console-url", console,
          "oidc-role-map", "ops=operator")
          .forEach(cluster.manager()::set);
      cluster.startAll();
      Page page = chromium.visitor(new Browser.NewContextOptions().setBaseURL(console));
      page.navigate("/");

      signOn(page, provider, "guests");
      assertThat(page.getByText("You have no role in this cluster")).isVisible();
      signOn(page, provider, "ops");
      assertThat(page.locator(".person")).containsText("sso-ann-");
      page.reload();
      assertThat(page.locator(".person")).containsText("sso-ann-");
      chromium.assertNoComplaints();
    }
  }

  private static void signOn(Page page, MockProvider provider, String group) throws Exception {
    page.getByText("Use single sign-on").click();
    page.waitForURL(url -> url.startsWith(provider.issuer()));
    AuthenticationRequest request = AuthenticationRequest.parse(URI.create(page.url()));
    long now = Instant.now().getEpochSecond();
    provider.idToken = MockProvider
        .sign(new JWTClaimsSet.Builder().issuer(provider.issuer()).audience("console").subject("1")
            .claim("iat", now).claim("exp", now + 600).claim("nonce", request.getNonce().getValue())
            .claim("preferred_username", "ann").claim("groups", List.of(group)).build(), provider.key);
    page.evaluate("url => { location.href = url; }",
        request.getRedirectionURI() + "?code=c&state=" + request.getState());
  }
}
