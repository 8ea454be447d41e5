package io.pika.tests.bench;

import io.pika.tests.bench.server.Deployment;
import io.pika.tests.bench.server.Workplace;
import io.pika.tests.bench.serverless.SearchCases;
import io.pika.tests.bench.serverless.TenantCluster;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "search", mixinStandardHelpOptions = true, sortOptions = false, description = "Measure JSON beside strings, and approximate vector search beside the exact scan.")
final class SearchCommand extends RoundsCommand {
  @Option(names = "--vectors", paramLabel = "N", split = ",", defaultValue = "10000,100000", description = "Sizes of the index. Default: ${DEFAULT-VALUE}.") private List<Integer> sizes = List
      .of();
  @Option(names = "--on", paramLabel = "DEPLOYMENT", defaultValue = "dedicated", description = "dedicated, shared or standalone. Default: ${DEFAULT-VALUE}.") private Deployment deployment = Deployment.DEDICATED;

  SearchCommand(Surroundings surroundings) {
    super(surroundings);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    check(sizes.stream().allMatch(size -> size > 0 && size % 100 == 0), "--vectors must be multiples of 100");
    begin();
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      SearchCases cases = new SearchCases(
          TenantCluster.start("pika", surroundings.root(), deployment, workplace), this::table);
      cases.prepare();
      cases.json();
      for (int size : sizes) {
        cases.vectors(size);
      }
    }
    return 0;
  }
}
