package io.pika.node.wal.state;

import io.pika.core.model.Table;
import io.pika.core.rpc.WalSnapshot.Claim;
import io.pika.core.rpc.WalWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A table's fences, oldest first. A claim is kept until later ones cover all of its slots, and is void once a later one takes any of them. */
final class Claims {
  private List<Claim.Builder> claims = new ArrayList<>();

  Claims(List<Claim> saved) {
    saved.forEach(claim -> claims.add(claim.toBuilder()));
  }

  /** Adds the writer's claim, unless it exists or another one shuts it out. Returns whether it was added. */
  boolean acquire(WalWriter writer) {
    List<Claim.Builder> previous = owners(writer.getFromSlot(), writer.getToSlot());
    if (previous.stream().anyMatch(other -> other.getWriter().getEpoch() >= writer.getEpoch())) {
      return false;
    }
    claims.add(Claim.newBuilder().setWriter(writer)
        .setPredecessorsReleased(previous.stream().allMatch(Claim.Builder::getReleased)));
    claims = owners(0, Table.MAX_SLOTS - 1);
    return true;
  }

  /** Shuts out every known writer, and all others up to an epoch. Their leases may still run. */
  void fenceAll(long epoch) {
    long highest = claims.stream().mapToLong(claim -> claim.getWriter().getEpoch()).reduce(epoch, Math::max);
    claims.clear();
    if (highest > 0) {
      claims.add(Claim.newBuilder()
          .setWriter(WalWriter.newBuilder().setToSlot(Table.MAX_SLOTS - 1).setEpoch(highest)));
    }
  }

  /** Whether the writer's fence would shut out an earlier writer that has not released its slots. */
  boolean wouldPreempt(WalWriter writer) {
    return owners(writer.getFromSlot(), writer.getToSlot()).stream()
        .anyMatch(other -> other.getWriter().getEpoch() < writer.getEpoch() && !other.getReleased());
  }

  /** The claims that are the latest for at least one of these slots. */
  private List<Claim.Builder> owners(int fromSlot, int toSlot) {
    List<Claim.Builder> owners = new ArrayList<>();
    BitSet unowned = new BitSet();
    unowned.set(fromSlot, toSlot + 1);
    for (Claim.Builder claim : claims.reversed()) {
      int before = unowned.cardinality();
      unowned.clear(claim.getWriter().getFromSlot(), claim.getWriter().getToSlot() + 1);
      if (unowned.cardinality() < before) {
        owners.addFirst(claim);
      }
    }
    return owners;
  }

  /** The writer's claim, to be updated in place; null if it has none or is fenced. */
  Claim.@Nullable Builder heldBy(WalWriter writer) {
    for (Claim.Builder claim : claims.reversed()) {
      if (overlap(claim.getWriter(), writer)) {
        return claim.getWriter().equals(writer) ? claim : null;
      }
    }
    return null;
  }

  List<Claim> save() {
    return claims.stream().map(Claim.Builder::build).toList();
  }

  private static boolean overlap(WalWriter one, WalWriter other) {
    return one.getFromSlot() <= other.getToSlot() && other.getFromSlot() <= one.getToSlot();
  }
}
