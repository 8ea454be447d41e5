package io.pika.node.admission;

import java.time.Duration;

/**
 * The operator's settings.
 *
 * @param targetDelay how long an event loop may wait to run; with zero, work never yields
 * @param minCores the CPU share that each kind of work keeps under any load
 */
public record AdmissionPolicy(Duration targetDelay, double minCores) {
  static final AdmissionPolicy OFF = new AdmissionPolicy(Duration.ZERO, 1);
}
