package io.pika.node.replica;

import io.pika.node.log.LogSearch.Slot;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToIntFunction;

/** The nodes that follow this one, and what they have acknowledged. Any thread. */
final class ReplicationSenders implements StepReport.Followers, Acknowledgements.Shipped {
  private final CopyOnWriteArrayList<ReplicationSender> all = new CopyOnWriteArrayList<>();

  /** A follower has one connection; an older one is only not known to be lost yet. */
  void add(ReplicationSender shipment) {
    all.stream().filter(older -> older.node() == shipment.node()).forEach(ReplicationSender::close);
    all.add(shipment);
  }

  void remove(ReplicationSender shipment) {
    all.remove(shipment);
  }

  List<ReplicationSender> all() {
    return all;
  }

  int sum(ToIntFunction<LeaderStream> of) {
    return all.stream().mapToInt(shipment -> of.applyAsInt(shipment.stream())).sum();
  }

  /** Asks a follower for what it has of a slot, if it is connected. */
  void compare(int node, Comparison asked) {
    all.stream().filter(shipment -> shipment.node() == node).findFirst()
        .ifPresentOrElse(shipment -> shipment.compare(asked), asked::isNotPossible);
  }

  @Override
  public boolean isConnected(int node) {
    for (ReplicationSender shipment : all) {
      if (shipment.node() == node) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean has(int node, Slot slot, long position) {
    return acknowledged(node, slot) >= position;
  }

  @Override
  public long acknowledged(int node, Slot slot) {
    long most = -1;
    for (ReplicationSender shipment : all) {
      if (shipment.node() == node) {
        most = Math.max(most, shipment.stream().acknowledged(slot));
      }
    }
    return most;
  }
}
