package io.pika.cli.command.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.cli.api.ApiException;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Libraries;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import io.pika.cli.shell.Conversation;
import io.pika.cli.show.Screen;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "restore-keys", mixinStandardHelpOptions = true, description = {
    "Bring back some keys of a serverless table as they were at an earlier time.",
    "Each key is replaced atomically, with its expiry time. Keys that did not exist then are left alone."}, footer = {
        "", "Examples:", "  ./pika table restore-keys acme/db0 'user:*' --at 10m --dry-run",
        "  ./pika table restore-keys acme/db0 'user:*' --at 10m --missing-only"})
public final class RestoreKeysCommand implements Callable<Integer> {
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(5);
  private static final int MAX_LISTED = 1000;

  private final Surroundings surroundings;
  @Mixin private final ManagerOptions manager = new ManagerOptions();
  @Mixin private final LoginOptions login = new LoginOptions();
  @Mixin private final OutputOptions output = new OutputOptions();
  @Parameters(index = "0", paramLabel = "TABLE", description = "Name of the table, or a redis://, rediss:// or pika:// URL.") private String table = "";
  @Parameters(index = "1", paramLabel = "PATTERN", description = "The keys, as in SCAN MATCH.") private String pattern = "";
  @Option(names = "--at", required = true, paramLabel = "TIME", description = "An ISO 8601 time (UTC if it has no zone), or an age such as 10m.") private String at = "";
  @Option(names = "--missing-only", description = "Do not replace keys that exist now.") private boolean missingOnly;
  @Option(names = "--dry-run", description = "Change nothing. Count the keys, and list the first "
      + MAX_LISTED + ".") private boolean dryRun;
  @Option(names = "--password", paramLabel = "PASSWORD", description = "The password. It is saved in the shell history; prefer --password-file.") private @Nullable String password;

  private final ArrayNode listed = JsonNodeFactory.instance.arrayNode();
  private long restored;
  private long matched;

  public RestoreKeysCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ApiException {
    Libraries.quiet();
    Screen screen = output.screen(surroundings);
    try (Conversation present = new TableLogin(surroundings, manager, login, table).connect(password);
        Conversation past = present.duplicate()) {
      present.connected().replyTimeout(REPLY_TIMEOUT);
      past.connected().replyTimeout(REPLY_TIMEOUT);
      checked(past.say("PKASOF", at));
      if (!(past.say("PKASOF") instanceof RedisReply.Int(long atMs))) {
        throw new ParameterException(manager.command.commandLine(), "--at must be in the past");
      }
      scan(past.connected(), present.connected());
      report(screen, Instant.ofEpochMilli(atMs));
      return ExitCode.OK;
    } catch (RedisTrouble refused) {
      throw TableLogin.failure(refused.getMessage()
          + (restored == 0 || dryRun ? "" : " (keys restored before that: " + restored + " or more)"));
    }
  }

  private void scan(RedisConnection past, RedisConnection present) throws IOException {
    String cursor = "0";
    do {
      List<RedisReply> page = past.call("SCAN", cursor, "MATCH", pattern, "COUNT", "500").items();
      cursor = page.getFirst().text();
      List<RedisReply> keys = page.getLast().items();
      matched += keys.size();
      if (dryRun) {
        preview(keys, present);
      } else {
        copy(keys, past, present);
      }
    } while (!cursor.equals("0"));
  }

  private void preview(List<RedisReply> keys, RedisConnection present) throws IOException {
    for (RedisReply key : keys) {
      present.send(bytes("EXISTS"), key.bytes());
    }
    present.flush();
    for (RedisReply key : keys) {
      boolean exists = present.read().number() == 1;
      if (!(exists && missingOnly) && ++restored <= MAX_LISTED) {
        listed.add(ChangeLine.ofKey(key).put("action", exists ? "replace" : "create"));
      }
    }
  }

  /** One value is in memory at a time. */
  private void copy(List<RedisReply> keys, RedisConnection past, RedisConnection present) throws IOException {
    for (RedisReply key : keys) {
      past.send(bytes("PEXPIRETIME"), key.bytes());
      past.send(bytes("DUMP"), key.bytes());
    }
    past.flush();
    int sent = 0;
    for (RedisReply key : keys) {
      long expireAtMs = past.read().number();
      if (checked(past.read()) instanceof RedisReply.Bulk(byte[] dump)) {
        byte[][] words = {bytes("RESTORE"), key.bytes(), bytes(Long.toString(Math.max(0, expireAtMs))), dump,
            bytes("ABSTTL"), bytes("REPLACE")};
        present.send(missingOnly ? Arrays.copyOf(words, words.length - 1) : words);
        sent++;
      }
    }
    present.flush();
    for (; sent > 0; sent--) {
      RedisReply reply = present.read();
      if (!reply.text().startsWith("BUSYKEY")) {
        checked(reply);
        restored++;
      }
    }
  }

  private void report(Screen screen, Instant time) {
    ObjectNode result = listed.objectNode().put("at", time.toString()).put("matched", matched)
        .put("restored", restored).put("dryRun", dryRun);
    String lines = listed.valueStream().map(key -> key.get("action").asString() + " " + key.get("key")
        + (key.has("encoding") ? " (Base64)" : "") + "\n").collect(Collectors.joining());
    screen.done(dryRun ? result.set("keys", listed) : result,
        lines + (dryRun ? "would restore " : "restored ") + restored + " of " + matched
            + " matching keys as of " + time);
  }

  private static RedisReply checked(RedisReply reply) throws RedisTrouble {
    if (reply.isError()) {
      throw new RedisTrouble(reply.text());
    }
    return reply;
  }

  private static byte[] bytes(String word) {
    return word.getBytes(UTF_8);
  }
}
