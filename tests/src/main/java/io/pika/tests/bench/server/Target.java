package io.pika.tests.bench.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A server under load.
 *
 * @param port where the load goes, on loopback
 * @param pids of all processes that work for it
 * @param collectors of those that have one
 * @param table that the load selects; empty for the one a connection starts on
 */
public record Target(String name, int port, List<Long> pids, List<CollectorLog> collectors, String table) {
  public Target {
    pids = List.copyOf(pids);
    collectors = List.copyOf(collectors);
  }

  public Target(String name, int port, List<Long> pids, List<CollectorLog> collectors) {
    this(name, port, pids, collectors, "");
  }

  public Target(String name, int port, List<Long> pids) {
    this(name, port, pids, List.of());
  }

  /** Whenever it is asked: the pauses of its collectors from now until then, in ms. */
  public Supplier<List<Double>> pausesFromNow() {
    List<Integer> before = collectors.stream().map(log -> log.pausesMs().size()).toList();
    return () -> IntStream.range(0, before.size()).boxed()
        .flatMap(i -> collectors.get(i).pausesMs().stream().skip(before.get(i))).toList();
  }

  public ProcessFigures figures() {
    try {
      return ProcessFigures.of(pids);
    } catch (IOException gone) {
      throw new UncheckedIOException(name + " has ended", gone);
    }
  }
}
