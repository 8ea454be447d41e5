package io.pika.node.server.stats;

import io.pika.proxy.protocol.Command;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;

/** The node's counters and each table's, which are all that a table's clients may see. Any thread. */
public final class Statistics {
  private final Counters node = new Counters(Counters.Of.NODE);
  private final Map<Integer, Counters> tables = new ConcurrentHashMap<>();
  public final LongAdder connectionsAccepted = new LongAdder();
  public final LongAdder connectionsRejected = new LongAdder();
  public final LongAdder connectionsCut = new LongAdder();
  /** Clients that were cut because they did not fetch a long reply; they are among those. */
  public final LongAdder longRepliesNotFetched = new LongAdder();
  /** Clients that were cut because a long reply could not be completed. */
  public final LongAdder longRepliesBroken = new LongAdder();
  public final LongAdder protocolErrors = new LongAdder();
  public final LongAdder passwordsRefused = new LongAdder();
  public final LongAdder commandsDenied = new LongAdder();
  public final LongAdder commandsInStreaks = new LongAdder();
  public final LongAdder copyReads = new LongAdder();
  public final LongAdder bytesIn = new LongAdder();

  public Counters node() {
    return node;
  }

  public Counters of(int table) {
    Counters counters = tables.get(table);
    return counters != null
        ? counters
        : tables.computeIfAbsent(table, any -> new Counters(Counters.Of.TABLE));
  }

  /** A command that ran so many times and took so long in all; the times are of one bucket of {@link io.pika.core.model.Latency}. */
  void ran(int table, Command command, int times, long allMicros) {
    node.ran(command, times, allMicros);
    of(table).ran(command, times, allMicros);
  }

  /** One of those that ran has ended in an error. */
  public void failed(int table, Command command) {
    node.failed(command);
    of(table).failed(command);
  }

  /** @param code the first word of an error that was answered */
  public void error(int table, String code) {
    node.error(code);
    of(table).error(code);
  }

  public void forEachTable(BiConsumer<Integer, Counters> visitor) {
    tables.forEach((table, counters) -> {
      // Sessions without a table count under a negative id.
      if (table >= 0) {
        visitor.accept(table, counters);
      }
    });
  }

  /** The table is gone. */
  public void forget(int table) {
    tables.remove(table);
  }
}
