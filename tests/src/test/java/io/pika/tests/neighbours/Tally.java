package io.pika.tests.neighbours;

import java.util.Map;
import java.util.TreeMap;

/** What heavy clients of one kind got. A pipeline is one request, and counts as refused if any of its commands was. */
final class Tally {
  private final Map<String, Integer> refusals = new TreeMap<>();
  private long completed;
  private int disconnects;
  private long sentBytes;
  private long receivedBytes;
  private long slowestNanos;

  void completed(long requests) {
    completed += requests;
  }

  void refused(String kind) {
    refusals.merge(kind, 1, Integer::sum);
  }

  void disconnected() {
    disconnects++;
  }

  void sent(long bytes) {
    sentBytes += bytes;
  }

  void received(int bytes) {
    receivedBytes += bytes;
  }

  void answeredAfter(long nanos) {
    slowestNanos = Math.max(slowestNanos, nanos);
  }

  @Override
  public String toString() {
    return completed + " completed, " + disconnects + " disconnects, " + (sentBytes >> 20) + " MB sent, "
        + (receivedBytes >> 20) + " MB read, slowest " + (slowestNanos / 1_000_000) + " ms"
        + (refusals.isEmpty() ? "" : ", refused " + refusals);
  }
}
