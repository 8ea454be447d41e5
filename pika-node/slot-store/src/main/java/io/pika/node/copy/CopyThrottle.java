package io.pika.node.copy;

/**
 * How fast slots may be copied, by what that does to clients. What counts is how much longer requests take than without copies, as in
 * LEDBAT (RFC 6817): a node whose clients ask for slow things is not held up by them. Far from what is allowed the speed grows by
 * large steps, near it by small ones, and beyond it it falls, by a half at most. Knows no clock: to be asked once in each
 * {@link #STEP_MS}, by one thread.
 */
public final class CopyThrottle {
  public static final long STEP_MS = 500;
  /** Never slower, bytes a second: a move has to come to its end, and clients hardly feel that. */
  static final long FLOOR = 2 << 20;
  /** Where it begins: code that has never run yet takes much of the processor at first. */
  static final long FIRST = 4 << 20;
  /** The largest increase in a step is this, or half of the rate if that is more. */
  static final long FASTER = 4 << 20;
  /** What is usual is an average of about so many steps. */
  private static final int MEMORY = 16;

  private long rate = FIRST;
  /** Of the previous step with copies; see {@link #adapt}. */
  private double lastRoom = 1;
  /** Within which 99 of 100 requests are answered without copies; below zero: not known yet. */
  private double usualMicros = -1;

  /**
   * What clients saw of a step.
   *
   * @param answered requests
   * @param p99Micros within which 99 of 100 of them were
   */
  public record Requests(long answered, long p99Micros) {}

  /** Bytes a second, as of the last step. */
  public long rate() {
    return rate;
  }

  /**
   * A step is over.
   *
   * @param copied bytes of slots in it, to here and from here
   * @param mayCostMicros how much longer than usual 99 of 100 requests may take
   */
  public void step(long copied, Requests requests, long mayCostMicros) {
    long copiedASecond = copied * 1000 / STEP_MS;
    // What requests take while copies go at their slowest is not because of them.
    if (requests.answered > 0 && copiedASecond <= 2 * FLOOR) {
      usualMicros = usualMicros < 0
          ? requests.p99Micros
          : usualMicros + (requests.p99Micros - usualMicros) / MEMORY;
    }
    if (copied > 0) {
      double more = requests.answered == 0 ? 0 : Math.max(0, requests.p99Micros - Math.max(0, usualMicros));
      adapt(copiedASecond, 1 - more / mayCostMicros);
    }
  }

  /** @param room 1: clients feel nothing; 0: just as much as they may; below: too much */
  private void adapt(long copiedASecond, double room) {
    double sustained = Math.max(room, lastRoom);
    lastRoom = room;
    // One slow step is usually a garbage collection or a leadership transfer, which a lower rate would not prevent.
    if (sustained < 0) {
      rate = Math.max(FLOOR, (long) (Math.min(rate, copiedASecond) * Math.max(0.5, 1 + sustained)));
    } else if (room > 0 && copiedASecond >= rate / 2) {
      // Who does not use what there is does not show that more would do no harm.
      rate += (long) (Math.max(FASTER, rate * room / 2) * room);
    }
  }
}
