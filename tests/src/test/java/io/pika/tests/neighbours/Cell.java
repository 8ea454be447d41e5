package io.pika.tests.neighbours;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * One load that heavy tenants put on the servers.
 *
 * @param duration how long the clients keep sending; with zero, each sends one request
 * @param clients encodes the requests, so only selected cells pay for that; the first entry is the way in under test
 */
record Cell(String name, int tenants, Set<Dataset> data, Duration duration, Goal goal,
    Supplier<List<Clients>> clients) {
  /** What must have happened before the cell ends. */
  enum Goal {
    NONE,
    /** Each client has had a request served without any refusal. */
    SERVED,
    /** Each client's last request has ended, with a reply, a refusal or a disconnect. */
    ANSWERED
  }
}
