package io.pika.node.admission;

/** Why a kind of work is pausing, and for how long it has done so. */
public record Hold(Reason reason, long durationMs) {
  /** Which budget it has used up. */
  public enum Reason {
    CLIENTS, RATE_LIMIT
  }
}
