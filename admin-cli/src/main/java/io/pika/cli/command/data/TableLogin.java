package io.pika.cli.command.data;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.shell.Conversation;
import io.pika.cli.tenant.TenantOutput;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.core.text.SecretText;
import io.pika.manager.rest.body.NodeBody;
import io.pika.manager.rest.body.TableBody;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParameterException;

/** Finds a node that serves a table, and logs in. The table is a name or a URL. */
record TableLogin(Surroundings surroundings, ManagerOptions manager, LoginOptions options, String table) {
  private static final int ATTEMPTS = 3;

  /**
   * Where and how to log in.
   *
   * @param user the name for AUTH; null to send the password alone
   * @param database selected after AUTH; null if the user names the table
   * @param owner whose password is needed, for messages
   */
  private record Target(List<RedisAddress> nodes, @Nullable String user, @Nullable String database,
      String owner) {}

  /** Without a password, it tries the password file, the environment, the URL and then a prompt. */
  Conversation connect(@Nullable String password) throws IOException, InterruptedException, ApiException {
    Target target = isUrl() || options.node != null ? fromUrl() : fromManager();
    Conversation conversation = new Conversation(target.nodes(), manager.trust(surroundings));
    try {
      conversation.connect();
      login(conversation, target, password == null
          ? SecretText.find(options.passwordFile, surroundings.environment(), "PIKA_TABLE_PASSWORD")
              .or(() -> Optional.ofNullable(conversation.node().password())
                  .filter(secret -> !secret.isEmpty()))
          : Optional.of(SecretText.clean(password, "the password")));
      return conversation;
    } catch (IOException | ApiException failure) {
      conversation.close();
      throw failure;
    }
  }

  static ApiException failure(String redisError) {
    return new ApiException(
        redisError.startsWith("NOPERM") ? ApiException.Kind.NOT_PERMITTED : ApiException.Kind.FAILED,
        redisError);
  }

  /** The table for messages, without a URL's password. */
  String label() {
    return isUrl() ? RedisAddress.parse(table).toString() : table;
  }

  private boolean isUrl() { return table.contains("://"); }

  private Target fromUrl() {
    if (isUrl() && (options.node != null || options.user != null)) {
      throw new ParameterException(manager.command.commandLine(),
          "a URL cannot be combined with --node or --user");
    }
    try {
      RedisAddress url = RedisAddress.parse(Objects.requireNonNullElse(options.node, table));
      boolean named = !isUrl() && !table.equals("default");
      if (options.user != null || (named && url.user() == null)) {
        return new Target(List.of(url), RedisAddress.loginName(options.user, table), null,
            options.user == null && TenantNames.isQualified(table)
                ? "tenant " + TenantNames.tenantOf(table) + " or " + name()
                : name());
      }
      url = url.withDatabase(named ? table : null).withTenantLogin();
      return new Target(List.of(url), url.user() == null && url.database() == null ? "default" : url.user(),
          url.database(), url.user() == null ? name() : "user " + url.user());
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(manager.command.commandLine(),
          (isUrl() ? "" : "--node: ") + wrong.getMessage());
    }
  }

  private Target fromManager() throws IOException, InterruptedException, ApiException {
    ManagerApi api = manager.api(surroundings);
    // A node does not tell which tables there are.
    TableBody found = api.get("/tables/" + ManagerApi.part(table), TableBody.class);
    String tenant = TenantOutput.isTenantView(found) ? found.tenant() : TenantNames.tenantOf(found.name());
    String owner = options.user != null || found.password() || tenant.equals(Tenant.DEFAULT.name())
        ? name()
        : "tenant " + tenant;
    if (!TenantOutput.isTenantView(found)) {
      return new Target(nodes(api), RedisAddress.loginName(options.user, found.name()), null, owner);
    }
    String url = api.get("/tenants/" + ManagerApi.part(found.tenant())).path("url").asString("");
    if (url.isEmpty()) {
      throw new ApiException(ApiException.Kind.FAILED, "no node accepts clients");
    }
    return new Target(List.of(RedisAddress.parse(url).withPassword("")),
        RedisAddress.loginName(options.user, found.tenant() + "/" + found.name()), null, owner);
  }

  /** Those that are alive first. */
  private static List<RedisAddress> nodes(ManagerApi api) throws InterruptedException, ApiException {
    List<RedisAddress> nodes = api.nodes().stream().filter(TableLogin::servesClients)
        .sorted(Comparator.comparing(node -> !node.isAlive())).map(TableLogin::address).toList();
    if (nodes.isEmpty()) {
      throw new ApiException(ApiException.Kind.FAILED, "the cluster has no node");
    }
    return nodes;
  }

  /** Compute nodes exit at every suspend. A manager without roles has data nodes only. */
  private static boolean servesClients(NodeBody node) {
    return node.roles().isEmpty() || node.roles().contains(NodeRole.DATA.word())
        || node.roles().contains(NodeRole.GATEWAY.word());
  }

  private static RedisAddress address(NodeBody node) {
    boolean tls = node.tlsPort() != 0;
    return new RedisAddress(node.host(), tls ? node.tlsPort() : node.clientPort(), tls, null, null, null);
  }

  private void login(Conversation conversation, Target target, Optional<String> password)
      throws IOException, ApiException {
    RedisReply reply = password.isPresent()
        ? authenticate(conversation, target, password.get())
        : enter(conversation, target);
    for (int attempt = 1; asksForPassword(reply) && password.isEmpty() && attempt <= ATTEMPTS; attempt++) {
      String typed = surroundings.prompt().ask("Password of " + target.owner() + ": ");
      if (typed == null) {
        throw new ApiException(ApiException.Kind.NOT_PERMITTED,
            "this command logs in as a Redis client, and needs the password of " + target.owner()
                + "; give it with --password-file or PIKA_TABLE_PASSWORD"
                + (target.owner().startsWith("tenant ")
                    ? ", or set a new one with ./pika tenant password"
                    : ""));
      }
      reply = authenticate(conversation, target, SecretText.clean(typed, "the password"));
    }
    if (reply.isError()) {
      throw new ApiException(ApiException.Kind.NOT_PERMITTED, target.owner() + ": " + reply.text());
    }
  }

  /** Without a password, as far as that goes. */
  private RedisReply enter(Conversation conversation, Target target) throws IOException {
    String user = Objects.requireNonNullElse(target.user(), "default");
    if (options.user == null && TenantNames.isQualified(user) && !user.contains("@")
        && isInTenant(conversation, TenantNames.tenantOf(user))) {
      return conversation.say("SELECT", TenantNames.localOf(user));
    }
    // Without AUTH, SELECT would find a table of the default tenant.
    if (options.user != null || conversation.node().user() != null || user.contains("/")) {
      return new RedisReply.Err("NOAUTH");
    }
    String chosen = Objects.requireNonNullElse(target.database(), user);
    return chosen.equals("default") ? conversation.say("PING") : conversation.say("SELECT", chosen);
  }

  /** A server with an implicit tenant, such as that of pika dev, needs no login for it. */
  private static boolean isInTenant(Conversation conversation, String tenant) throws IOException {
    RedisReply info = conversation.say("CLIENT", "INFO");
    return !info.isError() && List.of(info.text().split("\\s", -1)).contains("user=" + tenant);
  }

  private static RedisReply authenticate(Conversation conversation, Target target, String password)
      throws IOException {
    String user = target.user();
    String database = target.database();
    RedisReply reply = user == null
        ? conversation.say("AUTH", password)
        : conversation.say("AUTH", user, password);
    return reply.isError() || database == null ? reply : conversation.say("SELECT", database);
  }

  private static boolean asksForPassword(RedisReply reply) {
    return reply.isError() && (reply.text().startsWith("NOAUTH") || reply.text().startsWith("WRONGPASS")
        || reply.text().startsWith("ERR DB index"));
  }

  private String name() {
    return options.user == null ? "table " + label() : "user " + options.user + " of table " + table;
  }
}
