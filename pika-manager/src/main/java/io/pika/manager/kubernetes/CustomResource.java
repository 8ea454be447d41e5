package io.pika.manager.kubernetes;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.pika.manager.rest.InProcessApi;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A Tenant or Table resource. Writes fail if someone else has changed it since it was read. */
final class CustomResource {
  private static final String FINALIZER = "pika.io/delete-data";

  /** A password, and a version that changes with it. */
  record Password(String value, String version) {
    @Override
    public String toString() {
      return version;
    }
  }

  private final KubernetesClient client;
  private final ResourceKind kind;
  private final ObjectNode spec;
  private final ObjectNode status;
  private GenericKubernetesResource stored;

  CustomResource(KubernetesClient client, ResourceKind kind, GenericKubernetesResource stored) {
    this.client = client;
    this.kind = kind;
    this.stored = stored;
    this.spec = section(stored, "spec");
    this.status = section(stored, "status");
  }

  static Optional<CustomResource> read(KubernetesClient client, ResourceKind kind, String name) {
    return Optional.ofNullable(client.genericKubernetesResources(kind.definition()).withName(name).get())
        .map(stored -> new CustomResource(client, kind, stored));
  }

  private static ObjectNode section(GenericKubernetesResource resource, String name) {
    return JsonMapper.shared().valueToTree(resource.getAdditionalProperties().getOrDefault(name, Map.of()));
  }

  String name() {
    return stored.getMetadata().getName();
  }

  String target() {
    return kind.target(name(), spec);
  }

  long generation() {
    return stored.getMetadata().getGeneration();
  }

  JsonNode spec() {
    return spec;
  }

  /** Change it in place, then call {@link #saveStatus}. */
  ObjectNode status() {
    return status;
  }

  boolean isBound() { return status.has("id"); }

  /** Ids start over in a cluster that lost its metadata, so the creation time is compared too. */
  boolean isBoundTo(JsonNode view) {
    return isBound() && status.path("id").asLong() == view.path("id").asLong()
        && status.path("createdAt").equals(view.path("createdAt"));
  }

  boolean isDeleted() { return stored.isMarkedForDeletion(); }

  boolean deletesData() {
    return spec.path("deletionPolicy").asString("").equals("Delete");
  }

  Optional<Password> password() throws InProcessApi.Refused {
    if (!spec.has("passwordSecretRef")) {
      return Optional.empty();
    }
    String name = spec.at("/passwordSecretRef/name").asString();
    String key = spec.at("/passwordSecretRef/key").asString();
    Secret secret = client.secrets().withName(name).get();
    String encoded = secret == null ? null : secret.getData().get(key);
    if (secret == null || encoded == null) {
      throw new InProcessApi.Refused(404, "secret_not_found",
          "there is no Secret " + name + " with the key " + key);
    }
    return Optional.of(new Password(new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8),
        name + "/" + key + "@" + secret.getMetadata().getResourceVersion()));
  }

  void addFinalizer() {
    if (stored.addFinalizer(FINALIZER)) {
      stored = remote().update();
    }
  }

  void removeFinalizer() {
    if (stored.removeFinalizer(FINALIZER)) {
      stored = remote().update();
    }
  }

  /** Sets the Ready condition, which is true for the code {@code ready} only. The reason is the code in CamelCase. */
  void report(String code, String message) {
    String ready = code.equals("ready") ? "True" : "False";
    JsonNode last = status.at("/conditions/0");
    String since = last.path("status").asString("").equals(ready)
        ? last.path("lastTransitionTime").asString()
        : Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    String reason = Pattern.compile("(?:^|_)(.)").matcher(code)
        .replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
    status.put("observedGeneration", generation()).putArray("conditions").addObject().put("type", "Ready")
        .put("status", ready).put("reason", reason).put("message", message).put("lastTransitionTime", since)
        .put("observedGeneration", generation());
    saveStatus();
  }

  void saveStatus() {
    // Parsed from text, so that numbers have the same types as in the stored status.
    Object changed = JsonMapper.shared().readValue(status.toString(), Object.class);
    if (!changed.equals(stored.getAdditionalProperties().get("status"))) {
      stored.setAdditionalProperty("status", changed);
      stored = remote().updateStatus();
    }
  }

  private Resource<GenericKubernetesResource> remote() {
    return client.genericKubernetesResources(kind.definition()).resource(stored);
  }
}
