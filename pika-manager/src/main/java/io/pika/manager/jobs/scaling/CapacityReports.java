package io.pika.manager.jobs.scaling;

import io.pika.core.model.ComputeSize;
import io.pika.core.model.Handover;
import io.pika.core.model.NodeRole;
import io.pika.core.model.SlotRange;
import io.pika.core.rpc.CapacityReport;
import io.pika.core.rpc.LoadSample;
import io.pika.manager.control.NodeReports;
import io.pika.manager.control.Term;
import io.pika.manager.plan.scaling.ComputeLoad;
import io.pika.manager.plan.scaling.HostPlanner.Host;
import io.pika.manager.plan.scaling.HostPlanner.Reservation;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** Reads the latest heartbeats of compute nodes. They are untrusted: a sample counts only for a table of its node, and only if plausible. */
public record CapacityReports(Term term) {
  private static final double MAX_FIGURE = 1e15;

  public ComputeLoad load(TableRecord table) {
    return new ComputeLoad(samples(table, SlotRange.leaders(table.ranges())),
        samples(table, table.layout().readyReaders()),
        term.metering().connections(table.id()));
  }

  private List<LoadSample> samples(TableRecord table, List<Integer> nodes) {
    return nodes.stream()
        .map(node -> report(node).getTablesOrDefault(table.id(), LoadSample.getDefaultInstance()))
        .map(sample -> isPlausible(sample) ? sample : LoadSample.getDefaultInstance()).toList();
  }

  private static boolean isPlausible(LoadSample sample) {
    return DoubleStream
        .of(sample.getUsedUnits(), sample.getDemandUnits(), sample.getReadsPerSecond(),
            sample.getWritesPerSecond(),
            (double) sample.getCacheBytes(), sample.getCacheUnits())
        .allMatch(figure -> figure >= 0 && figure < MAX_FIGURE);
  }

  /** The CPU that a table's writers use or wait for, in capacity units. */
  double demandUnits(TableRecord table) {
    double units = 0;
    for (SlotRange range : table.ranges()) {
      LoadSample sample = report(range.leader()).getTablesOrDefault(table.id(),
          LoadSample.getDefaultInstance());
      units += sample.getDemandUnits() > 0 && isPlausible(sample) ? sample.getDemandUnits() : 0;
    }
    return units;
  }

  /** What the smallest of the table's processes can use. */
  double processUnits(TableRecord table) {
    return table.computeNodes().stream().mapToDouble(node -> report(node).getNodeUnits())
        .filter(CapacityReports::isSize).min()
        .orElse(ComputeSize.MAX_HALF_UNITS / 2.0);
  }

  private static boolean isSize(double units) {
    return units > 0 && units < MAX_FIGURE;
  }

  /** The hosts of known size, by name. The largest reported size counts, so that one node cannot drive others off its host. */
  public List<Host> hosts() {
    Map<String, List<Integer>> nodesByHost = term.state().nodes().stream()
        .filter(node -> node.has(NodeRole.COMPUTE))
        .collect(Collectors.groupingBy(node -> node.info().machine(), TreeMap::new,
            Collectors.mapping(NodeRecord::id, Collectors.toList())));
    return nodesByHost.entrySet().stream().map(host -> host(host.getKey(), host.getValue()))
        .filter(host -> host.units() > 0).toList();
  }

  private Host host(String name, List<Integer> nodes) {
    return new Host(name,
        nodes.stream().mapToDouble(node -> report(node).getHostUnits()).filter(CapacityReports::isSize).max()
            .orElse(0),
        nodes.stream().filter(node -> !isShared(node)).flatMap(this::reservations).toList());
  }

  /** Its tables have no capacity units. */
  private boolean isShared(int id) {
    NodeRecord node = term.state().node(id);
    return node != null && node.isShared();
  }

  private Stream<Reservation> reservations(int node) {
    return term.state().tablesOfCompute(node).stream().filter(table -> !isLeaving(table, node))
        .map(table -> new Reservation(table.id(), node,
            table.asServerless().scaling().desired().halfUnits() / 2.0))
        .filter(reservation -> reservation.units() > 0);
  }

  private static boolean isLeaving(TableRecord table, int node) {
    Handover handover = table.layout().handover();
    return table.layout().departing(node).isPresent() || table.layout().eviction(node).isPresent()
        || (handover != null && table.rangeOf(node).filter(handover::replaces).isPresent());
  }

  private CapacityReport report(int node) {
    NodeReports.Report report = term.reports().report(node);
    return report == null ? CapacityReport.getDefaultInstance() : report.heartbeat().getCapacity();
  }
}
