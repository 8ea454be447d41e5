package io.pika.tests.neighbours;

import java.util.List;

/**
 * Heavy clients of one kind.
 *
 * @param count how many, spread over the cell's tenants; each tenant has at least one
 * @param requests each client sends these in turn, and neighbouring clients start with different ones
 */
record Clients(Way way, Pace pace, int count, List<Request> requests) {
  enum Way {
    RESP, HTTP, SSE, CONSOLE;

    int port() {
      return switch (this) {
        case RESP -> Deployment.PORTS.base();
        case HTTP, SSE -> Deployment.PORTS.httpApi();
        case CONSOLE -> Deployment.PORTS.managerRest();
      };
    }
  }

  enum Pace {
    /** Sends the next request as soon as it has read the answer. */
    FAST,
    /** Reads 640 KB per second, and sends the last 256 KB of each request at that rate. */
    SLOW,
    /** Sends for as long as the server takes bytes, and reads nothing after its login. */
    NEVER,
    /** Like a fast client, but with at most 20 requests per second. Feeds the event streams. */
    STEADY
  }
}
