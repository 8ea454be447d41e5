package io.pika.manager.plan.scaling;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;

/** Finds a move off a host whose tables have more capacity units than it has. A move never overfills its target, so none is undone. */
public final class HostPlanner {
  private HostPlanner() {}

  /** The units of one writer or reader. */
  public record Reservation(int table, int node, double units) {}

  /** A machine that runs compute nodes. */
  public record Host(String name, double units, List<Reservation> reservations) {
    public double freeUnits() {
      return units - reservations.stream().mapToDouble(Reservation::units).sum();
    }
  }

  /** Takes a reservation to an idle node. */
  public record Move(Reservation reservation, int toNode, String reason) {}

  /** Relieves the fullest host that can be relieved. The function finds a node of a host that can take a reservation. */
  public static Optional<Move> plan(List<Host> hosts,
      BiFunction<Host, Reservation, Optional<Integer>> idleNode) {
    List<Host> fullestFirst = hosts.stream().sorted(Comparator.comparingDouble(Host::freeUnits)).toList();
    for (Host full : fullestFirst.stream().takeWhile(host -> host.freeUnits() < 0).toList()) {
      for (Reservation candidate : candidates(full)) {
        Optional<Integer> target = fullestFirst.reversed().stream()
            .takeWhile(host -> host.freeUnits() >= candidate.units)
            .flatMap(host -> idleNode.apply(host, candidate).stream()).findFirst();
        if (target.isPresent()) {
          return Optional.of(new Move(candidate, target.get(),
              String.format(Locale.ROOT, "its host is full: %.1f of %.1f units are reserved",
                  full.units - full.freeUnits(), full.units)));
        }
      }
    }
    return Optional.empty();
  }

  /** First those that remove the whole excess, smallest first; then the others, largest first. */
  private static List<Reservation> candidates(Host full) {
    double excess = -full.freeUnits();
    return full.reservations.stream().sorted(Comparator.comparing((Reservation each) -> each.units < excess)
        .thenComparingDouble(each -> Math.abs(each.units - excess))).toList();
  }
}
