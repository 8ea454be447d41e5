package io.pika.tests.tenant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Limits;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.QuotaReply;
import io.pika.core.rpc.QuotaReport;
import io.pika.core.rpc.UsageBatch;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.manager.control.usage.QuotaShares;
import io.pika.node.quota.ConnectionMeter;
import io.pika.node.quota.Meters;
import io.pika.node.quota.UsageReporter;
import io.pika.proxy.protocol.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two gateways' real meters and the manager's real shares, on a simulated clock. */
class RateLimitSimTest {
  private static final int RATE = 2000;
  private static final int FLOOD = 10 * RATE;

  private long nowMs;
  private @Nullable QuotaShares manager = new QuotaShares();
  private final Topology topology = topology();
  private final Gateway first = new Gateway(1);
  private final Gateway second = new Gateway(2);

  /** The gateways use different tables of one tenant. */
  private static Topology topology() {
    Topology topology = new Topology();
    List<Table> tables = Stream.of(1, 2)
        .map(id -> new Table(id, "acme/db" + id, 1, TableState.READY, false, "",
            List.of(new SlotRange(0, 0, 1, 1, List.of(1)))).with(new Tenancy(1, id, Limits.NONE)))
        .toList();
    List<NodeInfo> nodes = Stream.of(1, 2).map(id -> new NodeInfo(id, "127.0.0.1", 1, 2, 3, "")).toList();
    topology.apply(new TopologyChange(1, 0, true, nodes, tables, List.of(), List.of(), List.of(),
        new ClusterConfig(FeatureLevel.MAX, List.of()))
        .withTenants(List.of(
            new Tenant(1, "acme", "", Limits.of(Map.of("requestUnitsPerSecond", (long) RATE)), List.of())),
            List.of()));
    return topology;
  }

  private long nowNanos() {
    return nowMs * 1_000_000;
  }

  private final class Gateway implements UsageReporter.Manager {
    final int id;
    final ConnectionMeter client;
    final UsageReporter reporter;
    long costPerRequest = 1;
    long used;
    double backlog;

    Gateway(int id) {
      Meters meters = new Meters(topology, new Meters.Options(true, Duration.ofSeconds(1)),
          RateLimitSimTest.this::nowNanos);
      this.id = id;
      this.client = meters.connect(() -> id);
      this.reporter = new UsageReporter(meters, new UsageReporter.Connections(Map::of, Map::of, (_, _) -> {}),
          this, () -> nowMs);
    }

    void step(int requestsPerSecond) {
      backlog = Math.min(100, backlog + requestsPerSecond / 1000.0);
      client.read(nowNanos());
      while (backlog >= 1 && client.prepare()
          && client.admit(Command.GET, 20) == ConnectionMeter.Verdict.RUN) {
        client.settle(client.takePrepaid(), costPerRequest);
        used += costPerRequest;
        backlog--;
      }
      client.flush();
      if (nowMs % 1000 == 370L * id) {
        reporter.tick();
      }
    }

    @Override
    public Optional<QuotaReply> share(QuotaReport report) {
      if (manager == null) {
        return Optional.empty();
      }
      manager.expire(nowNanos());
      return Optional.of(manager.exchange(report.toBuilder().setNodeId(id).build(), nowNanos()).build());
    }

    @Override
    public boolean record(UsageBatch batch) {
      return manager != null;
    }
  }

  /** Returns the request units per second of both gateways together. */
  private double run(int seconds, int firstDemand, int secondDemand) {
    first.used = 0;
    second.used = 0;
    for (long endMs = nowMs + seconds * 1000L; nowMs < endMs; nowMs++) {
      first.step(firstDemand);
      second.step(secondDemand);
    }
    return (double) (first.used + second.used) / seconds;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20, 200, 900, 1500, FLOOD})
  void theLimitHoldsUnderSkewAndTheSmallerDemandGetsItsFairShare(int demand) {
    assertThat(run(30, FLOOD, demand)).as("with the initial burst").isCloseTo(RATE, withinPercentage(10));
    assertThat(run(10, FLOOD, demand)).isCloseTo(RATE, withinPercentage(3));
    assertThat(second.used / 10.0).isCloseTo(Math.min(demand, RATE / 2), withinPercentage(5));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5, 20})
  void movingBetweenGatewaysNeitherGainsNorLoses(int seconds) {
    double mean = IntStream.range(0, 40)
        .mapToDouble(turn -> run(seconds, turn % 2 * FLOOD, (1 - turn % 2) * FLOOD)).average().orElseThrow();
    assertThat(mean).isCloseTo(RATE, withinPercentage(10));
  }

  @Test
  void demandWithinTheLimitIsServed() {
    assertThat(run(30, 1700, 100)).isCloseTo(1800, withinPercentage(0.1));
  }

  @Test
  void largeRepliesAreChargedOnce() {
    first.costPerRequest = 3L * RATE;
    assertThat(run(120, FLOOD, FLOOD)).isCloseTo(RATE, withinPercentage(10));
  }

  @Test
  void theLimitHoldsWhileTheManagerIsAwayAndAfterItsRestart() {
    run(10, FLOOD, 20);
    manager = null;
    assertThat(run(30, FLOOD, FLOOD)).isCloseTo(RATE, withinPercentage(10));
    manager = new QuotaShares();
    assertThat(run(30, 20, FLOOD)).isCloseTo(RATE, withinPercentage(10));
  }

  @Test
  void aSoleGatewayKeepsTheWholeRateWithoutAManager() {
    run(10, FLOOD, 0);
    manager = null;
    assertThat(run(30, FLOOD, 0)).isCloseTo(RATE, withinPercentage(3));
  }

  @Test
  void gatewaysThatNeverHadAShareDivideTheLimit() {
    manager = null;
    run(10, 0, 0);
    assertThat(run(30, FLOOD, FLOOD)).isCloseTo(RATE, withinPercentage(10));
  }

  @Test
  void anEndlessPipelineIsDelayedAndThenRefusedAtABoundedRate() {
    ConnectionMeter client = first.client;
    List<Long> refusedAtMs = new ArrayList<>();
    for (; nowMs < 11_000; nowMs++) {
      while (client.prepare()) {
        ConnectionMeter.Verdict verdict = client.admit(Command.GET, 20);
        if (verdict == ConnectionMeter.Verdict.RUN) {
          first.used += client.takePrepaid();
        } else if (verdict == ConnectionMeter.Verdict.REFUSE) {
          client.rejected();
          refusedAtMs.add(nowMs);
        }
      }
    }
    assertThat(refusedAtMs).startsWith(1000L).hasSizeBetween(10_000, 11_100);
    assertThat(first.used).isCloseTo(12L * RATE, withinPercentage(1));
  }
}
