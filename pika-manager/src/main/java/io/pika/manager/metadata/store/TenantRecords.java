package io.pika.manager.metadata.store;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.ComputeSize;
import io.pika.core.model.Limits;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.net.Cidr;
import io.pika.manager.state.access.TenantBounds;
import io.pika.manager.state.access.TenantRecord;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tenants and limits as JSON, versioned by the feature level like the rest of {@link Records}. Limits of zero are omitted.
 *
 * <pre>
 * {"id":3,"n":"acme","p":"pbkdf2...","at":1767225600000,"seq":[first table, next database, next job, backup jobs],
 *  "deleting":false,"cursor":0,"allow":["10.0.0.0/8"],"limits":{"tables":100},"compute":"AUTO","shared":true,"attached":{"user":12},
 *  "bounds":[spend limit in cents, half units, readers, writers]}
 * </pre>
 */
final class TenantRecords {
  private TenantRecords() {}

  static Bytes write(TenantRecord tenant) {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("id", tenant.id()).put("n", tenant.name())
        .put("p", tenant.tenant().passwordHash()).put("at", tenant.createdAtMs());
    TenantRecord.Sequences sequences = tenant.sequences();
    json.putArray("seq").add(sequences.firstTable()).add(sequences.nextDatabase()).add(sequences.nextJob())
        .add(sequences.backupJobs());
    json.put("deleting", tenant.deleting()).put("cursor", tenant.descriptorCursor());
    tenant.tenant().allowList().forEach(network -> json.withArrayProperty("allow").add(network.toString()));
    putLimits(json, tenant.limits());
    DeploymentRecords.put(json, tenant.compute());
    if (tenant.tenant().sharedDatabases()) {
      json.put("shared", true);
    }
    tenant.attached()
        .forEach((kind, version) -> json.withObjectProperty("attached").put(kind.word(), version));
    TenantBounds bounds = tenant.bounds();
    if (!bounds.equals(TenantBounds.NONE)) {
      json.putArray("bounds").add(bounds.spendLimitCents()).add(bounds.size().halfUnits())
          .add(bounds.size().readers()).add(bounds.size().writers());
    }
    return Records.bytes(json);
  }

  static TenantRecord tenant(Bytes value) {
    JsonNode json = Records.read(value);
    Tenant tenant = new Tenant(json.path("id").asInt(), json.path("n").asString(), json.path("p").asString(),
        limits(json),
        json.path("allow").valueStream().map(network -> Cidr.parse(network.asString())).toList(),
        json.path("shared").asBoolean());
    JsonNode sequences = json.path("seq");
    return new TenantRecord(tenant, json.path("at").asLong(), json.path("deleting").asBoolean(),
        new TenantRecord.Sequences(sequences.get(0).asInt(), sequences.get(1).asInt(),
            sequences.get(2).asLong(), sequences.get(3).asLong()),
        json.path("cursor").asInt(), DeploymentRecords.compute(json), json.path("attached").propertyStream()
            .collect(Collectors.toMap(each -> AttachmentKind.of(each.getKey()).orElseThrow(),
                each -> each.getValue().asLong())),
        bounds(json.path("bounds")));
  }

  private static TenantBounds bounds(JsonNode numbers) {
    return numbers.isMissingNode()
        ? TenantBounds.NONE
        : new TenantBounds(numbers.get(0).asLong(),
            new ComputeSize(numbers.get(1).asInt(), numbers.get(2).asInt(), numbers.get(3).asInt()));
  }

  static void putTenancy(ObjectNode details, Tenancy tenancy) {
    if (!tenancy.equals(Tenancy.DEFAULT)) {
      putLimits(details.put("tenant", tenancy.tenant()).put("db", tenancy.database()), tenancy.limits());
    }
    if (tenancy.scope() != 0) {
      details.put("scope", tenancy.scope());
    }
    if (tenancy.held()) {
      details.put("held", true);
    }
    if (tenancy.evictAtBytes() != 0) {
      details.put("evictAt", tenancy.evictAtBytes());
    }
  }

  static Tenancy tenancy(JsonNode details) {
    return details.has("tenant")
        ? new Tenancy(details.path("tenant").asInt(), details.path("db").asInt(), limits(details),
            details.path("scope").asInt(), details.path("held").asBoolean(), details.path("evictAt").asLong())
        : Tenancy.DEFAULT;
  }

  private static void putLimits(ObjectNode owner, Limits limits) {
    limits.byName().entrySet().stream().filter(limit -> limit.getValue() != 0)
        .forEach(limit -> owner.withObjectProperty("limits").put(limit.getKey(), limit.getValue()));
  }

  private static Limits limits(JsonNode owner) {
    return Limits.of(owner.path("limits").propertyStream()
        .collect(Collectors.toMap(Map.Entry::getKey, limit -> limit.getValue().asLong())));
  }
}
