package io.pika.manager.plan.serverless;

/** What replicates a new WAL group. */
public enum WalMode {
  /** Three servers, each with its own disk. */
  RAFT(3),
  /** One server, whose directory is on a replicated volume. */
  BLOCK(1);

  private final int members;

  WalMode(int members) {
    this.members = members;
  }

  int members() {
    return members;
  }
}
