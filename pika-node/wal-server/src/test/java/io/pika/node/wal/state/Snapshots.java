package io.pika.node.wal.state;

import io.pika.core.rpc.WalSnapshot;

final class Snapshots {
  private Snapshots() {}

  /** In format version 1. */
  static WalSnapshot.Builder of(WalState state) {
    return new SnapshotBuilder(state, WalSnapshot.getDefaultInstance(), WalSnapshot.getDefaultInstance())
        .whole();
  }
}
