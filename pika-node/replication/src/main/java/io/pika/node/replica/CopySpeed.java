package io.pika.node.replica;

import io.pika.node.copy.CopyRate;
import io.pika.node.copy.CopyThrottle;
import io.pika.proxy.peer.PeerTimer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** How fast copies go from here and to here: as fast as the operator allows and clients bear. Any thread. */
final class CopySpeed {
  /** Taken as one while there are neither copies nor requests. */
  private static final int IDLE_STEPS = 4;

  private final CopyRate given = new CopyRate(0, System::nanoTime);
  private final CopyRate taken = new CopyRate(0, System::nanoTime);
  private final CopyThrottle throttle = new CopyThrottle();
  private long mostGiven;
  private Duration mayCost = Duration.ZERO;
  private long copiedBefore;
  private boolean stopped;

  /** Of what goes from here. */
  CopyRate given() {
    return given;
  }

  /** Of what comes to here. */
  CopyRate taken() {
    return taken;
  }

  /** Looks from now on. @param copied bytes of slots, to here and from here, since the start */
  void start(PeerTimer timer, LongSupplier copied, Supplier<CopyThrottle.Requests> requests) {
    lookAfter(1, timer, copied, requests);
  }

  private void lookAfter(int steps, PeerTimer timer, LongSupplier copied,
      Supplier<CopyThrottle.Requests> requests) {
    timer.after(steps * CopyThrottle.STEP_MS, () -> {
      long bytes = copied.getAsLong();
      CopyThrottle.Requests seen = requests.get();
      boolean wasIdle = bytes == copiedBefore && seen.answered() == 0;
      if (look(bytes, seen, steps)) {
        lookAfter(wasIdle ? IDLE_STEPS : 1, timer, copied, requests);
      }
    });
  }

  private synchronized boolean look(long copied, CopyThrottle.Requests requests, int steps) {
    if (!mayCost.isZero()) {
      throttle.step((copied - copiedBefore) / steps, requests,
          TimeUnit.NANOSECONDS.toMicros(mayCost.toNanos()));
    }
    copiedBefore = copied;
    apply();
    return !stopped;
  }

  /** @param bytesPerSecond zero: no bound */
  synchronized void mostGiven(long bytesPerSecond) {
    mostGiven = bytesPerSecond;
    apply();
  }

  /** How much longer 99 of 100 requests may take because of copies; zero: as long as they like. */
  synchronized void mayCost(Duration time) {
    mayCost = time;
    apply();
  }

  private void apply() {
    given.set(now());
    taken.set(mayCost.isZero() ? 0 : throttle.rate());
  }

  /** Bytes a second that may go from here now; zero: no bound. */
  synchronized long now() {
    if (mayCost.isZero()) {
      return mostGiven;
    }
    return mostGiven == 0 ? throttle.rate() : Math.min(mostGiven, throttle.rate());
  }

  synchronized void stop() {
    stopped = true;
  }
}
