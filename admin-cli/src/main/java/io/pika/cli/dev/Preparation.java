package io.pika.cli.dev;

import io.pika.cli.local.LocalTrouble;
import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.show.Screen;
import io.pika.manager.rest.InProcessApi;
import io.pika.node.Colocation;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Gives a server that has just started its tenant, its credentials and its seed, and only then opens it to clients. */
record Preparation(DevOptions options, DevDirectory directory, PortClaim claim, InProcessApi api,
    Colocation roles, Screen screen) {
  private static final String TOKEN_NAME = "pika-dev";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /** Returns when database 0 has answered a command. */
  Access run() throws IOException, LocalTrouble, InterruptedException, InProcessApi.Refused {
    String password = prepareTenant();
    String token = replaceToken();
    awaitStorage();
    Path seed = options.seed();
    if (seed != null && directory.wasUsed()) {
      screen.hint(seed + " is not loaded, because " + options.dir() + " has been used before");
    } else if (!directory.wasUsed() && (seed != null || options.dir() != null)) {
      InetSocketAddress own = roles.clientPort().openPrivately();
      fill(login(own.getAddress().getHostAddress(), own.getPort(), password), seed);
    }
    directory.markUsed();
    roles.clientPort().open();
    try (RedisConnection client = RedisConnection.open(login(options.host(), claim.clientPort(), password),
        TIMEOUT)) {
      // Creates and wakes the database. PING and DBSIZE would do neither.
      client.demand("SCAN", "0", "COUNT", "1");
    }
    return new Access(options, claim.clientPort(), claim.ports(), password, token);
  }

  private void fill(RedisAddress tenant, @Nullable Path seed)
      throws IOException, LocalTrouble, InterruptedException, InProcessApi.Refused {
    // An earlier start may have loaded a part of its seed.
    try (RedisConnection client = RedisConnection.open(tenant, TIMEOUT)) {
      client.demand("FLUSHALL");
    }
    if (seed != null) {
      new Seed(seed, directory.dir().root().resolve("run/seed.state"), screen).load(tenant);
      foldSeed();
    }
  }

  /** A suspend folds a table's log into its image. Otherwise every branch would index and fold up to 64 MB of that log again. */
  private void foldSeed() throws InProcessApi.Refused, InterruptedException {
    // Running out of time only makes branches slower.
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (JsonNode table : api.call("GET /tables", "", null).path("tables")) {
      api.call("POST /tables/{table}/suspend", table.path("name").asString(), null);
      while (!roles.isAtRest(table.path("id").asInt()) && System.nanoTime() - deadline < 0) {
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  private static RedisAddress login(String host, int port, String password) {
    return new RedisAddress(host, port, false, DevOptions.TENANT, password, null);
  }

  /** Returns its password. The HTTP API needs one even if Redis clients do not. */
  private String prepareTenant() throws InProcessApi.Refused, InterruptedException {
    ObjectNode body = options.password() == null
        ? object().put("generatePassword", true)
        : object().put("password", options.password());
    JsonNode tenant;
    try {
      tenant = api.call("PUT /tenants/{tenant}/password", DevOptions.TENANT, body);
    } catch (InProcessApi.Refused refused) {
      if (!refused.code().equals("tenant_not_found")) {
        throw refused;
      }
      // Every test may leave a branch behind until it expires.
      body.put("name", DevOptions.TENANT).putObject("limits").put("tables", 0);
      tenant = api.call("POST /tenants", "", body);
    }
    return Objects.requireNonNullElse(options.password(), tenant.path("generatedPassword").asString(""));
  }

  /** The token is printed and lands in the browser's history, so no start accepts that of an earlier one. */
  private String replaceToken() throws InProcessApi.Refused, InterruptedException {
    revokeToken(api);
    return api.call("POST /tokens", "", object().put("name", TOKEN_NAME).put("role", "admin")).path("token")
        .asString();
  }

  static void revokeToken(InProcessApi api) throws InProcessApi.Refused, InterruptedException {
    for (JsonNode token : api.call("GET /tokens", "", null).path("tokens")) {
      if (token.path("name").asString().equals(TOKEN_NAME)) {
        api.call("DELETE /tokens/{token}", token.path("id").asString(), null);
      }
    }
  }

  /** The manager creates no table before it has a WAL group and a storage server. */
  private void awaitStorage() throws InProcessApi.Refused, InterruptedException, LocalTrouble {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      JsonNode status = api.call("GET /serverless", "", null);
      if (status.path("walGroups").has(0) && status.at("/storage/0/state").asString("").equals("alive")) {
        return;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new LocalTrouble(
            "the WAL or storage is not ready: " + status.at("/walGroups/0/error").asString("")
                + status.at("/storage/0/error").asString(""));
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
