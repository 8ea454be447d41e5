package io.pika.node.storage.client;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The open calls that wait for their next read, which then needs no HTTP/2 stream, headers or credential check of its own. A call serves
 * one table, because it carries the credential of the time when it was opened. Thread-safe.
 */
final class IdleCalls {
  /** For all tables together, since an idle call takes one of its connection's places. */
  private static final int MAX_PER_SERVER = 64;

  private record Idle(int table, int node, ReadCall call) {}

  /** Oldest first. */
  private final List<Idle> calls = new ArrayList<>();

  /** Null if there is none. The caller owns the call. */
  synchronized @Nullable ReadCall take(int table, int node) {
    for (int i = calls.size() - 1; i >= 0; i--) {
      if (calls.get(i).table == table && calls.get(i).node == node) {
        ReadCall call = calls.remove(i).call;
        if (call.isOpen()) {
          return call;
        }
      }
    }
    return null;
  }

  /** Closes the server's oldest call if it has too many. */
  synchronized void add(int table, int node, ReadCall call) {
    calls.add(new Idle(table, node, call));
    int count = 0;
    for (int i = calls.size() - 1; i >= 0; i--) {
      if (calls.get(i).node == node && ++count > MAX_PER_SERVER) {
        calls.remove(i).call.close();
      }
    }
  }

  synchronized void close(int table) {
    for (int i = calls.size() - 1; i >= 0; i--) {
      if (calls.get(i).table == table) {
        calls.remove(i).call.close();
      }
    }
  }
}
