package io.pika.testkit.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** An OpenID Connect provider on loopback, which hands out the ID token and UserInfo that a test has set. */
public final class MockProvider implements AutoCloseable {
  public final ECKey key = newKey();
  public volatile String idToken = "";
  public volatile String tokenRequest = "";
  public volatile String userInfo = "{\"sub\": \"1\"}";
  private final HttpServer server = HttpServer
      .create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  public MockProvider() throws IOException, JOSEException {
    serve("/.well-known/openid-configuration",
        () -> """
            {"issuer": "@", "authorization_endpoint": "@/authorize", "token_endpoint": "@/token", "jwks_uri": "@/keys",
             "userinfo_endpoint": "@/userinfo", "subject_types_supported": ["public"]}"""
            .replace("@", issuer()));
    serve("/authorize", () -> "{}");
    serve("/userinfo", () -> userInfo);
    serve("/keys", () -> new JWKSet(key).toString());
    serve("/token",
        () -> "{\"access_token\": \"a\", \"token_type\": \"Bearer\", \"id_token\": \"" + idToken + "\"}");
    server.start();
  }

  public static ECKey newKey() throws JOSEException {
    return new ECKeyGenerator(Curve.P_256).keyID("1").generate();
  }

  public static String sign(JWTClaimsSet claims, ECKey key) throws JOSEException {
    SignedJWT token = new SignedJWT(new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("1").build(), claims);
    token.sign(new ECDSASigner(key));
    return token.serialize();
  }

  public String issuer() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void serve(String path, Supplier<String> json) {
    server.createContext(path, exchange -> {
      try (exchange) {
        String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        tokenRequest = path.equals("/token") ? request : tokenRequest;
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(json.get().getBytes(StandardCharsets.UTF_8));
      }
    });
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
