package io.pika.manager.monitoring.webhook;

import io.pika.manager.state.cluster.Webhook;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** One message, signed as the Standard Webhooks specification says. Every attempt has the same id and body. */
record Delivery(Webhook webhook, String id, String body) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String HMAC = "HmacSHA256";

  Delivery(Webhook webhook, String body) {
    this(webhook, "msg_" + UUID.randomUUID(), body);
  }

  /** Returns why the attempt has failed, or an empty text. It follows no redirect, and does not read the reply's body. */
  String attempt(long nowMs) throws InterruptedException {
    String timestamp = Long.toString(nowMs / 1000);
    HttpRequest request = HttpRequest.newBuilder(URI.create(webhook.url())).timeout(TIMEOUT)
        .header("Content-Type", "application/json").header("webhook-id", id)
        .header("webhook-timestamp", timestamp)
        .header("webhook-signature", "v1," + sign(id + "." + timestamp + "." + body))
        .POST(HttpRequest.BodyPublishers.ofString(body)).build();
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT)
        .build();
    try {
      HttpResponse<InputStream> reply = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
      reply.body().close();
      return reply.statusCode() / 100 == 2 ? "" : webhook.origin() + " answered HTTP " + reply.statusCode();
    } catch (IOException e) {
      return "cannot reach " + webhook.origin() + ": "
          + Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName());
    } finally {
      client.shutdownNow();
    }
  }

  private String sign(String content) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(
          Base64.getDecoder().decode(webhook.secret().substring(Webhook.SECRET_PREFIX.length())), HMAC));
      return Base64.getEncoder().encodeToString(mac.doFinal(content.getBytes(StandardCharsets.UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
