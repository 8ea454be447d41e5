package io.pika.manager.rest.monitoring;

import io.pika.core.model.Tenant;
import io.pika.manager.monitoring.webhook.AlertWebhooks;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.cluster.Webhook;
import io.pika.manager.state.request.DeploymentRequest;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The webhooks for alerts. The manager connects to their addresses, so no route is open to tenants. */
public record WebhooksApi(AlertWebhooks webhooks, SecureRandom random) {
  private static final String ALL = "/api/v1/webhooks";
  private static final String ONE = ALL + "/{webhook}";
  private static final int MAX_URL_CHARS = 1024;
  private static final int MAX_PORT = 65_535;
  private static final int SECRET_BYTES = 32;

  public List<Route> routes() {
    return List.of(Route.get(ALL, Role.VIEWER, this::list), Route.put(ONE, Role.ADMIN, this::put),
        Route.delete(ONE, Role.ADMIN, this::remove), Route.post(ONE + "/test", Role.ADMIN, this::test));
  }

  private void list(Call call) {
    call.allowQuery();
    ObjectNode json = Call.object();
    ArrayNode all = json.putArray("webhooks");
    call.term().state().cluster().webhooks().forEach(each -> all.add(view(call, each)));
    call.answer(200, json);
  }

  private void put(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    String url = checkUrl(body.text("url").strip());
    Webhook.Format format = format(body.optionalText("format"));
    int tenant = tenant(call, body.optionalText("tenant"));
    body.end();
    byte[] key = new byte[SECRET_BYTES];
    random.nextBytes(key);
    String secret = Webhook.SECRET_PREFIX + Base64.getEncoder().encodeToString(key);
    StateChanges.decide(call,
        new DeploymentRequest.PutWebhook(new Webhook(call.path("webhook"), url, format, tenant, secret)));
    Webhook stored = find(call);
    ObjectNode json = view(call, stored);
    call.answer(200, stored.secret().equals(secret) ? json.put("secret", secret) : json);
  }

  /** The error does not repeat the URL, which may be a credential. */
  private static String checkUrl(String url) {
    ApiError invalid = ApiError.badRequest("invalid_field",
        "url must be an http or https URL of at most " + MAX_URL_CHARS + " characters, without a user name",
        "");
    try {
      URI uri = new URI(url);
      if (url.length() <= MAX_URL_CHARS && url.matches("https?://[!-~]+") && uri.getHost() != null
          && uri.getUserInfo() == null && uri.getPort() <= MAX_PORT) {
        return url;
      }
    } catch (URISyntaxException malformed) {
      throw invalid;
    }
    throw invalid;
  }

  private static Webhook.Format format(@Nullable String word) {
    return word == null
        ? Webhook.Format.ALERTMANAGER
        : Stream.of(Webhook.Format.values()).filter(each -> Views.word(each).equals(word)).findFirst()
            .orElseThrow(
                () -> ApiError.badRequest("invalid_field", "format must be alertmanager or slack", ""));
  }

  private static int tenant(Call call, @Nullable String name) {
    int id = name == null || name.isEmpty() ? Webhook.ALL : Lookup.tenant(call, name).id();
    if (id == Tenant.DEFAULT_ID) {
      throw ApiError.badRequest("invalid_field", "the default tenant's alerts are the cluster's",
          "leave tenant out");
    }
    return id;
  }

  private void remove(Call call) throws InterruptedException {
    call.allowQuery();
    call.refuseBody();
    StateChanges.decide(call, new DeploymentRequest.RemoveWebhook(call.path("webhook")));
    list(call);
  }

  private void test(Call call) throws InterruptedException {
    call.allowQuery();
    call.refuseFields();
    Webhook webhook = find(call);
    String failure = webhooks.test(webhook, call.term().state());
    if (!failure.isEmpty()) {
      throw new ApiError(409, "webhook_failed", failure, "check the URL, and that the manager can reach it");
    }
    call.answer(200, view(call, webhook));
  }

  private static Webhook find(Call call) {
    return call.term().state().cluster().webhook(call.path("webhook"))
        .orElseThrow(() -> new ApiError(404, "webhook_not_found", "there is no such webhook",
            "see ./pika webhook list"));
  }

  private ObjectNode view(Call call, Webhook webhook) {
    ObjectNode json = Call.object().put("name", webhook.name()).put("origin", webhook.origin()).put("format",
        Views.word(webhook.format()));
    AlertWebhooks.Status status = webhooks.status(webhook);
    if (status.deliveredAtMs() != 0) {
      json.put("deliveredAt", Views.time(status.deliveredAtMs()));
    }
    if (!status.error().isEmpty()) {
      json.put("error", status.error());
    }
    if (webhook.tenant() != Webhook.ALL) {
      TenantRecord tenant = call.term().state().tenant(webhook.tenant());
      json.put("tenant", tenant == null ? "(deleted)" : tenant.name());
    }
    return json;
  }
}
