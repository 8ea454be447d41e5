package io.pika.node.compute.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.pika.core.rpc.LoadSample;
import io.pika.node.store.PageCaches;
import io.pika.node.store.api.stats.RemoteStats;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A unit is a tenth of a core, and a command takes 1 ms of simulated CPU time. */
class ThrottleTest {
  private static final int LIMITED = 1;
  private static final int UNLIMITED = 2;
  private static final long MS = 1_000_000;

  private final FakeNode node = new FakeNode();
  private final NodeCapacity capacity = new NodeCapacity(
      new NodeCapacity.Options(1, new CapacityUnit(0.1, 1000), 2, 0), node,
      () -> node.cpuMs * MS, () -> node.nowMs * MS);
  private final PeerService.Session session = new Throttle((_, _, _) -> node, capacity, node).connected(1,
      Runnable::run, () -> true);
  private final List<Integer> refusedSlots = new ArrayList<>();

  ThrottleTest() {
    resize(1);
  }

  @Test
  void throughputFollowsTheUnitsAndThrottledTimeCountsAsDemand() {
    assertThat(saturate(LIMITED, 10_000)).isBetween(1000, 1100);
    LoadSample sample = sample(LIMITED);
    assertThat(sample.getUsedUnits()).isBetween(1.0, 1.1);
    assertThat(sample.getDemandUnits()).isBetween(1.8, 2.1);
    assertThat(sample.getReadsPerSecond()).isPositive();
    assertThat(sample.getWritesPerSecond()).isZero();
    resize(2.5);
    assertThat(saturate(LIMITED, 10_000)).isBetween(2500, 2700);
    resize(0);
    assertThat(saturate(LIMITED, 10_000)).isEqualTo(10_000);
  }

  @Test
  void aTableIsNeitherDelayedNorChargedForItsNeighbour() {
    exhaust();
    assertThat(saturate(UNLIMITED, 10_000)).isEqualTo(10_000);
    capacity.report();
    send(LIMITED, 0);
    Runnable end = capacity.longCommandStarted(UNLIMITED);
    node.cpuMs += 1000;
    node.advance(1000);
    end.run();
    assertThat(sample(LIMITED).getUsedUnits()).isLessThan(0.01);
  }

  @Test
  void delayedRequestsRunInOrderBeforeTheyTimeOut() {
    exhaust();
    List.of(3, 1, 2).forEach(slot -> send(LIMITED, slot));
    node.advance(Throttle.MAX_DELAY_MS - 1);
    assertThat(node.slots).containsExactly(0);
    node.advance(1);
    assertThat(node.slots).containsExactly(0, 3, 1, 2);
  }

  @Test
  void aDelayedRequestDoesNotOvertakeARefusedOne() {
    exhaust();
    send(LIMITED, 0);
    send(LIMITED, 1);
    node.answers.getFirst().refuse(PeerStatus.NOT_LEADER, 0);
    node.advance(Throttle.MAX_DELAY_MS);
    assertThat(node.slots).containsExactly(0, 1);
    assertThat(refusedSlots).containsExactly(0, 0);
  }

  @Test
  void theWorkOfAWakeIsNeitherThrottledNorReported() {
    capacity.resize(Map.of(LIMITED, 1.0), Set.of(LIMITED));
    assertThat(saturate(LIMITED, 1000)).isEqualTo(1000);
    resize(1);
    assertThat(sample(LIMITED).getDemandUnits()).isZero();
    assertThat(capacity.isExhausted(LIMITED)).isFalse();
  }

  @Test
  void aReadThatOutlastsItsSampleStillCountsAsARead() {
    exhaust();
    assertThat(sample(LIMITED).getReadsPerSecond()).isEqualTo(1);
    node.advance(1000);
    assertThat(sample(LIMITED).getReadsPerSecond()).isPositive();
  }

  @Test
  void aClosedConnectionDropsItsDelayedRequests() {
    exhaust();
    send(LIMITED, 1);
    session.closed();
    node.advance(Throttle.MAX_DELAY_MS);
    assertThat(node.slots).containsExactly(0);
    assertThat(refusedSlots).containsExactly(1);
  }

  @Test
  void onlyAThrashingCacheAsksForMoreAndItsDemandFadesSlowly() {
    node.stats = new RemoteStats(1000, 8000, 0, 500, 0, 0, 0, 0, 0, 0);
    node.advance(1000);
    assertThat(sample(LIMITED).getCacheUnits()).isZero();
    assertThat(node.cacheLimits).isEqualTo(Map.of(LIMITED, 1000L, UNLIMITED, Long.MAX_VALUE));
    node.stats = new RemoteStats(1000, 8000, 0, 1000, 500, 0, 0, 0, 0, 0);
    node.advance(1000);
    assertThat(sample(LIMITED).getCacheUnits()).isEqualTo(1.25);
    node.advance(3_600_000);
    assertThat(sample(LIMITED).getCacheUnits()).isEqualTo(0.625);
  }

  private LoadSample sample(int table) {
    return capacity.report().getTablesOrThrow(table);
  }

  private void resize(double units) {
    capacity.resize(Map.of(LIMITED, units, UNLIMITED, 0.0), Set.of());
  }

  private void exhaust() {
    node.cpuMs += 1000;
    node.advance(1000);
    send(LIMITED, 0);
  }

  /** One client sends a command as soon as the previous one has run. Returns how many it sent. */
  private int saturate(int table, int millis) {

    node.slots.clear();
    int sent = 0;
    for (int i = 0; i < millis; i++) {
      if (node.slots.size() >= sent) {
        sent++;
        send(table, 0);
      }
      node.advance(1);
    }
    return sent;
  }

  private void send(int table, int slot) {
    session.request(
        new PeerRequest(table, slot, slot, 1, PeerRequest.Order.NEXT, 2, 5000,
            Request.of("GET", "key").raw()),
        new Refusals(slot, refusedSlots));
    session.batchEnd();
  }

  private record Refusals(int slot, List<Integer> slots) implements PeerService.Answer {
    @Override
    public void reply(ByteBuf reply) {
      throw new AssertionError();
    }

    @Override
    public void reply(Reply reply, int protocol) {
      throw new AssertionError();
    }

    @Override
    public void continues(long reply, ByteBuf bytes) {
      throw new AssertionError();
    }

    @Override
    public void refuse(PeerStatus status, long epoch) {
      slots.add(slot);
    }
  }

  private static final class FakeNode implements PeerService.Session, PeerTimer, PageCaches {
    final List<Integer> slots = new ArrayList<>();
    final List<PeerService.Answer> answers = new ArrayList<>();
    final Map<Integer, Long> cacheLimits = new HashMap<>();
    private final List<Integer> batch = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    RemoteStats stats = RemoteStats.NONE;
    long nowMs;
    long cpuMs;

    void advance(long millis) {
      nowMs += millis;
      List<Runnable> due = List.copyOf(timers);
      timers.clear();
      due.forEach(Runnable::run);
    }

    @Override
    public void request(PeerRequest request, PeerService.Answer answer) {
      assertThat(request.command().readerIndex()).isZero();
      request.command().release();
      batch.add(request.slotFrom());
      answers.add(answer);
    }

    @Override
    public void batchEnd() {
      cpuMs += batch.size();
      slots.addAll(batch);
      batch.clear();
    }

    @Override
    public void room() {
      batchEnd();
    }

    @Override
    public void closed() {
      batch.clear();
    }

    @Override
    public long nowMs() {
      return nowMs;
    }

    @Override
    public void after(long delayMs, Runnable task) {
      timers.add(task);
    }

    @Override
    public void limit(int table, long bytes) {
      cacheLimits.put(table, bytes);
    }

    @Override
    public RemoteStats stats(int table) {
      return stats;
    }
  }
}
