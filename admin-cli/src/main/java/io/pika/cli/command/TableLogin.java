package io.pika.cli.command;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.shell.Conversation;
import io.pika.core.model.NodeRole;
import io.pika.core.text.SecretText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParameterException;
import tools.jackson.databind.JsonNode;

/** Finds a node that serves a table, and logs in. */
record TableLogin(Surroundings surroundings, ManagerOptions manager, LoginOptions options, String table) {
  private static final int ATTEMPTS = 3;

  /** Without a password, it tries the password file, the environment and then a prompt. */
  Conversation connect(@Nullable String password) throws IOException, InterruptedException, ApiException {
    Conversation conversation = new Conversation(nodes(), manager.trust(surroundings));
    try {
      conversation.connect();
      login(conversation, password == null
          ? SecretText.find(options.passwordFile, surroundings.environment(), "PIKA_TABLE_PASSWORD")
          : Optional.of(SecretText.clean(password, "the password")));
      return conversation;
    } catch (IOException | ApiException failure) {
      conversation.close();
      throw failure;
    }
  }

  /** Those that are alive first. */
  private List<RedisAddress> nodes() throws IOException, InterruptedException, ApiException {
    if (options.node != null) {
      try {
        return List.of(RedisAddress.parse(options.node));
      } catch (IllegalArgumentException wrong) {
        throw new ParameterException(manager.command.commandLine(), "--node: " + wrong.getMessage());
      }
    }
    ManagerApi api = manager.api(surroundings);
    api.get("/tables/" + ManagerApi.part(table)); // a node does not tell which tables there are
    List<RedisAddress> nodes = api.get("/nodes").path("nodes").valueStream()
        .filter(TableLogin::servesClients)
        .sorted((one, other) -> Boolean.compare(isAlive(other), isAlive(one))).map(TableLogin::address)
        .toList();
    if (nodes.isEmpty()) {
      throw new ApiException(ApiException.Kind.FAILED, "the cluster has no node");
    }
    return nodes;
  }

  /** Compute nodes exit at every suspend. A manager without roles has data nodes only. */
  private static boolean servesClients(JsonNode node) {
    return !node.has("roles") || node.path("roles").valueStream().map(JsonNode::asString)
        .anyMatch(role -> role.equals(NodeRole.DATA.word()) || role.equals(NodeRole.GATEWAY.word()));
  }

  private static boolean isAlive(JsonNode node) {
    return node.path("state").asString("").equals("alive");
  }

  private static RedisAddress address(JsonNode node) {
    int tlsPort = node.path("tlsPort").asInt(0);
    return new RedisAddress(node.path("host").asString(""),
        tlsPort == 0 ? node.path("clientPort").asInt() : tlsPort,
        tlsPort != 0, null, null, null);
  }

  private void login(Conversation conversation, Optional<String> password) throws IOException, ApiException {
    RedisReply reply = password.isPresent()
        ? authenticate(conversation, password.get())
        : enter(conversation);
    for (int attempt = 1; asksForPassword(reply) && password.isEmpty() && attempt <= ATTEMPTS; attempt++) {
      String typed = surroundings.prompt().ask("Password of " + name() + ": ");
      if (typed == null) {
        throw new ApiException(ApiException.Kind.NOT_PERMITTED,
            name() + " has a password: --password-file, or PIKA_TABLE_PASSWORD");
      }
      reply = authenticate(conversation, SecretText.clean(typed, "the password"));
    }
    if (reply.isError()) {
      throw new ApiException(ApiException.Kind.NOT_PERMITTED, name() + ": " + reply.text());
    }
  }

  /** Without a password, as far as that goes. */
  private RedisReply enter(Conversation conversation) throws IOException {
    if (options.user != null) {
      return new RedisReply.Err("NOAUTH");
    }
    return table.equals("default") ? conversation.say("PING") : conversation.say("SELECT", table);
  }

  private RedisReply authenticate(Conversation conversation, String password) throws IOException {
    return conversation.say("AUTH", options.user == null ? table : options.user + "@" + table, password);
  }

  private static boolean asksForPassword(RedisReply reply) {
    return reply.isError() && (reply.text().startsWith("NOAUTH") || reply.text().startsWith("WRONGPASS")
        || reply.text().startsWith("ERR DB index"));
  }

  private String name() {
    return options.user == null ? "table " + table : "user " + options.user + " of table " + table;
  }
}
