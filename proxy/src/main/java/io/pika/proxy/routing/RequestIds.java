package io.pika.proxy.routing;

import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.peer.RequestTag;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Numbers the requests to serverless tables, in one session per active table. Thread-safe. See docs/internals/protocols.md. */
final class RequestIds {
  private final Topology topology;
  private final RandomGenerator random;
  private final RouterStats stats;
  private final Map<Integer, Session> sessions = new ConcurrentHashMap<>();

  /** The generator must not repeat the numbers of another process. */
  RequestIds(Topology topology, RandomGenerator random, RouterStats stats) {
    this.topology = topology;
    this.random = random;
    this.stats = stats;
    topology.listen(this::topologyChanged);
  }

  /** The client is 0 for a request that runs alone on its connection. */
  RequestId open(int table, int client) {
    while (true) {
      RequestId id = sessions.computeIfAbsent(table, this::newSession).open(client);
      if (id != null) {
        return id;
      }
    }
  }

  /** Whether this node has sent requests to the table since it woke. */
  boolean hasSession(int table) {
    return sessions.containsKey(table);
  }

  private synchronized Session newSession(int table) {
    return new Session(table, random.nextLong() | 1);
  }

  private void topologyChanged(TopologyChange change) {
    Stream<Integer> tables = change.snapshot()
        ? sessions.keySet().stream()
        : Stream.concat(change.tables().stream().map(Table::id), change.removedTables().stream());
    tables.map(sessions::get).filter(Objects::nonNull).forEach(Session::endIfUnused);
  }

  /** The unanswered requests to one table. */
  final class Session {
    private final long id;
    private final int table;
    /** Sequences, in ascending order. */
    private final SequencedSet<Long> unanswered = new LinkedHashSet<>();
    private final Map<Integer, Integer> unansweredByClient = new HashMap<>();
    /** A stack, so that a steady load keeps overwriting the same few stored replies. */
    private final Deque<Integer> freeCells = new ArrayDeque<>();
    private int nextCell;
    private long nextSequence;
    private long acknowledged;
    private boolean ended;

    private Session(int table, long id) {
      this.table = table;
      this.id = id;
    }

    private synchronized @Nullable RequestId open(int client) {
      if (ended) {
        return null;
      }
      boolean pipelined = unansweredByClient.merge(client, 1, Integer::sum) > 1 && client != 0;
      int cell = freeCells.isEmpty() ? nextCell++ : freeCells.pop();
      unanswered.add(nextSequence);
      return new RequestId(this, client,
          new RequestTag(id, cell, 0, nextSequence++, acknowledged, 0, pipelined), stats);
    }

    synchronized void close(RequestId request) {
      RequestTag tag = request.tag();
      if (!unanswered.remove(tag.sequence())) {
        return;
      }
      unansweredByClient.computeIfPresent(request.client(), (_, count) -> count == 1 ? null : count - 1);
      // An attempt with an unknown outcome may still arrive, and would overwrite the reply of the cell's next user.
      if (!tag.isReplay()) {
        freeCells.push(tag.cell());
      }
      acknowledged = unanswered.isEmpty() ? nextSequence : unanswered.getFirst();
      endIfUnused();
    }

    private synchronized void endIfUnused() {
      if (unanswered.isEmpty()) {
        Table known = topology.table(table);
        if (known == null || Activator.isInactive(known)) {
          ended = true;
          sessions.remove(table, this);
        }
      }
    }
  }
}
