package io.pika.node.wal.state;

import io.pika.core.rpc.WalSnapshot.Claim;
import io.pika.core.rpc.WalWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A table's fences. A claim is kept until a later one covers all of its slots, and is void once a later one takes any of them. */
final class Claims {
  private final List<Claim.Builder> claims = new ArrayList<>();

  Claims(List<Claim> saved) {
    saved.forEach(claim -> claims.add(claim.toBuilder()));
  }

  /** Adds the writer's claim, unless it exists or another one shuts it out. Returns whether it was added. */
  boolean acquire(WalWriter writer) {
    boolean released = true;
    for (Claim.Builder other : claims) {
      if (overlap(other.getWriter(), writer)) {
        if (other.getWriter().getEpoch() >= writer.getEpoch()) {
          return false;
        }
        released &= other.getReleased();
      }
    }
    claims.removeIf(other -> other.getWriter().getFromSlot() >= writer.getFromSlot()
        && other.getWriter().getToSlot() <= writer.getToSlot());
    claims.add(Claim.newBuilder().setWriter(writer).setPredecessorsReleased(released));
    return true;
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
