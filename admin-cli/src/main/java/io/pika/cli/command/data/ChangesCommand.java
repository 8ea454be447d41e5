package io.pika.cli.command.data;

import io.pika.cli.api.ApiException;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Libraries;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.shell.Conversation;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "changes", mixinStandardHelpOptions = true, description = {
    "Print the committed changes of a serverless table as JSON Lines.",
    "It does not wake the table. Pass a line's cursor to --from to continue after it."}, footer = {
        "", "Examples:", "  ./pika changes acme/db0 --follow",
        "  ./pika changes shop --from 10m --match 'user:*'", "", "See docs/changes.md for the fields."})
public final class ChangesCommand implements Callable<Integer> {
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(60);
  private static final int MAX_FAILURES = 60;

  private final Surroundings surroundings;
  @Mixin private final ManagerOptions manager = new ManagerOptions();
  @Mixin private final LoginOptions login = new LoginOptions();
  @Parameters(index = "0", paramLabel = "TABLE", description = "Name of the table, or a redis://, rediss:// or pika:// URL.") private String table = "";
  @Option(names = {"-f",
      "--follow"}, description = "Keep waiting for changes, and reconnect after failures.") private boolean follow;
  @Option(names = "--from", paramLabel = "START", description = "A cursor, a time, an age such as 10m, or 0 for the oldest retained change. Default: now with --follow, otherwise 0.") private @Nullable String from;
  @Option(names = "--match", paramLabel = "PATTERN", description = "Only keys that match this pattern, and flushes.") private String pattern = "*";
  @Option(names = "--password", paramLabel = "PASSWORD", description = "The password. It is saved in the shell history; prefer --password-file.") private @Nullable String password;

  public ChangesCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ApiException {
    Libraries.quiet();
    PrintWriter out = surroundings.screen().out();
    try (Conversation conversation = new TableLogin(surroundings, manager, login, table).connect(password)) {
      // The first call does not block, so that a reconnect has a cursor to resume from.
      List<RedisReply> reply = read(conversation, Objects.requireNonNullElse(from, follow ? "$" : "0"),
          List.of());
      while (true) {
        for (RedisReply change : reply.get(1).items()) {
          out.println(ChangeLine.of(change.items()));
        }
        if (out.checkError()) {
          throw new IOException("the output is incomplete: its pipe was closed or its disk is full");
        }
        if (!follow && reply.get(2).number() == 0) {
          return ExitCode.OK;
        }
        reply = read(conversation, reply.getFirst().text(), follow ? List.of("BLOCK", "15000") : List.of());
      }
    }
  }

  private List<RedisReply> read(Conversation conversation, String cursor, List<String> options)
      throws IOException, InterruptedException, ApiException {
    String[] words = Stream
        .concat(Stream.of("PKCHANGES", cursor, "MATCH", pattern, "COUNT", "10000"), options.stream())
        .toArray(String[]::new);
    for (int failures = 0;; failures++) {
      try {
        if (failures > 0) {
          conversation.connect();
        }
        conversation.connected().replyTimeout(REPLY_TIMEOUT);
        RedisReply reply = conversation.say(words);
        if (reply.isError() && !reply.text().matches("(TRYAGAIN|THROTTLED|LOADING) .*")) {
          throw TableLogin.failure(reply.text());
        }
        return reply.items();
      } catch (IOException passing) {
        if (!follow || failures == MAX_FAILURES) {
          throw passing;
        }
        surroundings.screen().hint("retrying: " + passing.getMessage());
        Thread.sleep(Duration.ofSeconds(1));
      }
    }
  }
}
