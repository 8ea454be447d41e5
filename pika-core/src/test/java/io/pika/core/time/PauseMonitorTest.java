package io.pika.core.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PauseMonitorTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private long now = Long.MAX_VALUE - 1_000;
  private boolean isRunQueueLong;
  private final PauseMonitor clock = new PauseMonitor(() -> now, TimeoutClock.MAX_EXTENSION,
      () -> isRunQueueLong);
  private final long started = clock.nanos();

  private void run(int samples, long lateMs) {
    for (int i = 0; i < samples; i++) {
      now += PauseMonitor.INTERVAL.plusMillis(lateMs).toNanos();
      clock.sample();
    }
  }

  private Duration elapsed() {
    return Duration.ofNanos(clock.nanos() - started);
  }

  @Test
  void onAnIdleMachineTimeoutsAreExact() {
    run(29, 3);
    assertThat(clock.extensionNanos()).isZero();
    now += TimeUnit.MILLISECONDS.toNanos(12);
    assertThat(clock.hasExpired(started, TIMEOUT)).isFalse();
    now += TimeUnit.MILLISECONDS.toNanos(1);
    assertThat(clock.hasExpired(started, TIMEOUT)).isTrue();
  }

  @Test
  void aPauseIsSkippedEvenBeforeTheMonitorHasSeenIt() {
    now += TimeUnit.MINUTES.toNanos(1);
    assertThat(elapsed()).hasMillis(200);
    clock.sample();
    assertThat(elapsed()).hasMillis(200);
    assertThat(clock.extensionMs()).isEqualTo(2000);

    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    clock.bindTo(registry);
    assertThat(registry.get("process.paused").functionCounter().count()).isEqualTo(59.8);
    assertThat(registry.get("process.timeout.extension").gauge().value()).isEqualTo(2.0);
  }

  @Test
  void onlyHalfAnHourOfAPauseIsSkipped() {
    run(1, TimeUnit.HOURS.toMillis(2));
    assertThat(elapsed().toMinutes()).isEqualTo(90);
  }

  @Test
  void theExtensionFollowsTheStarvationUpToItsBound() {
    run(1000, 16);
    assertThat(clock.extensionMs()).isBetween(4990L, 5000L);
    run(1000, 500);
    assertThat(clock.extend(TIMEOUT)).isEqualTo(TIMEOUT.plus(TimeoutClock.MAX_EXTENSION));
    run(600, 0);
    assertThat(clock.extensionMs()).isZero();
  }

  @Test
  void lastingStarvationKeepsTheFullExtensionThroughALullButNotAfterItsEnd() {
    run(1400, 25);
    run(200, 10);
    assertThat(clock.extensionNanos()).isEqualTo(TimeoutClock.MAX_EXTENSION.toNanos());
    run(50, 0);
    assertThat(clock.extensionMs()).isLessThan(1000);
  }

  @Test
  void aLongRunQueueHoldsEveryTimeoutAlthoughTimersArePunctual() {
    isRunQueueLong = true;
    while (elapsed().compareTo(TimeoutClock.MAX_EXTENSION) < 0) {
      assertThat(clock.hasExpired(started, PauseMonitor.INTERVAL)).isFalse();
      run(1, 0);
    }
    run(1, 0);
    assertThat(clock.hasExpired(started, PauseMonitor.INTERVAL)).isTrue();

    isRunQueueLong = false;
    run(50, 0);
    assertThat(clock.extensionMs()).isLessThan(500);
  }

  @Test
  void theRunQueueIsLongFromFourOtherThreadsPerCore(@TempDir Path proc) throws IOException {
    assertThat(RunQueue.of(proc).getAsBoolean()).isFalse();
    Files.writeString(proc.resolve("stat"), "cpu  1 2\ncpu0 1 1\ncpu1 0 1\nctxt 7\n");
    Path loadavg = Files.writeString(proc.resolve("loadavg"), "20.00 0.18 0.12 8/80 11206\n");
    BooleanSupplier isLong = RunQueue.of(proc);
    assertThat(isLong.getAsBoolean()).isFalse();

    Files.writeString(loadavg, "0.20 0.18 0.12 9/80 11206\n");
    assertThat(isLong.getAsBoolean()).isTrue();
    Files.writeString(loadavg, "");
    assertThat(isLong.getAsBoolean()).isFalse();
  }

  @Test
  void aTimeoutThatBeganBeforeTheStarvationIsExtendedAndStillExpires() {
    run(200, 50);
    assertThat(clock.hasExpired(started, Duration.ofSeconds(20))).isFalse();
    run(100, 50);
    assertThat(clock.hasExpired(started, Duration.ofSeconds(20))).isTrue();
  }

  @Test
  void aWaitGoesOnAfterAPauseUntilItsTimeoutHasPassed() {
    CompletableFuture<String> silent = new CompletableFuture<>() {
      @Override
      public String get(long timeout, TimeUnit unit) throws TimeoutException {
        run(1, elapsed().isZero() ? 60_000 : 0);
        throw new TimeoutException();
      }
    };
    assertThatThrownBy(() -> clock.await(silent, TIMEOUT)).isInstanceOf(TimeoutException.class);
    assertThat(elapsed()).isBetween(TIMEOUT, TIMEOUT.plusSeconds(2));
  }
}
