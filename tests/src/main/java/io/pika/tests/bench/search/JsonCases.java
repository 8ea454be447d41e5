package io.pika.tests.bench.search;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.apps.Rounds;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.apps.Traffic;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.serverless.TenantCluster;
import io.pika.tests.bench.serverless.TenantCluster.Database;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** JSON beside strings, and a large document beside a small one. The baseline gets a column for the large one. */
public record JsonCases(SearchSetup setup) {
  private static final int DOCUMENTS = 10_000;

  public void run() throws IOException, InterruptedException {
    Rounds rounds = setup.tables().apply("1 KB, P16", columns("JSON", "string"));
    rounds.measure("write",
        side -> Traffic
            .pipelined((side.name().equals("JSON") ? "JSON.SET j:{key} $ " : "SET t:{key} ") + document(20)),
        DOCUMENTS, 1);
    rounds.measure("read",
        side -> Traffic.pipelined(side.name().equals("JSON") ? "JSON.GET j:{key} $" : "GET t:{key}"),
        DOCUMENTS, 1);
    for (TenantCluster each : setup.clusters()) {
      try (RespConnection client = each.connect(Database.MAIN)) {
        Activations.expect(RespValue.OK,
            client.call("JSON.MSET", "1MB", "$", document(18_000), "1KB", "$", document(20)));
      }
    }
    List<Side> sides = new ArrayList<>(columns("1MB", "1KB"));
    for (TenantCluster baseline : setup.clusters().subList(1, setup.clusters().size())) {
      sides.add(baseline.side(Database.MAIN));
    }
    setup.tables().apply("one client", sides).measure("changing one number",
        side -> Traffic
            .serial(
                "JSON.NUMINCRBY " + (side.name().equals("1KB") ? "1KB $.item10" : "1MB $.item9000") + ".n 1"),
        1, 1);
  }

  /** Two columns on this build's server. */
  private List<Side> columns(String first, String second) throws IOException {
    Side side = setup.clusters().getFirst().side(Database.MAIN);
    return Stream.of(first, second).map(name -> new Side(name, side.target(), side.database(), side.login()))
        .toList();
  }

  /** Twenty members make 1 KB. */
  private static String document(int members) {
    return IntStream.range(0, members)
        .mapToObj(i -> "\"item%d\":{\"name\":\"product-%d\",\"n\":%d,\"on\":true}".formatted(i, 1000 + i, i))
        .collect(Collectors.joining(",", "{", "}"));
  }
}
