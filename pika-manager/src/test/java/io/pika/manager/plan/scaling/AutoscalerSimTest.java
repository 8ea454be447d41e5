package io.pika.manager.plan.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.ComputeSize;
import io.pika.core.model.Scaling;
import io.pika.core.rpc.LoadSample;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Closed-loop traces, a step per second: the load has 10 % of noise, throttling hides part of it, and new nodes take 5 s to serve. */
class AutoscalerSimTest {
  private static final int WINDOW = 300;
  private static final int HOUR = 3600;
  private static final ComputeSize MIN = new ComputeSize(1, 0, 1);
  private static final ComputeSize MAX = new ComputeSize(16, 8, 4);

  private final Random random = new Random(1);
  private final List<Resize> resizes = new ArrayList<>();
  private DemandWindow window = new DemandWindow(WINDOW);
  private Cooldown cooldown = Cooldown.start(1000L * WINDOW, 0);
  private Scaling scaling = new Scaling(MIN, MAX, MIN, "");
  private ComputeSize serving = MIN;
  private double readShare = 0.8;
  private double cacheUnits;
  private int connections;
  private boolean readersServe = true;
  private int now;
  private int throttledSeconds;

  private record Resize(int at, Cooldown.Change change) {}

  @ParameterizedTest
  @ValueSource(doubles = {0, 0.5, 0.95})
  void aDailyCycleGrowsInTheMorningAndShrinksInTheEvening(double reads) {
    readShare = reads;
    run(24 * HOUR, second -> 0.1 + 8 * (1 - Math.cos(2 * Math.PI * second / (24 * HOUR))));
    assertThat(reversals()).as("%s", resizes).isEqualTo(1);
    assertThat(resizes).hasSizeBetween(10, 30);
    assertThat(throttledSeconds).isZero();
    assertThat(scaling.desired()).isEqualTo(MIN);
  }

  @Test
  void aSpikeIsFollowedWithinSecondsAndReleasedAfterTheWindow() {
    run(HOUR, _ -> 0.1);
    run(20, _ -> 6);
    assertThat(throttledSeconds).isBetween(1, 4);
    run(WINDOW - 20, _ -> 0.1);
    assertThat(reversals()).isZero();
    run(HOUR, _ -> 0.1);
    assertThat(reversals()).isEqualTo(1);
    assertThat(scaling.desired()).isEqualTo(MIN);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 60, 290, 310, 450, 590})
  void aSquareWaveSettlesOnOneSize(int halfPeriod) {
    IntToDoubleFunction wave = second -> second / halfPeriod % 2 == 0 ? 10 : 0.2;
    run(HOUR, wave);
    resizes.clear();
    throttledSeconds = 0;
    run(3 * HOUR, wave);
    assertThat(resizes).isEmpty();
    assertThat(throttledSeconds).isZero();
  }

  @Test
  void aSlowSquareWaveIsFollowedOncePerEdge() {
    run(6 * HOUR, second -> second / HOUR % 2 == 0 ? 10 : 0.1);
    assertThat(reversals()).isEqualTo(5);
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.25, 1, 3.3, 4, 5, 10, 20})
  void aSteadyLoadOnAThresholdDoesNotFlap(double load) {
    run(HOUR / 2, _ -> load);
    resizes.clear();
    run(HOUR, _ -> load);
    assertThat(reversals()).isZero();
  }

  @Test
  void readsThatStayOnTheWriterDoNotMakeReadersFlap() {
    readersServe = false;
    aSteadyLoadOnAThresholdDoesNotFlap(6);
  }

  @Test
  void readsAddReadersAndWritesAddWriters() {
    readShare = 1;
    run(WINDOW, _ -> 100);
    assertThat(scaling.desired()).isEqualTo(new ComputeSize(16, 8, 1));
    readShare = 0;
    run(HOUR, _ -> 100);
    assertThat(scaling.desired()).isEqualTo(new ComputeSize(16, 0, 4));
  }

  @Test
  void aTableWithoutUnitsScalesOutWhenItsProcessIsFull() {
    scaling = new Scaling(ComputeSize.DEFAULT, new ComputeSize(0, 2, 1), ComputeSize.DEFAULT, "");
    run(HOUR, _ -> 10);
    assertThat(resizes).isEmpty();
    run(10, _ -> 30);
    assertThat(scaling.desired()).isEqualTo(scaling.max());
  }

  @Test
  void cacheAndConnectionsRaiseTheUnits() {
    cacheUnits = 2;
    run(1, _ -> 0);
    assertThat(scaling.desired()).isEqualTo(new ComputeSize(5, 0, 1));
    assertThat(scaling.reason()).isEqualTo("the page cache needs 2.0 units per node");
    connections = 4000;
    run(1, _ -> 0);
    assertThat(scaling.desired()).isEqualTo(new ComputeSize(10, 0, 1));
    assertThat(scaling.reason()).isEqualTo("connections need 4.0 units per node");
  }

  @Test
  void aNewManagerWaitsForAFullWindowBeforeItShrinks() {
    run(HOUR, _ -> 10);
    window = new DemandWindow(WINDOW);
    cooldown = Cooldown.start(1000L * WINDOW, 1000L * now);
    resizes.clear();
    run(WINDOW, _ -> 0);
    assertThat(resizes).isEmpty();
    run(1, _ -> 0);
    assertThat(scaling.desired()).isEqualTo(MIN);
  }

  private void run(int seconds, IntToDoubleFunction offeredUnits) {
    for (int end = now + seconds; now < end; now++) {
      if (!resizes.isEmpty() && now - resizes.getLast().at >= 5) {
        serving = scaling.desired();
      }
      Demand demand = measure(offeredUnits.applyAsDouble(now) * random.nextDouble(0.9, 1.1)).demand();
      Autoscaler.Outcome outcome = new Autoscaler(scaling, 32, window.add(demand)).decide(cooldown,
          1000L * now);
      cooldown = outcome.cooldown();
      if (!outcome.size().equals(scaling.desired())) {
        assertThat(outcome.size()).isEqualTo(outcome.size().clamp(scaling.min(), scaling.max()));
        resizes.add(new Resize(now, cooldown.lastChange()));
        scaling = scaling.resized(outcome.size(), outcome.reason());
      }
    }
  }

  /** A write costs three reads on a writer and one on a reader, which is not what the autoscaler assumes. */
  private ComputeLoad measure(double offered) {
    double reads = offered * readShare;
    double writes = (offered - reads) / 3;
    double writerReads = serving.readers() == 0 || !readersServe ? reads / serving.writers() : 0;
    double readerReads = readersServe ? reads / Math.max(1, serving.readers()) : 0;
    LoadSample writer = sample(writerReads + 3 * writes / serving.writers(), writerReads,
        writes / serving.writers());
    ComputeLoad load = new ComputeLoad(Collections.nCopies(serving.writers(), writer),
        Collections.nCopies(serving.readers(), sample(readerReads + writes, readerReads, 0)), connections);
    throttledSeconds += load.demandUnits() > load.usedUnits() ? 1 : 0;
    return load;
  }

  private LoadSample sample(double cpu, double reads, double writes) {
    double limit = scaling.desired().halfUnits() == 0 ? cpu : scaling.desired().halfUnits() / 2.0;
    return LoadSample.newBuilder().setUsedUnits(Math.min(cpu, limit))
        .setDemandUnits(cpu > limit ? 2 * limit : cpu)
        .setReadsPerSecond(reads).setWritesPerSecond(writes).setCacheUnits(cacheUnits).build();
  }

  private long reversals() {
    return IntStream.range(1, resizes.size()).filter(i -> resizes.get(i).change != resizes.get(i - 1).change)
        .count();
  }
}
