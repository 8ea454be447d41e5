package io.pika.manager.rest.sso;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.GeneralException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.AccessToken;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.UserInfoResponse;
import com.nimbusds.openid.connect.sdk.claims.UserInfo;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.pika.manager.rest.http.Tokens;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The authorization code flow with PKCE. The state, the nonce and the verifier all derive from a secret in the browser's cookie, so the
 * manager stores nothing for an attempt. Methods block, and throw IOException if the provider fails or its answer is invalid. Thread-safe.
 */
public final class IdentityProvider {
  private static final int TIMEOUT_MS = 5000;
  private static final int MAX_KEYS_BYTES = 512 << 10;

  private final Options options;
  private final ClientID client;
  /** Read at the first sign-on, so that a manager starts while the provider is down. */
  private volatile @Nullable Discovered discovered;

  /** The secret is empty for a public client. */
  public record Options(String issuer, String clientId, String clientSecret, URI callback, String scopes,
      String rolesClaim, RoleMap roles) {
    @Override
    public String toString() {
      return "client " + clientId + " of " + issuer;
    }
  }

  /**
   * The id never changes and is never reused, unlike the name.
   *
   * @param claimed for the operator's log: what the provider has sent as the roles claim, or why it has not
   */
  record Person(String id, String name, List<RoleMap.Grant> grants, String claimed) {}

  private record Discovered(OIDCProviderMetadata metadata, IDTokenValidator validator) {}

  public IdentityProvider(Options options) {
    this.options = options;
    this.client = new ClientID(options.clientId);
  }

  static String stateOf(String secret) {
    return Tokens.hash("state " + secret);
  }

  private static Nonce nonceOf(String secret) {
    return new Nonce(Tokens.hash("nonce " + secret));
  }

  private static CodeVerifier verifierOf(String secret) {
    return new CodeVerifier(Tokens.hash("verifier " + secret));
  }

  /** Where the browser signs in. */
  URI authorizationUrl(String secret) throws IOException {
    Scope scope = Scope.parse("openid " + options.scopes);
    return new AuthenticationRequest.Builder(ResponseType.CODE, scope, client, options.callback)
        .endpointURI(discover().metadata.getAuthorizationEndpointURI()).state(new State(stateOf(secret)))
        .nonce(nonceOf(secret)).codeChallenge(verifierOf(secret), CodeChallengeMethod.S256).build().toURI();
  }

  Person redeem(String code, String secret) throws IOException {
    Discovered provider = discover();
    AuthorizationCodeGrant grant = new AuthorizationCodeGrant(new AuthorizationCode(code), options.callback,
        verifierOf(secret));
    URI endpoint = provider.metadata.getTokenEndpointURI();
    HTTPRequest request = (options.clientSecret.isEmpty()
        ? new TokenRequest.Builder(endpoint, client, grant)
        : new TokenRequest.Builder(endpoint, authentication(provider.metadata), grant)).build()
        .toHTTPRequest();
    try {
      TokenResponse response = OIDCTokenResponseParser.parse(send(request));
      if (!(response instanceof OIDCTokenResponse tokens) || tokens.getOIDCTokens().getIDToken() == null) {
        throw new IOException("the provider gave no ID token"
            + (response.indicatesSuccess()
                ? ""
                : ": " + describe(response.toErrorResponse().getErrorObject())));
      }
      Map<String, Object> claims = provider.validator
          .validate(tokens.getOIDCTokens().getIDToken(), nonceOf(secret)).toJSONObject();
      URI userInfo = provider.metadata.getUserInfoEndpointURI();
      return person(claims, userInfo == null || !values(claims, options.rolesClaim).isEmpty()
          ? claims
          : userInfo(userInfo, tokens.getOIDCTokens().getAccessToken(), String.valueOf(claims.get("sub"))));
    } catch (GeneralException | BadJOSEException | JOSEException invalid) {
      throw new IOException(invalid.getMessage(), invalid);
    }
  }

  private static Map<String, Object> userInfo(URI endpoint, AccessToken token, String subject)
      throws IOException, GeneralException {
    UserInfoResponse response = UserInfoResponse
        .parse(send(new UserInfoRequest(endpoint, token).toHTTPRequest()));
    if (!response.indicatesSuccess()) {
      throw new IOException("the provider's UserInfo endpoint failed: "
          + describe(response.toErrorResponse().getErrorObject()));
    }
    UserInfo claims = response.toSuccessResponse().getUserInfo();
    if (claims == null) {
      throw new IOException("the provider's UserInfo is a JWT; configure this client for plain JSON");
    }
    // OpenID Connect Core, section 5.3.2.
    if (!claims.getSubject().getValue().equals(subject)) {
      throw new IOException("the provider's UserInfo has another subject than its ID token");
    }
    return claims.toJSONObject();
  }

  private static HTTPResponse send(HTTPRequest request) throws IOException {
    request.setConnectTimeout(TIMEOUT_MS);
    request.setReadTimeout(TIMEOUT_MS);
    request.setFollowRedirects(false);
    return request.send();
  }

  private static String describe(@Nullable ErrorObject error) {
    return error == null
        ? "no details"
        : Stream.of("HTTP " + error.getHTTPStatusCode(), error.getCode(), error.getDescription())
            .filter(Objects::nonNull).collect(Collectors.joining(", "));
  }

  private ClientAuthentication authentication(OIDCProviderMetadata metadata) {
    List<ClientAuthenticationMethod> methods = metadata.getTokenEndpointAuthMethods();
    return methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC)
        ? new ClientSecretBasic(client, new Secret(options.clientSecret))
        : new ClientSecretPost(client, new Secret(options.clientSecret));
  }

  /** The roles come from {@code claims}, which are those of the ID token or of UserInfo. */
  private Person person(Map<String, Object> idToken, Map<String, Object> claims) {
    String name = Stream.of("preferred_username", "email", "sub")
        .flatMap(claim -> Stream.concat(values(idToken, claim).stream(), values(claims, claim).stream()))
        .findFirst().orElseThrow();
    // Anybody can claim an address that the provider has not verified.
    boolean isUnverified = options.rolesClaim.equals("email")
        && !String.valueOf(claims.get("email_verified")).equals("true");
    List<String> values = values(claims, options.rolesClaim);
    String claimed = options.rolesClaim + " is " + values;
    if (values.isEmpty()) {
      // Entra ID replaces a long list of groups with a reference to its own API.
      claimed = values(idToken, "_claim_names." + options.rolesClaim).isEmpty()
          ? "neither the ID token nor UserInfo has a value for " + options.rolesClaim
          : "the provider left out " + options.rolesClaim + " because it has too many values";
    } else if (isUnverified) {
      claimed = "the provider has not verified " + values;
    }
    return new Person(options.issuer + " " + idToken.get("sub"), name,
        options.roles.grants(isUnverified ? List.of() : values).toList(), claimed);
  }

  /** A name with dots is first taken whole, because some providers name claims by URLs. */
  private static List<String> values(Map<?, ?> claims, String path) {
    Object value = claims.get(path);
    int dot = path.indexOf('.');
    if (value == null && dot > 0 && claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
      return values(nested, path.substring(dot + 1));
    }
    if (value instanceof List<?> list) {
      return list.stream().map(Objects::toString).toList();
    }
    return value == null ? List.of() : List.of(value.toString());
  }

  private Discovered discover() throws IOException {
    Discovered known = discovered;
    if (known != null) {
      return known;
    }
    try {
      Issuer issuer = new Issuer(options.issuer);
      OIDCProviderMetadata metadata = OIDCProviderMetadata.resolve(issuer, TIMEOUT_MS, TIMEOUT_MS);
      JWKSource<SecurityContext> keys = JWKSourceBuilder.create(metadata.getJWKSetURI().toURL(),
          new DefaultResourceRetriever(TIMEOUT_MS, TIMEOUT_MS, MAX_KEYS_BYTES)).refreshAheadCache(false)
          .build();
      known = new Discovered(metadata, new IDTokenValidator(issuer, client,
          new JWSVerificationKeySelector<>(JWSAlgorithm.Family.SIGNATURE, keys), null));
    } catch (GeneralException invalid) {
      throw new IOException(invalid.getMessage(), invalid);
    }
    discovered = known;
    return known;
  }
}
