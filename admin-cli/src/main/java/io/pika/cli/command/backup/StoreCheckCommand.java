package io.pika.cli.command.backup;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Libraries;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.show.Column;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.objectstore.ObjectStores;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "check", mixinStandardHelpOptions = true, description = {
    "Test a bucket or directory, and print the settings for it. Needs no server.",
    "Uses this shell's AWS credentials, and deletes the few objects that it writes. Exits with 1 if no server can use the store."})
public final class StoreCheckCommand implements Callable<Integer> {
  private static final List<Column> COLUMNS = List.of(Column.of("check", "check"),
      Column.of("result", "result"),
      Column.of("detail", "detail"));

  @Mixin private final OutputOptions output = new OutputOptions();

  @Parameters(paramLabel = "URL", description = "s3://bucket/prefix, or a directory.") String location = "";

  @Option(names = "--s3-endpoint", paramLabel = "URL", description = "An S3-compatible server. Default: Amazon S3.") String endpoint = "";

  @Option(names = "--s3-region", paramLabel = "REGION", description = "Default: AWS_REGION, the AWS profile, or us-east-1.") String region = "";

  @Option(names = "--s3-ca-file", paramLabel = "FILE", description = "CA certificates for the server, in PEM.") Path caFile = Path
      .of("");

  private final Surroundings surroundings;

  public StoreCheckCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws LocalTrouble {
    Libraries.quiet();
    StoreReport report;
    String resolved;
    try (ObjectStore store = ObjectStores.open(location, endpoint, region, caFile)) {
      report = StoreReport.of(store);
      resolved = store.location();
    } catch (IllegalArgumentException malformed) {
      throw new LocalTrouble(String.valueOf(malformed.getMessage()));
    }
    ObjectNode json = JsonMapper.shared().createObjectNode().put("suits", report.suits().word());
    json.set("checks", JsonMapper.shared().valueToTree(report.lines()));
    if (report.suits() != StoreReport.Suits.NOTHING) {
      putSettings(json.putObject("settings").put("object-store", resolved), report);
    }
    Screen screen = output.screen(surroundings);
    screen.list(json, COLUMNS, json.path("checks"));
    screen.hint(report.suits().advice());
    if (screen.form() != OutputForm.JSON) {
      json.path("settings").forEachEntry((name, value) -> screen.hint("  " + name + ": " + value));
    }
    return report.suits() == StoreReport.Suits.NOTHING ? ExitCode.FAILED : ExitCode.OK;
  }

  private void putSettings(ObjectNode settings, StoreReport report) {
    if (!endpoint.isEmpty()) {
      settings.put("s3-endpoint", endpoint);
    }
    if (!region.isEmpty()) {
      settings.put("s3-region", region);
    }
    if (!caFile.toString().isEmpty()) {
      settings.put("s3-ca-file", caFile.toAbsolutePath().toString());
    }
    if (report.suits() == StoreReport.Suits.STANDALONE) {
      settings.put("s3-single-writer", true);
    }
  }
}
