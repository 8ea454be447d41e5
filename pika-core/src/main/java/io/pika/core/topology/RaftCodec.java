package io.pika.core.topology;

import io.pika.core.model.RaftGroup;
import io.pika.core.model.RaftPlacement;
import io.pika.core.rpc.RaftGroupEntry;
import io.pika.core.rpc.RaftPlacementEntry;

/** Converts the raft part of the topology to and from protobuf. */
public final class RaftCodec {
  private RaftCodec() {}

  public static RaftGroupEntry encode(RaftGroup group) {
    return RaftGroupEntry.newBuilder().setId(group.id()).setCreatedVersion(group.createdVersion())
        .addAllMembers(group.members()).build();
  }

  public static RaftGroup decode(RaftGroupEntry entry) {
    return new RaftGroup(entry.getId(), entry.getCreatedVersion(), entry.getMembersList());
  }

  static RaftPlacementEntry encode(RaftPlacement placement) {
    RaftPlacementEntry.Builder entry = RaftPlacementEntry.newBuilder().setGroup(encode(placement.group()))
        .addAllPending(placement.pending()).setClosed(placement.closed());
    return (placement.next() == null ? entry : entry.setNext(encode(placement.next()))).build();
  }

  static RaftPlacement decode(RaftPlacementEntry entry) {
    return new RaftPlacement(decode(entry.getGroup()), entry.getPendingList(),
        entry.hasNext() ? decode(entry.getNext()) : null, entry.getClosed());
  }
}
