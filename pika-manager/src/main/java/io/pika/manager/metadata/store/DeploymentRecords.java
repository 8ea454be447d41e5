package io.pika.manager.metadata.store;

import io.pika.manager.state.cluster.Webhook;
import java.util.List;
import io.pika.core.model.Regions;
import io.pika.core.settings.HostPort;
import io.pika.manager.state.cluster.Rollout;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.ComputePolicy;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The rollout, webhooks, regions and compute classes. They are versioned by the feature level, and omitted if empty or dedicated. */
final class DeploymentRecords {
  private DeploymentRecords() {}

  static void put(ObjectNode json, Rollout rollout) {
    rollout.revisions().forEach(revision -> json.withArrayProperty("revisions").addObject()
        .put("name", revision.name()).put("image", revision.image()));
    rollout.rules()
        .forEach(rule -> json.withArrayProperty("rules").addObject().put("revision", rule.revision())
            .put("percent", rule.percent())
            .put("region", rule.region()).put("prefix", rule.tenantPrefix()));
  }

  static Rollout rollout(JsonNode json) {
    return new Rollout(
        json.path("revisions").valueStream()
            .map(each -> new Rollout.Revision(each.get("name").asString(), each.get("image").asString()))
            .toList(),
        json.path("rules").valueStream()
            .map(each -> new Rollout.Rule(each.get("revision").asString(), each.get("percent").asInt(),
                each.get("region").asString(), each.get("prefix").asString()))
            .toList());
  }

  static void putWebhooks(ObjectNode json, List<Webhook> webhooks) {
    webhooks.forEach(
        each -> json.withArrayProperty("webhooks").addObject().put("name", each.name()).put("url", each.url())
            .put("format", each.format().name()).put("tenant", each.tenant()).put("secret", each.secret()));
  }

  static List<Webhook> webhooks(JsonNode json) {
    return json.path("webhooks").valueStream()
        .map(each -> new Webhook(each.get("name").asString(), each.get("url").asString(),
            Webhook.Format.valueOf(each.get("format").asString()), each.get("tenant").asInt(),
            each.get("secret").asString()))
        .toList();
  }

  static void put(ObjectNode json, Regions regions) {
    if (!regions.local().isEmpty()) {
      json.put("region", regions.local());
    }
    regions.remotes().forEach((name, remote) -> remote.gateways().stream().map(HostPort::toString)
        .forEach(json.withObjectProperty("regions").putObject(name).put("tls", remote.tls())
            .putArray("gateways")::add));
    regions.homes().forEach((pattern, region) -> json.withObjectProperty("homes").put(pattern, region));
  }

  static Regions regions(JsonNode json) {
    Map<String, Regions.Remote> remotes = new TreeMap<>();
    json.path("regions").forEachEntry((name, remote) -> remotes.put(name, new Regions.Remote(
        remote.get("gateways").valueStream().map(each -> HostPort.parse(each.asString())).toList(),
        remote.get("tls").asBoolean())));
    Map<String, String> homes = new TreeMap<>();
    json.path("homes").forEachEntry((pattern, region) -> homes.put(pattern, region.asString()));
    return new Regions(json.path("region").asString(""), remotes, homes);
  }

  static void put(ObjectNode json, ComputePolicy policy) {
    if (policy.setting() != ComputeClass.DEDICATED) {
      json.put("compute", policy.setting().name());
    }
    if (policy.promotion() != ComputePolicy.Promotion.NONE) {
      json.put("promotion", policy.promotion().name()).put("promotedAt", policy.sinceMs());
    }
  }

  static ComputePolicy compute(JsonNode json) {
    return json.has("compute")
        ? new ComputePolicy(ComputeClass.valueOf(json.get("compute").asString()),
            ComputePolicy.Promotion
                .valueOf(json.path("promotion").asString(ComputePolicy.Promotion.NONE.name())),
            json.path("promotedAt").asLong(0))
        : ComputePolicy.DEDICATED;
  }
}
