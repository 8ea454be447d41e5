package io.pika.node.admission;

import java.time.Duration;

/**
 * The bounds of admission control.
 *
 * @param targetDelay how long an event loop may wait to run; with zero, work never yields
 * @param minCores the CPU share that each kind of work keeps under any load
 * @param maxCores the most that all yielding work gets together, unless the minimums add up to more
 */
public record AdmissionPolicy(Duration targetDelay, double minCores, double maxCores) {
  static final AdmissionPolicy OFF = new AdmissionPolicy(Duration.ZERO, 1, 1);
}
