package io.pika.cli.command.monitoring;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.LivePage;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "top", mixinStandardHelpOptions = true, description = {
    "Show live traffic, alerts and the busiest nodes and tables.",
    "Refreshes every second. Press o, l, m, d, k or n to sort by operations, latency, memory, disk, keys or"
        + " name, and q to quit. Prints once if the output is not a terminal."})
public final class TopCommand implements Callable<Integer> {
  private static final long BETWEEN_LOOKS_MS = 1000;
  private static final int TABLES = 100;
  private static final String KEYS = "sorted by %s; o ops, l latency, m memory, d disk, k keys, n name, q quit";

  private final Surroundings surroundings;

  @Mixin private final ManagerOptions manager = new ManagerOptions();

  @Mixin private final OutputOptions output = new OutputOptions();

  @Option(names = "--once", description = "Print once and exit.") private boolean once;

  @Option(names = "--sort", paramLabel = "WHAT", description = "Sort column: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.") private TopPage.Order order = TopPage.Order.OPERATIONS;

  public TopCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ApiException {
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    ObjectNode picture = look(api);
    if (screen.form() == OutputForm.JSON) {
      screen.json(picture);
    } else if (once || !screen.traits().inIsTerminal() || !screen.traits().outIsTerminal()) {
      new TopPage(picture, order).lines(screen.traits().columns(), 0).forEach(screen::say);
    } else {
      watch(api, picture);
    }
    return ExitCode.OK;
  }

  /** A manager that is silent for a while is said to be so; the figures of before stay. */
  private void watch(ManagerApi api, ObjectNode first) throws IOException, InterruptedException {
    ObjectNode picture = first;
    String silence = "";
    try (LivePage page = new LivePage()) {
      while (true) {
        draw(page, picture, silence);
        int key = page.key(BETWEEN_LOOKS_MS);
        if (key == 'q') {
          return;
        }
        if (key != LivePage.NOTHING) {
          order = Stream.of(TopPage.Order.values()).filter(each -> each.key == key).findFirst().orElse(order);
          continue;
        }
        try {
          picture = look(api);
          silence = "";
        } catch (ApiException trouble) {
          silence = "out of date: " + trouble.getMessage();
        }
      }
    }
  }

  private void draw(LivePage page, ObjectNode picture, String silence) {
    List<String> lines = new ArrayList<>(new TopPage(picture, order).lines(page.columns(), page.rows() - 1));
    String last = silence.isEmpty() ? KEYS.formatted(order.name().toLowerCase(Locale.ROOT)) : silence;
    while (lines.size() < page.rows() - 1) {
      lines.add("");
    }
    lines.add(last.substring(0, Math.min(last.length(), page.columns() - 1)));
    page.draw(lines);
  }

  private static ObjectNode look(ManagerApi api) throws ApiException, InterruptedException {
    ObjectNode picture = JsonMapper.shared().createObjectNode();
    picture.set("cluster", api.get("/cluster"));
    picture.set("alerts", api.get("/alerts").path("alerts"));
    picture.set("jobs", api.get("/jobs?limit=20").path("jobs"));
    picture.set("nodes", api.get("/nodes").path("nodes"));
    picture.set("tables", api.get("/tables?order=busiest&limit=" + TABLES).path("tables"));
    return picture;
  }
}
