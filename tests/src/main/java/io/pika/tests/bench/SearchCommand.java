package io.pika.tests.bench;

import io.pika.tests.bench.search.JsonCases;
import io.pika.tests.bench.search.SearchSetup;
import io.pika.tests.bench.search.TextCases;
import io.pika.tests.bench.search.VectorCases;
import io.pika.tests.bench.server.Builds;
import io.pika.tests.bench.server.Deployment;
import io.pika.tests.bench.server.Workplace;
import io.pika.tests.bench.serverless.TenantCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "search", mixinStandardHelpOptions = true, sortOptions = false, description = "Measure JSON beside strings, text search beside Lucene, and vector search beside Redis 8.8 and hnswlib at equal recall.", footer = {
    "", "Examples:", "  ./pika bench search --on standalone --parts text --baseline HEAD~1",
    "  ./pika bench search --on standalone --parts vectors --vectors 1000000 --rivals none"})
final class SearchCommand extends RoundsCommand {
  @Option(names = "--parts", paramLabel = "PART", split = ",", defaultValue = "json,text,vectors", description = "Default: ${DEFAULT-VALUE}.") private List<Part> parts = List
      .of();
  @Option(names = "--documents", paramLabel = "N", defaultValue = "500000", description = "Size of the text index. Default: ${DEFAULT-VALUE}.") private int documents;
  @Option(names = "--vectors", paramLabel = "N", split = ",", defaultValue = "100000,1000000", description = "Sizes of the vector index. Default: ${DEFAULT-VALUE}.") private List<Integer> sizes = List
      .of();
  @Option(names = "--rivals", paramLabel = "NAME", split = ",", defaultValue = "redis,hnswlib", description = "For vectors; none leaves them out. Default: ${DEFAULT-VALUE}.") private List<VectorCases.Rival> rivals = List
      .of();
  @Option(names = "--on", paramLabel = "DEPLOYMENT", defaultValue = "dedicated", description = "dedicated, shared or standalone. Default: ${DEFAULT-VALUE}.") private Deployment deployment = Deployment.DEDICATED;
  @Option(names = "--baseline", paramLabel = "BUILD", description = "Also measure this git revision or built checkout.") private String baseline = "";
  @Option(names = "--no-json", description = "Leave out the part json.") private boolean withoutJson;

  enum Part {
    JSON, TEXT, VECTORS
  }

  SearchCommand(Surroundings surroundings) {
    super(surroundings);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    check(documents > 0, "--documents must be positive");
    check(sizes.stream().allMatch(size -> size > 0 && size % 100 == 0), "--vectors must be multiples of 100");
    Optional<Path> build = baseline.isEmpty()
        ? Optional.empty()
        : Optional.of(new Builds(surroundings.root()).obtain(baseline));
    begin();
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      List<TenantCluster> clusters = new ArrayList<>();
      clusters.add(TenantCluster.start("pika", surroundings.root(), deployment, workplace));
      if (build.isPresent()) {
        clusters.add(TenantCluster.start("baseline", build.get(), deployment, workplace));
      }
      measure(new SearchSetup(clusters, workplace, this::table, surroundings.err()));
    }
    return 0;
  }

  private void measure(SearchSetup setup) throws IOException, InterruptedException {
    setup.prepare();
    if (parts.contains(Part.JSON) && !withoutJson) {
      new JsonCases(setup).run();
    }
    if (parts.contains(Part.TEXT)) {
      new TextCases(setup).run(documents);
    }
    if (parts.contains(Part.VECTORS)) {
      for (int size : sizes) {
        VectorCases.run(setup, size, rivals, surroundings.root());
      }
    }
  }
}
