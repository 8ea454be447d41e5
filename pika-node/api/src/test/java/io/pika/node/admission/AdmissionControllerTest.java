package io.pika.node.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.pika.core.rate.WorkKind;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.HeldWork;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.DoubleToLongFunction;
import org.junit.jupiter.api.Test;

/** Workers that always have more to do, on a model clock. */
class AdmissionControllerTest {
  private static final long MS = 1_000_000;
  private static final long STEP = MS / 10;

  private long now;
  private boolean hasClients = true;
  private final AdmissionController controller = new AdmissionController(() -> now);

  AdmissionControllerTest() {
    controller.configure(new AdmissionPolicy(Duration.ofMillis(1), 0.05, 1));
  }

  /** Returns the cores that the first kind used in ten seconds. The loops' delay is a function of its share. */
  private double run(DoubleToLongFunction delay, WorkKind... kinds) {
    long[] resumeAt = new long[kinds.length];
    long before = controller.status(kinds[0]).cpuNanos();
    for (long end = now + 10_000 * MS; now < end; now += STEP) {
      if (now % (100 * MS) == 0) {
        controller.servedClients(Duration.ofMillis(hasClients ? 100 : 0));
        controller.review();
      }
      if (now % (10 * MS) == 0 && controller.needsProbes()) {
        controller.probed(delay.applyAsLong(controller.cores(kinds[0])));
      }
      for (int i = 0; i < kinds.length; i++) {
        if (now >= resumeAt[i]) {
          resumeAt[i] = now + Pacer.SLICE_NANOS + controller.charge(kinds[i], Pacer.SLICE_NANOS, 1000);
        }
      }
    }
    return (controller.status(kinds[0]).cpuNanos() - before) / 1e10;
  }

  private double runSaturated(WorkKind... kinds) {
    return run(_ -> 20 * MS, kinds);
  }

  private List<HeldWork> reported() {
    HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder();
    new AdmissionReport(controller).addTo(heartbeat);
    return heartbeat.getHeldWorkList();
  }

  @Test
  void everyKindKeepsItsMinimumOnASaturatedNode() {
    runSaturated(WorkKind.values());
    assertThat(WorkKind.values()).allSatisfy(
        kind -> assertThat(controller.status(kind).cpuNanos() / 1e10).isCloseTo(0.05, within(0.001)));
  }

  @Test
  void workSettlesAtWhatTheLoopsBearAndFollowsAChange() {
    for (double spare : new double[]{0.4, 0.1, 0.8}) {
      DoubleToLongFunction delay = cores -> cores > spare ? 5 * MS : 0;
      run(delay, WorkKind.COPY);
      assertThat(run(delay, WorkKind.COPY)).isBetween(0.85 * spare, spare);
    }
  }

  @Test
  void timelyLoopsRaiseTheShareOnlyToTheMaximum() {
    controller.configure(new AdmissionPolicy(Duration.ofMillis(1), 0.05, 0.5));
    run(_ -> 0, WorkKind.COPY);
    assertThat(run(_ -> 0, WorkKind.COPY)).isCloseTo(0.5, within(0.01));
    assertThat(run(_ -> 0, WorkKind.COPY, WorkKind.BACKUP)).isCloseTo(0.25, within(0.01));
    controller.configure(new AdmissionPolicy(Duration.ofMillis(1), 0.8, 0.5));
    assertThat(run(_ -> 0, WorkKind.COPY)).as("the operator's minimum wins").isCloseTo(0.8, within(0.01));
  }

  @Test
  void aSecondKindHalvesTheShareOfTheFirst() {
    run(cores -> cores > 0.4 ? 5 * MS : 0, WorkKind.COPY);
    controller.servedClients(Duration.ofSeconds(1));
    double alone = controller.cores(WorkKind.COPY);
    controller.ran(WorkKind.COMPACTION, MS);
    assertThat(controller.cores(WorkKind.COPY)).isEqualTo(alone / 2);
  }

  @Test
  void nothingYieldsWithoutClientsOrWithATargetOfZero() {
    hasClients = false;
    assertThat(runSaturated(WorkKind.COPY)).isEqualTo(1);
    assertThat(controller.needsProbes()).isFalse();
    hasClients = true;
    controller.configure(new AdmissionPolicy(Duration.ZERO, 0.05, 1));
    assertThat(runSaturated(WorkKind.COPY)).isEqualTo(1);
    assertThat(reported()).isEmpty();
  }

  @Test
  void urgentWorkRunsFreelyAndOwesNothingAfterwards() {
    AtomicBoolean writesWouldStall = new AtomicBoolean(true);
    controller.urgentWhile(WorkKind.FOLD, writesWouldStall::get);
    assertThat(runSaturated(WorkKind.FOLD)).isGreaterThan(0.98);
    assertThat(runSaturated(WorkKind.EXPORT, WorkKind.FOLD)).isCloseTo(0.05, within(0.001));
    writesWouldStall.set(false);
    assertThat(runSaturated(WorkKind.FOLD)).isCloseTo(0.05, within(0.001));
  }

  @Test
  void preferringSpeedLeavesOnlyTheOperatorsLimitAndTheReportSaysSo() {
    controller.limitBytes(WorkKind.COPY, 1_000_000);
    runSaturated(WorkKind.COPY);
    controller.servedClients(Duration.ofSeconds(1));
    assertThat(reported()).singleElement().satisfies(held -> {
      assertThat(held.toBuilder().clearDurationMs().build())
          .isEqualTo(
              HeldWork.newBuilder().setKind("copy").setCpuPercent(5).setLoopDelayMicros(20_000).build());
      assertThat(held.getDurationMs()).isBetween(9_900L, 10_000L);
    });

    controller.expedite(Set.of(WorkKind.COPY));
    assertThat(runSaturated(WorkKind.COPY, WorkKind.COPY)).as("two threads share the limit").isCloseTo(0.5,
        within(0.01));
    assertThat(reported()).extracting(HeldWork::getBytesPerSecond).containsExactly(1_000_000L);
    controller.limitBytes(WorkKind.COPY, 0);
    assertThat(runSaturated(WorkKind.COPY)).isEqualTo(1);
    assertThat(reported()).isEmpty();
  }

  @Test
  void aLongStepOrATinyLimitCausesABoundedPause() {
    controller.servedClients(Duration.ofSeconds(1));
    assertThat(controller.charge(WorkKind.BACKUP, 5000 * MS, 0)).isBetween(190 * MS, 200 * MS);
    controller.limitBytes(WorkKind.COPY, 1);
    controller.charge(WorkKind.COPY, 0, 1 << 20);
    assertThat(controller.charge(WorkKind.COPY, 0, 1 << 20)).isEqualTo(10_000 * MS);
  }
}
