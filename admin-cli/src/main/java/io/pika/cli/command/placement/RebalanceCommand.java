package io.pika.cli.command.placement;

import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "rebalance", mixinStandardHelpOptions = true, description = {
    "Rebalance slots across nodes with as few moves as possible.",
    "Tables stay online. A slot's replicas stay on separate nodes and span as many zones as before."}, footer = {
        "",
        "Examples:", "  ./pika rebalance --dry-run      # show the planned moves",
        "  ./pika rebalance                # after adding or undraining a node",
        "  ./pika rebalance shop           # only one table"})
public final class RebalanceCommand implements Callable<Integer> {
  private final Surroundings surroundings;

  @Mixin private ManagerOptions manager = new ManagerOptions();
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private MoveOptions move = new MoveOptions();

  @Parameters(paramLabel = "TABLE", arity = "0..*", description = "Tables to rebalance. Default: all.") private List<String> tables = List
      .of();

  public RebalanceCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    return move.carryOut(manager.api(surroundings), output.screen(surroundings), "/rebalance",
        tables.isEmpty() ? Map.of() : Map.of("tables", tables), "the slots are balanced across the nodes");
  }
}
