package io.pika.cli.command.data;

import io.pika.cli.api.ApiException;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Libraries;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.export.RdbDownload;
import io.pika.cli.mirror.MirrorOptions;
import io.pika.cli.redis.Connector;
import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import io.pika.cli.shell.Conversation;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Progress;
import io.pika.cli.show.Screen;
import io.pika.cli.transfer.OnRefusal;
import io.pika.cli.transfer.Tally;
import io.pika.proxy.rdb.FieldTtls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(name = "export", mixinStandardHelpOptions = true, description = {
    "Save a table as an RDB file, or copy it to a running Redis, Valkey, Kvrocks or Pika.",
    "The table stays online. A file holds a snapshot of each slot, and is replaced only when the export is complete."
        + " An export to a server needs a serverless table, and resumes when the command is repeated."}, footer = {
            "", "Examples:", "  ./pika export shop shop.rdb",
            "  ./pika export shop shop.rdb --node redis://10.0.0.5:9221 --user reader",
            "  ./pika export shop redis://old:6379 --follow --replace",
            "", "See docs/import.md for consistency and permissions."})
public final class ExportCommand implements Callable<Integer> {
  /** A node sends nothing while it counts the nodes of a large list or stream. */
  private static final Duration SILENCE_TIMEOUT = Duration.ofMinutes(15);

  private final Surroundings surroundings;

  @Mixin private final ManagerOptions manager = new ManagerOptions();

  @Mixin private final LoginOptions login = new LoginOptions();

  @Mixin private final OutputOptions output = new OutputOptions();

  @Parameters(index = "0", paramLabel = "TABLE", description = "Name of the table, or a redis://, rediss:// or pika:// URL.") private String table = "";

  @Parameters(index = "1", paramLabel = "TARGET", description = "The RDB file to write, or a server: redis://[user:password@]host:port[/db].") private String destination = "";

  @Mixin private final ServerExport server = new ServerExport();

  @Option(names = "--password", paramLabel = "PASSWORD", description = "The password. It is saved in the shell history; prefer --password-file.") private @Nullable String password;

  @Option(names = "--no-field-ttls", description = "Leave out the expiry times of hash fields, which Valkey and Redis before 7.4 cannot load.") private boolean noFieldTtls;

  private long shownAtNanos;

  public ExportCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ApiException {
    Libraries.quiet();
    Screen screen = output.screen(surroundings);
    if (destination.contains("://") || (server.isUsed() && RedisAddress.isAddress(destination))) {
      return exportToServer(screen);
    }
    if (server.isUsed()) {
      throw new ParameterException(manager.command.commandLine(),
          "--follow, --replace, --dry-run, --verify, --rate, --state and --target-* need a server as the target: redis://host:port");
    }
    Path file = Path.of(destination);
    download(target(file), screen).show(screen, source().label(), file);
    return ExitCode.OK;
  }

  private int exportToServer(Screen screen) throws IOException, InterruptedException, ApiException {
    RedisAddress address;
    MirrorOptions options;
    try {
      address = server.address(destination, surroundings);
      options = server.options(noFieldTtls ? FieldTtls.DROP : FieldTtls.KEEP);
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(manager.command.commandLine(), wrong.getMessage());
    }
    try (Conversation conversation = source().connect(password)) {
      Tally tally = new Tally(OnRefusal.GO_ON);
      conversation.connected().replyTimeout(Connector.REPLY_TIMEOUT);
      List<String> indexes = searchIndexes(conversation.connected());
      if (indexes != null) {
        indexes.forEach(index -> tally.skipped().add("search index definitions", 1, index));
      }
      return server.run(conversation, source().label(), address, options, screen, tally);
    }
  }

  private TableLogin source() {
    return new TableLogin(surroundings, manager, login, table);
  }

  private ExportReport download(Path target, Screen screen)
      throws IOException, InterruptedException, ApiException {
    try (Conversation conversation = source().connect(password);
        Progress progress = new Progress(screen)) {
      RedisConnection connection = conversation.connected();
      connection.replyTimeout(SILENCE_TIMEOUT);
      // A user may have SYNC without DBSIZE.
      long expectedKeys = connection.call("DBSIZE") instanceof RedisReply.Int(long keys) ? keys : 0;
      Duration interval = Duration.ofMillis(screen.traits().errIsTerminal() ? 200 : 5000);
      long beganNanos = System.nanoTime();
      shownAtNanos = beganNanos;
      List<String> indexes = searchIndexes(connection);
      FieldTtls fieldTtls = noFieldTtls ? FieldTtls.DROP : FieldTtls.KEEP;
      RdbDownload.Totals totals = new RdbDownload(connection, received -> {
        if (System.nanoTime() - shownAtNanos > interval.toNanos()) {
          shownAtNanos = System.nanoTime();
          progress.waiting("exporting " + source().label() + " "
              + progress(received, expectedKeys, Duration.ofNanos(shownAtNanos - beganNanos)));
        }
      }).save(target, fieldTtls);
      return new ExportReport(totals, fieldTtls, indexes);
    } catch (RedisTrouble refused) {
      throw TableLogin.failure(String.valueOf(refused.getMessage()));
    }
  }

  static String progress(RdbDownload.Totals received, long expectedKeys, Duration elapsed) {
    return (expectedKeys < received.keys()
        ? String.valueOf(received.keys())
        : Progress.bar(received.keys(), expectedKeys)) + " keys, " + Cells.bytes(received.bytes()) + ", "
        + Cells.bytes(received.bytes() * 1000 / Math.max(1, elapsed.toMillis())) + "/s";
  }

  /** Null if the table refuses to list them. A table that has no search commands has no indexes. */
  private static @Nullable List<String> searchIndexes(RedisConnection connection) throws IOException {
    RedisReply reply = connection.call("FT._LIST");
    if (reply.isError()) {
      return reply.text().matches("(?s).*(needs feature level|unknown command).*") ? List.of() : null;
    }
    return reply.items().stream().map(RedisReply::text).sorted().toList();
  }

  /** The final rename must not replace a device, a pipe or a symbolic link. */
  private Path target(Path file) throws IOException {
    Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
    if (file.toString().equals("-") || (Files.exists(target) && !Files.isRegularFile(target))) {
      throw new ParameterException(manager.command.commandLine(), file + " is not a regular file");
    }
    if (!Files.isDirectory(Objects.requireNonNull(target.getParent()))) {
      throw new ParameterException(manager.command.commandLine(),
          "there is no directory " + target.getParent());
    }
    return target;
  }
}
