package io.pika.tests.bench;

import io.pika.tests.bench.server.Builds;
import io.pika.tests.bench.server.Deployment;
import io.pika.tests.bench.server.Workplace;
import io.pika.tests.bench.serverless.SearchCases;
import io.pika.tests.bench.serverless.TenantCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "search", mixinStandardHelpOptions = true, sortOptions = false, description = "Measure JSON beside strings, and approximate vector search beside the exact scan.")
final class SearchCommand extends RoundsCommand {
  @Option(names = "--vectors", paramLabel = "N", split = ",", defaultValue = "10000,100000", description = "Sizes of the index. Default: ${DEFAULT-VALUE}.") private List<Integer> sizes = List
      .of();
  @Option(names = "--on", paramLabel = "DEPLOYMENT", defaultValue = "dedicated", description = "dedicated, shared or standalone. Default: ${DEFAULT-VALUE}.") private Deployment deployment = Deployment.DEDICATED;
  @Option(names = "--baseline", paramLabel = "BUILD", description = "Also measure this git revision or built checkout.") private String baseline = "";
  @Option(names = "--no-json", description = "Measure only vectors.") private boolean withoutJson;

  SearchCommand(Surroundings surroundings) {
    super(surroundings);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    check(sizes.stream().allMatch(size -> size > 0 && size % 100 == 0), "--vectors must be multiples of 100");
    Optional<Path> build = baseline.isEmpty()
        ? Optional.empty()
        : Optional.of(new Builds(surroundings.root()).obtain(baseline));
    begin();
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      TenantCluster cluster = TenantCluster.start("pika", surroundings.root(), deployment, workplace);
      Optional<TenantCluster> old = build.isEmpty()
          ? Optional.empty()
          : Optional.of(TenantCluster.start("baseline", build.get(), deployment, workplace));
      SearchCases cases = new SearchCases(cluster, old, this::table);
      cases.prepare();
      if (!withoutJson) {
        cases.json();
      }
      for (int size : sizes) {
        cases.vectors(size);
      }
    }
    return 0;
  }
}
