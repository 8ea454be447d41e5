package io.pika.tests.bench.beyond;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.Target;
import java.io.IOException;
import java.util.List;

/** Database 0 of a tenant of its own, which suspends only on request. */
final class TenantDatabase implements Database {
  private static final String STORE_GETS = "pika_object_store_requests_total{operation=\"get\"}";

  private final PikaServers pika;
  private final AdminApi api;
  private final Activations activations;
  private final String tenant;
  private final String table;

  private TenantDatabase(PikaServers pika, AdminApi api, String tenant) throws IOException {
    this.pika = pika;
    this.api = api;
    this.activations = new Activations(pika, api);
    this.tenant = tenant;
    this.table = tenant + "/db0";
  }

  /** Returns when the database is awake and the server idle. */
  static TenantDatabase create(PikaServers pika, AdminApi api, String tenant)
      throws IOException, InterruptedException {
    TenantDatabase database = new TenantDatabase(pika, api, tenant);
    database.activations.settle();
    database.activations.createTenant(tenant, 1);
    database.wake(0);
    database.settle();
    return database;
  }

  @Override
  public Target target() throws IOException {
    return pika.gateway("");
  }

  @Override
  public List<String> login() {
    return List.of("AUTH " + tenant + " " + Activations.PASSWORD);
  }

  @Override
  public long countKeys() throws IOException {
    try (RespConnection client = activations.connect()) {
      Activations.expect(RespValue.OK, client.call("AUTH", tenant, Activations.PASSWORD));
      return client.call("DBSIZE").number();
    }
  }

  @Override
  public void settle() throws IOException, InterruptedException {
    activations.settle(MAX_SETTLING);
  }

  @Override
  public boolean suspendAndWake(long keys) throws IOException, InterruptedException {
    if (api.get("/tenants/" + tenant + "/keys").good().path("keys").isEmpty()) {
      throw new IOException("the tenant " + tenant + " has no encryption key");
    }
    settle();
    suspend();
    // A suspend uploads the rest of the log, and may start a fold and a merge.
    settle();
    if (!hasState("suspended")) {
      throw new IOException(table + " did not stay suspended");
    }
    wake(keys);
    if (!pika.isStandalone()) {
      // The pool starts a new process, whose rehearsal would be measured.
      settle();
    }
    return true;
  }

  void suspend() throws IOException, InterruptedException {
    if (hasState("active")) {
      activations.suspend(table);
    }
    ServerlessCluster.await(table + " is suspended", () -> hasState("suspended"));
  }

  private void wake(long keys) throws IOException {
    long found = countKeys();
    if (found != keys) {
      throw new IOException(table + " woke with " + found + " keys instead of " + keys);
    }
  }

  private boolean hasState(String state) {
    return activations.view(table).path("state").asString("").equals(state);
  }

  @Override
  public long storeGets() {
    return pika.total(STORE_GETS);
  }

  @Override
  public long storedBytes() {
    return activations.view(table).path("tiering").path("coldBytes").asLong(0);
  }
}
