package io.pika.node.gateway.readrouting;

import static io.pika.node.gateway.readrouting.SimulatedReplicas.CLASSIC;
import static io.pika.node.gateway.readrouting.SimulatedReplicas.SERVERLESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.ReadConsistency;
import io.pika.core.model.Table;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplyReader;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Pipelined clients against replicas that lag and fail. Each level must show exactly the anomalies that it allows. */
class ReadRoutingSimTest {
  private enum Anomaly {
    STALE, UNCOMMITTED, OUT_OF_ORDER, SAW_LATER_WRITE
  }

  private final Set<Anomaly> anomalies = EnumSet.noneOf(Anomaly.class);
  private SimulatedReplicas world = new SimulatedReplicas(0);

  private final class Client {
    private final ReadPipeline.Context context;
    private final ReadOrder order = new ReadOrder(
        new ReadPipeline(world.router, world.loop::add, this::fallBack));
    /** The index that each request saw or wrote; -1 until its reply. */
    private final List<Long> replies = new ArrayList<>();
    private final BitSet writes = new BitSet();
    private int answered;

    Client(Table table, ReadConsistency level) {
      context = new ReadPipeline.Context(table, level, 2);
    }

    void write() {
      if (order.other(answered) == ReadOrder.Target.LEADER) {
        writes.set(replies.size());
        world.logged++;
        world.readLeader(expect());
      }
    }

    void read() {
      ReadOrder.Target target = order.read(replies.size() + 1, answered);
      if (target == ReadOrder.Target.LEADER) {
        world.readLeader(expect());
      } else if (target == ReadOrder.Target.REPLICA) {
        LongConsumer place = expect();
        order.pipeline().add(context,
            new PendingRead(0, Request.of("GET", "key" + world.random.nextInt(100)), reply -> {
              if (ReplyReader.open(reply) instanceof Reply.Int(long index)) {
                place.accept(index);
              }
            }));
      }
    }

    private void fallBack(List<PendingRead> reads, Runnable done) {
      world.readLeader(index -> {
        reads.forEach(read -> read.sink().reply(Reply.of(index)));
        done.run();
      });
    }

    private LongConsumer expect() {
      int place = replies.size();
      long committedBefore = world.committed;
      replies.add(-1L);
      return index -> {
        assertThat(replies.set(place, index)).as("answered once").isEqualTo(-1);
        note(Anomaly.STALE, index < committedBefore);
        note(Anomaly.UNCOMMITTED, index > world.committed);
        for (; answered < replies.size() && replies.get(answered) >= 0; answered++) {
          long step = replies.get(answered) - (answered == 0 ? 0 : replies.get(answered - 1));
          note(Anomaly.OUT_OF_ORDER, step < 0);
          note(Anomaly.SAW_LATER_WRITE, writes.get(answered) && step <= 0);
        }
      };
    }
  }

  private void note(Anomaly anomaly, boolean happened) {
    if (happened) {
      anomalies.add(anomaly);
    }
  }

  private Set<Anomaly> run(Table table, ReadConsistency level) {
    anomalies.clear();
    for (int seed = 0; seed < 6; seed++) {
      world = new SimulatedReplicas(seed);
      world.failureRate = seed % 2 * 0.02;
      List<Client> clients = Stream.generate(() -> new Client(table, level)).limit(4).toList();
      for (int i = 0; i < 10_000; i++) {
        Client client = clients.get(world.random.nextInt(clients.size()));
        switch (world.random.nextInt(40)) {
          case 0 -> client.write();
          case 1, 2 -> IntStream.rangeClosed(0, world.random.nextInt(6)).forEach(_ -> client.read());
          case 3 -> world.logged += seed / 2;
          default -> world.step();
        }
      }
      world.settle();
      clients.forEach(client -> assertThat(client.replies).doesNotContain(-1L));
      assertThat(world.router.metrics.answered.sum()).as("seed %d", seed).isGreaterThan(500);
      assertThat(world.router.metrics.fallbacks.sum() > 0).as("seed %d falls back", seed)
          .isEqualTo(world.failureRate > 0);
    }
    return anomalies;
  }

  @Test
  void strongReadsShowNoAnomaly() {
    assertThat(run(SERVERLESS, ReadConsistency.STRONG)).isEmpty();
    assertThat(run(CLASSIC, ReadConsistency.STRONG)).isEmpty();
  }

  @Test
  void sessionReadsMayMissOnlyTheWritesOfOthers() {
    assertThat(run(SERVERLESS, ReadConsistency.SESSION)).containsExactly(Anomaly.STALE);
    assertThat(run(CLASSIC, ReadConsistency.SESSION)).containsExactly(Anomaly.STALE);
  }

  @Test
  void eventualReadsNeedNoBarrierAndSeeNoLaterWrite() {
    assertThat(run(SERVERLESS, ReadConsistency.EVENTUAL)).containsExactly(Anomaly.STALE,
        Anomaly.OUT_OF_ORDER);
    assertThat(world.router.metrics.barriers.sum()).isZero();
    assertThat(run(CLASSIC, ReadConsistency.EVENTUAL)).containsExactly(Anomaly.STALE, Anomaly.UNCOMMITTED,
        Anomaly.OUT_OF_ORDER);
  }

  @Test
  void readsThatArriveDuringABarrierShareTheNext() {
    for (int i = 0; i < 100; i++) {
      new Client(SERVERLESS, ReadConsistency.STRONG).read();
      world.runLoop();
    }
    world.settle();
    assertThat(world.router.metrics.answered.sum()).isEqualTo(100);
    assertThat(world.router.metrics.barriers.sum()).isEqualTo(2);
  }

  @Test
  void quietTableIsReadDuringTheBarrier() {
    Client client = new Client(SERVERLESS, ReadConsistency.STRONG);
    client.read();
    world.settle();
    client.read();
    world.runLoop();
    assertThat(world.network).hasSize(2);
  }

  @Test
  void recordsOfALaterEpochDoNotConfirmADivergedTail() {
    Client client = new Client(CLASSIC, ReadConsistency.SESSION);
    client.read();
    world.settle();
    world.applied.put(SimulatedReplicas.SELF, 3L);
    world.logged = 5;
    world.leaderEpoch = 2;
    client.read();
    world.settle();
    assertThat(world.router.metrics.fallbacks.sum()).isOne();
    assertThat(client.replies).containsExactly(0L, 5L);
  }
}
