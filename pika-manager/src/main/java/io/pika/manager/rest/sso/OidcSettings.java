package io.pika.manager.rest.sso;

import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import io.pika.core.text.SecretText;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/** The manager's settings for single sign-on. */
public final class OidcSettings {
  public static final Setting<String> ISSUER = Setting.string("oidc-issuer", "",
      "Issuer URL of an OpenID Connect provider. Enables single sign-on for the console.")
      .check(url -> url.matches(
          "((https://[A-Za-z0-9.-]+|http://(127\\.0\\.0\\.1|localhost))(:\\d{1,5})?(/[A-Za-z0-9._~/-]*)?)?"),
          "an https URL, or an http URL on this machine")
      .since("0.3");
  public static final Setting<String> CLIENT_ID = Setting.string("oidc-client-id", "",
      "Client id that the provider has given to the console.").since("0.3");
  public static final Setting<Path> CLIENT_SECRET_FILE = Setting.path("oidc-client-secret-file", "",
      "File with that client's secret. Empty: a public client.").since("0.3");
  public static final Setting<String> CONSOLE_URL = Setting.string("oidc-console-url", "",
      "URL at which browsers open the console; defaults to advertise-url. The provider redirects to /api/v1/session/oidc/callback there.")
      .check(url -> url.matches("(https?://[A-Za-z0-9._:\\[\\]-]+/?)?"), "empty or like https://host:port")
      .since("0.3");
  public static final Setting<String> SCOPES = Setting.string("oidc-scopes", "openid profile email",
      "Scopes to request, separated by spaces. Some providers need groups here.").since("0.3");
  public static final Setting<String> ROLES_CLAIM = Setting.string("oidc-roles-claim", "groups",
      "Claim of the ID token, or else of UserInfo, that oidc-role-map is matched against. A dot selects a member, as in realm_access.roles.")
      .since("0.3");
  public static final Setting<String> ROLE_MAP = Setting.string("oidc-role-map", "",
      "Rules VALUE=ROLE or VALUE=TENANT/ROLE, separated by commas. The first that matches applies; without a match, the sign-on is refused.")
      .since("0.3");

  private OidcSettings() {}

  /** Empty without an issuer. Throws IllegalArgumentException, with a message for the operator, if the settings are incomplete. */
  public static Optional<IdentityProvider> provider(Settings settings, String advertisedUrl)
      throws IOException {
    if (settings.get(ISSUER).isEmpty()) {
      return Optional.empty();
    }
    if (settings.get(CLIENT_ID).isBlank()) {
      throw new IllegalArgumentException("oidc-issuer needs oidc-client-id");
    }
    Path secret = settings.get(CLIENT_SECRET_FILE);
    String console = settings.get(CONSOLE_URL).isEmpty() ? advertisedUrl : settings.get(CONSOLE_URL);
    return Optional.of(new IdentityProvider(new IdentityProvider.Options(settings.get(ISSUER),
        settings.get(CLIENT_ID).strip(), secret.toString().isEmpty() ? "" : SecretText.read(secret),
        URI.create(console.replaceFirst("/$", "") + SignOnApi.CALLBACK), settings.get(SCOPES),
        settings.get(ROLES_CLAIM), RoleMap.parse(settings.get(ROLE_MAP)))));
  }
}
