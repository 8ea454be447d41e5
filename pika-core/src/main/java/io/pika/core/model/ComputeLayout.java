package io.pika.core.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The compute nodes of a serverless table besides its writers, which {@link Table#ranges} names, and the changes in progress. A node has
 * one role per table: writer of one range, reader, handover target or departing writer.
 *
 * @param pending the writers that have not reported that they serve or, in a suspend, that they have released their range
 * @param departing the ranges that a handover has replaced, until their nodes have committed, released and sent their last replies
 * @param evictions at most one per writer or reader
 */
public record ComputeLayout(List<Reader> readers, List<Integer> pending, @Nullable Handover handover,
    List<SlotRange> departing,
    List<Eviction> evictions) {
  public static final ComputeLayout EMPTY = new ComputeLayout(List.of(), List.of(), null, List.of(),
      List.of());

  /**
   * A node that follows the whole table.
   *
   * @param id the topology version at which it was added
   * @param ready whether gateways should send it reads
   */
  public record Reader(int node, long id, boolean ready) {}

  /**
   * A request to move the table off a node.
   *
   * @param toNode the preferred successor; 0: any
   */
  public record Eviction(int node, int toNode, String reason) {}

  public ComputeLayout {
    readers = List.copyOf(readers);
    pending = List.copyOf(pending);
    departing = List.copyOf(departing);
    evictions = List.copyOf(evictions);
  }

  public Optional<Reader> reader(int node) {
    return readers.stream().filter(reader -> reader.node == node).findFirst();
  }

  public List<Integer> readyReaders() {
    return readers.stream().filter(Reader::ready).map(Reader::node).toList();
  }

  /** Empty without a handover. */
  public List<SlotRange> targets() {
    return handover == null ? List.of() : handover.targets();
  }

  public Optional<SlotRange> target(int node) {
    return SlotRange.ledBy(targets(), node);
  }

  public Optional<SlotRange> departing(int node) {
    return SlotRange.ledBy(departing, node);
  }

  public Optional<Eviction> eviction(int node) {
    return evictions.stream().filter(eviction -> eviction.node == node).findFirst();
  }

  /** The readers and the handover targets: they may read the table, but not write it. */
  public List<Integer> followers() {
    return Stream.concat(readers.stream().map(Reader::node), targets().stream().map(SlotRange::leader))
        .toList();
  }

  /** The nodes of all roles, writers first. */
  public List<Integer> nodes(List<SlotRange> writers) {
    if (readers.isEmpty() && handover == null && departing.isEmpty()) {
      return SlotRange.leaders(writers);
    }
    return Stream.of(SlotRange.leaders(writers), followers(), SlotRange.leaders(departing))
        .flatMap(List::stream).toList();
  }

  public ComputeLayout withReaders(List<Reader> changed) {
    return new ComputeLayout(changed, pending, handover, departing, evictions);
  }

  public ComputeLayout withPending(List<Integer> changed) {
    return new ComputeLayout(readers, changed, handover, departing, evictions);
  }

  public ComputeLayout withHandover(@Nullable Handover changed) {
    return new ComputeLayout(readers, pending, changed, departing, evictions);
  }

  public ComputeLayout withDeparting(List<SlotRange> changed) {
    return new ComputeLayout(readers, pending, handover, changed, evictions);
  }

  public ComputeLayout withEvictions(List<Eviction> changed) {
    return new ComputeLayout(readers, pending, handover, departing, changed);
  }
}
