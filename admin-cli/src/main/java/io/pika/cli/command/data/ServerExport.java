package io.pika.cli.command.data;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Surroundings;
import io.pika.cli.mirror.MirrorExport;
import io.pika.cli.mirror.MirrorOptions;
import io.pika.cli.mirror.MirrorSession;
import io.pika.cli.redis.Connector;
import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.shell.Conversation;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import io.pika.cli.source.Following;
import io.pika.cli.source.ImportResult;
import io.pika.cli.source.ImportTrouble;
import io.pika.cli.transfer.Choice;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.Tally;
import io.pika.core.text.SecretText;
import io.pika.proxy.rdb.FieldTtls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of an export to a running server, and the export itself. */
final class ServerExport {
  private static final int WORKERS = 4;
  private static final String DEFAULT_VERIFY = "1000";

  @Option(names = "--follow", description = "Keep the target server current until Ctrl-C.") private boolean follow;

  @Option(names = "--replace", description = "Overwrite the target server's keys, and delete those that the table does not have. Without it, the target must be empty.") private boolean replace;

  @Option(names = "--dry-run", description = "Check the table and the target server, without writing.") private boolean dryRun;

  @Option(names = "--verify", paramLabel = "N|N%", description = "Number or percentage of keys that are compared once more after the stop. 0 turns verification off. Default: "
      + DEFAULT_VERIFY + ".") private @Nullable String verify;

  @Option(names = "--rate", paramLabel = "KEYS", description = "Maximum keys per second for scanning. Default: no limit.") private long rate;

  @Option(names = "--state", paramLabel = "FILE", description = "Checkpoint file for resuming. Default: pika-export-HASH.state in the working directory.") private @Nullable Path state;

  @Option(names = "--target-password-file", paramLabel = "FILE", description = "File with the target server's password. Default: PIKA_TARGET_PASSWORD.") private @Nullable Path passwordFile;

  @Option(names = "--target-ca-file", paramLabel = "FILE", description = "PEM file with CA certificates for a rediss:// target. Default: the Java trust store.") private @Nullable Path caFile;

  /** Whether any of the options is given. */
  boolean isUsed() {
    return follow || replace || dryRun || verify != null || rate != 0 || state != null || passwordFile != null
        || caFile != null;
  }

  /** Throws {@link IllegalArgumentException} with a message for the user. */
  RedisAddress address(String url, Surroundings surroundings) throws IOException {
    return RedisAddress.parse(url).trusting(caFile).withPassword(
        SecretText.find(passwordFile, surroundings.environment(), "PIKA_TARGET_PASSWORD").orElse(null));
  }

  /** Throws {@link IllegalArgumentException} with a message for the user. */
  MirrorOptions options(FieldTtls fieldTtls) {
    if (rate < 0) {
      throw new IllegalArgumentException("--rate must not be negative");
    }
    VerifyOption sample = VerifyOption.parse(Objects.requireNonNullElse(verify, DEFAULT_VERIFY));
    return new MirrorOptions(new Choice(OptionalLong.of(0), null),
        follow ? Following.UNTIL_STOPPED : Following.UNTIL_CAUGHT_UP, WORKERS, rate, sample.keys(),
        sample.share(),
        fieldTtls, false);
  }

  /** Returns the exit code. */
  int run(Conversation table, String label, RedisAddress target, MirrorOptions options, Screen screen,
      Tally tally)
      throws IOException, InterruptedException {
    Connector connector = () -> {
      RedisConnection connection = table.duplicate().connected();
      connection.replyTimeout(Connector.REPLY_TIMEOUT);
      return connection;
    };
    String user = table.node().user();
    MirrorExport export = new MirrorExport(label + (user == null ? "" : " as " + user), table.node(),
        connector,
        target, replace, state);
    Meter meter = new Meter();
    long began = System.nanoTime();
    try (Stop stop = new Stop(screen, options.following(),
        () -> "the target is not verified; run the same command to resume");
        ImportWatch watch = new ImportWatch(screen, tally, meter)) {
      ImportResult result = dryRun
          ? export.dryRun(options, tally)
          : export.run(options, new MirrorSession(tally, meter, stop, screen::hint));
      watch.close();
      if (dryRun && screen.form() != OutputForm.JSON) {
        tally.notes().forEach(screen::say);
      } else {
        new ImportReport(new ImportReport.Subject(label, "target", target, dryRun), result,
            System.nanoTime() - began).show(screen);
      }
      return result.isGood() ? ExitCode.OK : ExitCode.FAILED;
    } catch (ImportTrouble refusal) {
      screen.hint("pika: " + refusal.getMessage());
      return ExitCode.REFUSED;
    }
  }
}
