package io.pika.manager.rest.tenant;

import io.pika.core.encryption.KeyException;
import io.pika.core.meta.MetadataException;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.WrappedKey;
import io.pika.manager.control.Term;
import io.pika.manager.control.encryption.Keyrings;
import io.pika.manager.jobs.tenant.KeyMaintenance;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.AuditRecord;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.rules.FeatureLevels;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Shows and rotates the master key and the tenants' keys. No response contains a key. */
public final class EncryptionApi {
  private static final String TENANT_KEYS = "/api/v1/tenants/{tenant}/keys";
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration TOPOLOGY_WAIT = Duration.ofSeconds(2);

  public List<Route> routes() {
    return List.of(Route.get("/api/v1/encryption", Role.VIEWER, EncryptionApi::show),
        Route.post("/api/v1/encryption/rotate", Role.ADMIN, EncryptionApi::rotateMasterKey),
        Route.get(TENANT_KEYS, Role.VIEWER, EncryptionApi::listKeys),
        Route.post(TENANT_KEYS, Role.ADMIN, EncryptionApi::rotateTenantKey));
  }

  private static void show(Call call) {
    call.allowQuery();
    call.answer(200, status(call.term()));
  }

  private static ObjectNode status(Term term) {
    Keyrings keyrings = term.keyrings();
    return Call.object().put("enabled", term.state().config().keyEpoch() > 0)
        .put("masterKey", keyrings.masterKey())
        .put("keyrings", keyrings.size()).put("pending", keyrings.unfinished())
        .put("error", keyrings.error());
  }

  private static void rotateMasterKey(Call call) throws InterruptedException {
    call.allowQuery("wait");
    call.refuseFields();
    long deadline = System.nanoTime() + call.patience().toNanos();
    Keyrings keyrings = enabledKeyrings(call);
    try {
      keyrings.reloadMasterKeys();
    } catch (KeyException e) {
      throw new ApiError(409, "invalid_master_key", String.valueOf(e.getMessage()),
          "nothing was changed; put the new key on the first line, and keep the old one below it");
    }
    StateChanges.decide(call, new Request.Note("rotate-master-key", keyrings.masterKey(), AuditRecord.DONE));
    while (keyrings.unfinished() > 0 && System.nanoTime() - deadline < 0
        && !call.term().controller().isStopped()) {
      Thread.sleep(POLL);
    }
    ObjectNode status = status(call.term());
    call.answer(status.get("pending").asInt() == 0 ? 200 : 202, status);
  }

  private static void listKeys(Call call) {
    call.allowQuery();
    call.answer(200, keys(call.term(), Lookup.tenant(call)));
  }

  private static void rotateTenantKey(Call call) throws InterruptedException {
    call.allowQuery();
    call.refuseFields();
    TenantRecord tenant = Lookup.tenant(call);
    Term term = call.term();
    try {
      enabledKeyrings(call).rotate(tenant.id());
    } catch (KeyException e) {
      throw new ApiError(409, tenant.deleting() ? "tenant_deleting" : "too_many_keys",
          String.valueOf(e.getMessage()), "");
    } catch (MetadataException e) {
      throw StateChanges.trouble(e);
    }
    KeyMaintenance.announce(term);
    StateChanges.decide(call, new Request.Note("rotate-tenant-key", tenant.name(), AuditRecord.DONE));
    term.awaitNodes(term.state().counters().topologyVersion(), TOPOLOGY_WAIT);
    call.answer(200, keys(term, tenant));
  }

  private static Keyrings enabledKeyrings(Call call) {
    ClusterConfig config = call.term().state().config();
    if (config.featureLevel() < FeatureLevel.SERVERLESS) {
      throw ApiError.of(FeatureLevels.notFinalized("encryption keys"));
    }
    if (config.keyEpoch() == 0) {
      throw new ApiError(409, "encryption_disabled", "encryption is off",
          "set master-key-file on every manager and restart them");
    }
    return call.term().keyrings();
  }

  private static ObjectNode keys(Term term, TenantRecord tenant) {
    ObjectNode json = Call.object().put("tenant", tenant.name());
    ArrayNode rows = json.putArray("keys");
    List<WrappedKey> keys = term.keyrings().find(tenant.id()).map(Keyring::getKeysList).orElse(List.of());
    for (WrappedKey key : keys) {
      rows.addObject().put("id", HexFormat.of().toHexDigits(key.getId()))
          .put("createdAt", Views.time(key.getCreatedMs())).put("current", key.equals(keys.getLast()));
    }
    return json;
  }
}
