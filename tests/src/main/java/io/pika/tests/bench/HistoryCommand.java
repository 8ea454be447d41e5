package io.pika.tests.bench;

import io.pika.tests.bench.server.Deployment;
import io.pika.tests.bench.server.Workplace;
import io.pika.tests.bench.serverless.HistoryCases;
import io.pika.tests.bench.serverless.TenantCluster;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "history", mixinStandardHelpOptions = true, sortOptions = false, description = "Measure the change feed, and the first read in the past.")
final class HistoryCommand extends RoundsCommand {
  @Option(names = "--keys", paramLabel = "N", split = ",", defaultValue = "100000,1000000", description = "Sizes of the table. Default: ${DEFAULT-VALUE}.") private List<Integer> sizes = List
      .of();
  @Option(names = "--on", paramLabel = "DEPLOYMENT", defaultValue = "dedicated", description = "dedicated, shared or standalone. Default: ${DEFAULT-VALUE}.") private Deployment deployment = Deployment.DEDICATED;

  HistoryCommand(Surroundings surroundings) {
    super(surroundings);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    check(sizes.stream().allMatch(size -> size > 0), "--keys must be positive");
    begin();
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      HistoryCases cases = new HistoryCases(
          TenantCluster.start("pika", surroundings.root(), deployment, workplace), this::table);
      cases.prepare();
      for (int size : sizes) {
        cases.measure(size);
      }
    }
    return 0;
  }
}
