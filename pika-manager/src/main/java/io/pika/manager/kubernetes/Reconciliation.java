package io.pika.manager.kubernetes;

import io.pika.manager.rest.InProcessApi;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One pass that brings a tenant or table in line with its resource. A resource changes and deletes only the object that it created or was
 * told to adopt, and never replaces a lost one with an empty one.
 */
final class Reconciliation {
  private final InProcessApi api;
  private final ResourceKind kind;
  private final CustomResource resource;
  private final Function<CustomResource, String> register;
  private final ObjectNode status;

  /** {@code register} returns the name of the resource that owns the target, which is this one unless another came first. */
  Reconciliation(InProcessApi api, ResourceKind kind, CustomResource resource,
      Function<CustomResource, String> register) {
    this.api = api;
    this.kind = kind;
    this.resource = resource;
    this.register = register;
    this.status = resource.status();
  }

  /** Returns false if work remains; the Ready condition then says why. */
  boolean run() throws InterruptedException {
    try {
      if (resource.isDeleted()) {
        delete();
      } else {
        apply();
      }
      return true;
    } catch (InProcessApi.Refused refused) {
      resource.report(refused.code(), String.valueOf(refused.getMessage()));
      return false;
    }
  }

  private void delete() throws InProcessApi.Refused, InterruptedException {
    Optional<JsonNode> owned = find().filter(resource::isBoundTo);
    if (resource.deletesData() && owned.isPresent()) {
      // Without force, so a tenant waits until it has no tables.
      api.call("DELETE " + kind.route(), kind.subject(owned.get()), null);
    }
    resource.removeFinalizer();
  }

  private void apply() throws InProcessApi.Refused, InterruptedException {
    if (resource.deletesData()) {
      resource.addFinalizer();
    } else {
      resource.removeFinalizer();
    }
    JsonNode view = resource.isBound() ? bound() : bind();
    status.setAll(kind.status(view));
    String state = view.path("state").asString();
    if (!state.equals("ready") && !state.equals("active")) {
      String waiting = view.at("/job/waiting").asString("");
      throw conflict(state, "is in state " + state + (waiting.isEmpty() ? "" : ": " + waiting));
    }
    updatePassword(view);
    List<ResourceKind.Update> updates = updates(view);
    // Values such as 60s and 1m differ only in spelling, and must not be sent again on every pass.
    if (!version(updates).equals(status.path("appliedVersion").asString(""))) {
      for (ResourceKind.Update update : updates) {
        if (update.isNeeded()) {
          api.call("PUT " + kind.route() + update.path(), kind.subject(view), update.body());
        }
      }
      // Only a pass that changed nothing counts. Otherwise someone else's concurrent change would be taken for the result.
      String after = version(updates(bound()));
      status.put("appliedVersion", after.equals(version(updates)) ? after : "");
    }
    resource.report("ready", "");
  }

  private List<ResourceKind.Update> updates(JsonNode view) throws InProcessApi.Refused, InterruptedException {
    if (resource.spec().has("scaling") && view instanceof ObjectNode table) {
      table.set("scaling", api.call("GET " + kind.route() + "/scaling", kind.subject(view), null));
    }
    return kind.updates(resource.spec(), view);
  }

  private String version(List<ResourceKind.Update> updates) {
    return resource.generation() + "/" + Integer
        .toHexString(updates.stream().flatMap(ResourceKind.Update::currentValues).toList().hashCode());
  }

  private JsonNode bound() throws InProcessApi.Refused, InterruptedException {
    Optional<JsonNode> view = find().filter(resource::isBoundTo);
    if (view.isEmpty()) {
      status.put("state", "missing");
      throw conflict("missing",
          "was deleted, renamed or replaced outside Kubernetes; delete this resource and apply it again");
    }
    return view.get();
  }

  private JsonNode bind() throws InProcessApi.Refused, InterruptedException {
    String owner = register.apply(resource);
    if (!owner.equals(resource.name())) {
      throw conflict("already_managed", "is managed by the resource " + owner);
    }
    if (find().isEmpty()) {
      create();
    } else if (!status.has("creating") && !resource.spec().path("adopt").asBoolean(false)) {
      throw conflict("already_exists", "already exists; set spec.adopt to manage it with this resource");
    }
    JsonNode view = find().orElseThrow(() -> conflict("missing", "was deleted during its creation"));
    if (view.has("serverless") != resource.spec().path("serverless").asBoolean(false)) {
      throw conflict("already_exists", "already exists, but does not match spec.serverless");
    }
    status.remove("creating");
    status.setAll(kind.status(view));
    resource.saveStatus();
    return view;
  }

  private void create() throws InProcessApi.Refused, InterruptedException {
    Optional<CustomResource.Password> password = resource.password();
    ObjectNode body = kind.creation(resource.spec()).put("name", resource.target());
    password.ifPresent(given -> body.put("password", given.value()));
    // Saved first, so that the next manager recognizes the object if this one crashes after creating it.
    status.put("creating", true);
    resource.saveStatus();
    try {
      api.call("POST " + kind.collectionRoute(), "", body);
    } catch (InProcessApi.Refused refused) {
      if (refused.status() < 500) {
        status.remove("creating");
      }
      throw refused;
    }
    password.ifPresent(given -> status.put("passwordVersion", given.version()));
  }

  private void updatePassword(JsonNode view) throws InProcessApi.Refused, InterruptedException {
    CustomResource.Password password = resource.password().orElse(null);
    if (password != null && (!view.path("password").asBoolean()
        || !password.version().equals(status.path("passwordVersion").asString("")))) {
      api.call("PUT " + kind.route() + "/password", kind.subject(view),
          status.objectNode().put("password", password.value()));
      status.put("passwordVersion", password.version());
    }
  }

  private Optional<JsonNode> find() throws InProcessApi.Refused, InterruptedException {
    try {
      // The API would take a name of digits for a table id.
      return Optional.of(api.call("GET " + kind.route(), resource.target(), null))
          .filter(view -> view.path("name").asString().equals(resource.target()));
    } catch (InProcessApi.Refused refused) {
      if (refused.status() == 404) {
        return Optional.empty();
      }
      throw refused;
    }
  }

  private InProcessApi.Refused conflict(String code, String problem) {
    return new InProcessApi.Refused(409, code, kind.word() + " " + resource.target() + " " + problem);
  }
}
