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

/** JSON beside strings, and a large document beside a small one. The baseline does what the first column does. */
public record JsonCases(SearchSetup setup) {
  private static final int DOCUMENTS = 10_000;

  public void run() throws IOException, InterruptedException {
    Rounds rounds = setup.tables().apply("1 KB, P16", columns("JSON", "string"));
    rounds.measure("write",
        side -> Traffic
            .pipelined(
                (side.name().equals("string") ? "SET t:{key} " : "JSON.SET j:{key} $ ") + document(20)),
        DOCUMENTS, 1);
    rounds.measure("read",
        side -> Traffic.pipelined(side.name().equals("string") ? "GET t:{key}" : "JSON.GET j:{key} $"),
        DOCUMENTS, 1);
    setup.tables().apply("1 KB, P16", columns("JSON")).measure("changing one number",
        Traffic.pipelined("JSON.NUMINCRBY j:{key} $.item10.n 1"), DOCUMENTS, 1);
    for (TenantCluster each : setup.clusters()) {
      try (RespConnection client = each.connect(Database.MAIN)) {
        Activations.expect(RespValue.OK,
            client.call("JSON.MSET", "1MB", "$", document(18_000), "1KB", "$", document(20)));
      }
    }
    setup.tables().apply("one client", columns("1MB", "1KB")).measure("changing one number",
        side -> Traffic
            .serial(
                "JSON.NUMINCRBY " + (side.name().equals("1KB") ? "1KB $.item10" : "1MB $.item9000") + ".n 1"),
        1, 1);
  }

  /** The named columns on this build's server, and one for the baseline. */
  private List<Side> columns(String... names) throws IOException {
    Side own = setup.clusters().getFirst().side(Database.MAIN);
    List<Side> sides = new ArrayList<>(
        Stream.of(names).map(name -> new Side(name, own.target(), own.database(), own.login())).toList());
    for (TenantCluster baseline : setup.clusters().subList(1, setup.clusters().size())) {
      sides.add(baseline.side(Database.MAIN));
    }
    return sides;
  }

  /** Twenty members make 1 KB. */
  private static String document(int members) {
    return IntStream.range(0, members)
        .mapToObj(i -> "\"item%d\":{\"name\":\"product-%d\",\"n\":%d,\"on\":true}".formatted(i, 1000 + i, i))
        .collect(Collectors.joining(",", "{", "}"));
  }
}
