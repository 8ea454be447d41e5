package io.pika.node.control.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.time.TimeoutClock;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.engine.spi.Verdict;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TopologyLeadershipTest {
  private static final int SELF = 3;
  private static final int ALONE = 1;
  private static final int SHARED = 2;

  private long nowNanos;
  private long version;
  private final Lease lease = new Lease(() -> nowNanos);
  private final EpochFences promises = new EpochFences();
  private final Topology topology = new Topology();
  private final TopologyLeadership leadership = new TopologyLeadership(topology, lease, promises, SELF);

  @BeforeEach
  void tables() {
    told(new Table(ALONE, "alone", 4, TableState.READY, false, "",
        List.of(new SlotRange(0, 3, 1, SELF, List.of(SELF)))));
    told(shared(1, SELF, 10));
  }

  private void told(Table table) {
    topology.apply(new TopologyChange(++version, false, List.of(), List.of(table), List.of(), List.of()));
  }

  private static Table shared(long epoch, int leader, long since) {
    return new Table(SHARED, "shared", 4, TableState.READY, false, "",
        List.of(new SlotRange(0, 3, epoch, leader, List.of(2, SELF), List.of(), since)));
  }

  private void lease(long ms) {
    lease.registeredAt(9);
    lease.extend(nowNanos, ms, ms);
  }

  @Test
  void oneReplicaIsServedWithoutALeaseAndSeveralAreNot() {
    assertThat(leadership.check(ALONE, 0, 1)).isEqualTo(Verdict.LEADS);
    assertThat(leadership.needsLease(ALONE, 0)).isFalse();
    assertThat(leadership.check(SHARED, 0, 1)).isEqualTo(Verdict.NOT_LEADER);
    assertThat(leadership.epoch(SHARED, 0)).isZero();
    lease(100);
    assertThat(leadership.check(SHARED, 0, 1)).isEqualTo(Verdict.LEADS);
    assertThat(leadership.needsLease(SHARED, 0)).isTrue();
    nowNanos += TimeUnit.MILLISECONDS.toNanos(100);
    assertThat(leadership.check(SHARED, 0, 1)).isEqualTo(Verdict.NOT_LEADER);
    assertThat(leadership.check(ALONE, 0, 1)).isEqualTo(Verdict.LEADS);
  }

  @Test
  void aRenewalConfirmsWhatRanBeforeAPauseUnlessTheSlotWasLedElsewhere() {
    version = 10;
    told(shared(1, SELF, 10));
    lease(100);
    long before = leadership.lease();
    assertThat(leadership.holds(before)).isTrue();
    nowNanos += TimeUnit.MINUTES.toNanos(1);
    CompletableFuture<Boolean> waiting = confirm(before, 0);
    assertThat(waiting).isNotDone();

    lease(100);
    assertThat(leadership.holds(before)).isFalse();
    assertThat(waiting.join()).isTrue();

    assertThat(promises.promise(SHARED, 4, 0, 2)).isTrue();
    assertThat(confirm(before, 0).join()).as("fenced").isFalse();
    told(shared(2, 2, version + 1));
    assertThat(confirm(before, 1).join()).as("led elsewhere").isFalse();
    told(shared(3, SELF, version + 1));
    assertThat(confirm(before, 1).join()).as("led here again").isFalse();
  }

  private CompletableFuture<Boolean> confirm(long number, int slot) {
    CompletableFuture<Boolean> hasLed = new CompletableFuture<>();
    leadership.confirm(number, SHARED, new int[]{slot}, hasLed::complete);
    return hasLed;
  }

  @Test
  void aRenewalThatArrivesTooLateToServeConfirmsOnlyWhatWaitedBeforeItsEnd() {
    AtomicLong clock = new AtomicLong();
    LeaseWaiters waiters = new LeaseWaiters(lease, TimeoutClock.of(clock::get));
    CompletableFuture<Boolean> earlier = new CompletableFuture<>();
    CompletableFuture<Boolean> later = new CompletableFuture<>();
    waiters.add(earlier::complete);
    long sentAt = nowNanos;
    nowNanos += TimeUnit.SECONDS.toNanos(10);
    waiters.add(later::complete);

    lease.extend(sentAt, 6000, 2000);
    assertThat(lease.isHeld()).isFalse();
    assertThat(earlier).succeedsWithin(1, TimeUnit.MINUTES).isEqualTo(true);

    nowNanos++;
    lease.drop();
    clock.set(LeaseWaiters.TIMEOUT.toNanos());
    assertThat(later).succeedsWithin(1, TimeUnit.MINUTES).isEqualTo(false);
  }

  @Test
  void repliesWaitForARenewalUntilTheirTimeout() {
    AtomicLong clock = new AtomicLong();
    LeaseWaiters waiters = new LeaseWaiters(lease, TimeoutClock.of(clock::get));
    CompletableFuture<Long> timedOut = new CompletableFuture<>();
    waiters.add(_ -> timedOut.complete(clock.get()));
    clock.set(LeaseWaiters.TIMEOUT.toNanos());
    assertThat(timedOut).succeedsWithin(1, TimeUnit.MINUTES).isEqualTo(clock.get());

    CompletableFuture<Boolean> held = new CompletableFuture<>();
    waiters.add(held::complete);
    lease(100);
    assertThat(held).succeedsWithin(1, TimeUnit.MINUTES).isEqualTo(true);
  }

  @Test
  void whatWasDecidedBeforeTheProcessRegisteredIsNeitherServedNorShipped() {
    lease(100);
    told(shared(1, SELF, 9));
    assertThat(leadership.check(SHARED, 0, 1)).isEqualTo(Verdict.NOT_LEADER);
    assertThat(leadership.leads(SHARED, 0, 1)).isFalse();
    told(shared(2, SELF, 11));
    assertThat(leadership.check(SHARED, 0, 2)).isEqualTo(Verdict.LEADS);
    assertThat(leadership.leads(SHARED, 0, 2)).isTrue();
  }

  @Test
  void aPromiseEndsLeadingOfThatSlotUntilAGreaterEpochIsKnown() {
    lease(100);
    assertThat(promises.promise(SHARED, 4, 2, 2)).isTrue();
    assertThat(leadership.check(SHARED, 2, 1)).isEqualTo(Verdict.NOT_LEADER);
    assertThat(leadership.leads(SHARED, 2, 1)).isFalse();
    assertThat(leadership.allows(SHARED, 2, 1)).isFalse();
    assertThat(leadership.allows(SHARED, 2, 2)).isTrue();
    assertThat(leadership.check(SHARED, 1, 1)).isEqualTo(Verdict.LEADS);
    told(shared(2, SELF, 11));
    assertThat(leadership.check(SHARED, 2, 2)).isEqualTo(Verdict.LEADS);
  }

  @Test
  void aPromiseIsKeptAgainstASmallerOneAndMadeTwice() {
    assertThat(promises.promise(SHARED, 4, 0, 5)).isTrue();
    assertThat(promises.promise(SHARED, 4, 0, 4)).isFalse();
    assertThat(promises.promise(SHARED, 4, 0, 5)).isTrue();
    assertThat(promises.allow(SHARED, 0, 4)).isFalse();
  }

  @Test
  void withoutALeaseSlotsAreStillShippedToFollowers() {
    lease(0);
    assertThat(leadership.leads(SHARED, 0, 1)).isTrue();
    assertThat(leadership.leads(SHARED, 0, 2)).isFalse();
  }
}
