package io.pika.manager.kubernetes;

import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.pika.core.model.TenantNames;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Maps the spec of each custom resource to REST calls. A field has the same name in both. */
enum ResourceKind {
  TENANT("Tenant"), TABLE("Table");

  /** A PUT below the object's route. {@code current} holds the present values of the body's fields. */
  record Update(String path, JsonNode body, JsonNode current) {
    boolean isNeeded() { return !body.isEmpty() && !contains(current, body); }

    Stream<String> currentValues() {
      return body.propertyNames().stream().map(field -> current.path(field).toString());
    }

    private static boolean contains(JsonNode actual, JsonNode wanted) {
      if (wanted.isObject()) {
        return wanted.propertyStream()
            .allMatch(field -> contains(actual.path(field.getKey()), field.getValue()));
      }
      return (wanted.isNumber() && actual.isNumber())
          ? wanted.decimalValue().compareTo(actual.decimalValue()) == 0
          : wanted.equals(actual);
    }
  }

  private final String kind;

  ResourceKind(String kind) {
    this.kind = kind;
  }

  ResourceDefinitionContext definition() {
    return new ResourceDefinitionContext.Builder().withGroup("pika.io").withVersion("v1alpha1").withKind(kind)
        .withPlural(word() + "s").withNamespaced(true).build();
  }

  String word() {
    return kind.toLowerCase(Locale.ROOT);
  }

  String collectionRoute() {
    return "/" + word() + "s";
  }

  String route() {
    return collectionRoute() + "/{" + word() + "}";
  }

  /** The object's name in the Pika cluster. */
  String target(String resourceName, JsonNode spec) {
    return switch (this) {
      case TENANT -> resourceName;
      case TABLE -> TenantNames.qualify(spec.path("tenant").asString("default"),
          spec.path("name").asString(resourceName));
    };
  }

  /** The path parameter for changes. A table's id cannot hit another table that has taken its name meanwhile. */
  String subject(JsonNode view) {
    return view.path(this == TABLE ? "id" : "name").asString();
  }

  ObjectNode creation(JsonNode spec) {
    return switch (this) {
      case TENANT -> pick(spec, "limits", "allowList", "compute");
      case TABLE -> pick(spec, "serverless", "slots", "log", "replicas", "acks", "crossSlot", "suspendAfter",
          "retention");
    };
  }

  List<Update> updates(JsonNode spec, JsonNode view) {
    JsonNode serverless = view.path("serverless");
    return switch (this) {
      case TENANT -> List.of(new Update("", pick(spec, "limits", "allowList", "compute"), view));
      case TABLE -> List.of(new Update("/limits", spec.path("limits"), view.path("limits")),
          new Update("/cross-slot", pick(spec, "crossSlot"), view),
          new Update("/suspend-after", pick(spec, "suspendAfter"), serverless),
          new Update("/retention", pick(spec, "retention"), serverless),
          new Update("/read-consistency", pick(spec, "readConsistency"), serverless),
          new Update("/compute", pick(spec, "compute"),
              JsonNodeFactory.instance.objectNode().put("compute",
                  serverless.path("computeClass").asString(""))),
          new Update("/scaling", spec.path("scaling"), view.path("scaling")),
          new Update("/replication", pick(spec, "replicas", "acks"), view));
    };
  }

  /** The status fields that mirror the object. Counts that change with every write are left out, to spare the API server. */
  ObjectNode status(JsonNode view) {
    ObjectNode status = pick(view, "id", "createdAt", "state", "database", "tables");
    if (view.has("serverless") && view.path("state").asString().equals("ready")) {
      status.set("state", view.at("/serverless/state"));
    }
    return status;
  }

  private static ObjectNode pick(JsonNode source, String... fields) {
    ObjectNode picked = JsonMapper.shared().createObjectNode();
    Stream.of(fields).filter(source::has).forEach(field -> picked.set(field, source.get(field)));
    return picked;
  }
}
