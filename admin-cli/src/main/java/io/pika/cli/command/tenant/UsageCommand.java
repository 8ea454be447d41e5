package io.pika.cli.command.tenant;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Screen;
import io.pika.cli.tenant.UsageOutput;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(name = "usage", mixinStandardHelpOptions = true, description = {
    "Show hourly usage and cost, or the month's budget.",
    "Hours are in UTC, and those without usage are left out."}, footer = {"", "Examples:",
        "  ./pika usage acme --by table", "  ./pika usage acme --month",
        "  ./pika usage --from 2026-01-01 --to 2026-02-01 --csv > january.csv"})
public final class UsageCommand implements Callable<Integer> {
  enum Grouping {
    TENANT, TABLE
  }

  private final Surroundings surroundings;

  @Mixin private final ManagerOptions manager = new ManagerOptions();

  @Mixin private final OutputOptions output = new OutputOptions();

  @Parameters(paramLabel = "TENANT", arity = "0..1", description = "A tenant, or TENANT/TABLE. Default: all that the token can see; with --month, the token's tenant.") private @Nullable String subject;

  @Option(names = "--table", paramLabel = "NAME", description = "Only this table.") private @Nullable String table;

  @Option(names = "--from", paramLabel = "TIME", description = "Start, as an ISO 8601 time or date. Default: 24 hours before the end.") private @Nullable String from;

  @Option(names = "--to", paramLabel = "TIME", description = "End, exclusive. Default: now.") private @Nullable String to;

  @Option(names = "--by", paramLabel = "tenant|table", description = "One row per hour and tenant, or per hour and table. Default: tenant.") private @Nullable Grouping by;

  @Option(names = "--csv", description = "Print CSV with a header.") private boolean csv;

  @Option(names = "--store-requests", description = "Add columns for the object store's requests and their cost.") private boolean storeRequests;

  @Option(names = "--month", description = "Show one tenant's totals, budget and alerts for the current month.") private boolean month;

  public UsageCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ApiException {
    Map<String, String> query = query();
    if (month && (csv || !query.keySet().stream().allMatch("tenant"::equals))) {
      throw misuse("--month takes only a tenant");
    }
    if (csv && output.form != null) {
      throw misuse("give either --csv or --output");
    }
    if (csv && storeRequests) {
      query.put("storeRequests", "true");
    }
    StringJoiner parameters = new StringJoiner("&", "?", "").setEmptyValue("");
    query.forEach((name, value) -> parameters.add(name + "=" + ManagerApi.part(value)));
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    if (month) {
      UsageOutput.month(screen, api.get("/usage/month" + parameters));
    } else if (csv) {
      screen.out().print(api.get("/usage.csv" + parameters).asString(""));
      screen.out().flush();
    } else if (storeRequests) {
      UsageOutput.hoursWithStoreRequests(screen, api.get("/usage" + parameters));
    } else {
      UsageOutput.hours(screen, api.get("/usage" + parameters));
    }
    return ExitCode.OK;
  }

  private Map<String, String> query() {
    Map<String, String> query = new LinkedHashMap<>();
    if (subject != null) {
      query.put(subject.contains("/") ? "table" : "tenant", subject);
    }
    if (table != null && query.put("table", table) != null) {
      throw misuse("give either TENANT/TABLE or --table");
    }
    Optional.ofNullable(from).ifPresent(time -> query.put("from", time));
    Optional.ofNullable(to).ifPresent(time -> query.put("to", time));
    Optional.ofNullable(by).ifPresent(grouping -> query.put("by", grouping.name().toLowerCase(Locale.ROOT)));
    return query;
  }

  private ParameterException misuse(String problem) {
    return new ParameterException(output.command.commandLine(), problem);
  }
}
