package io.pika.node.raft;

import io.pika.node.wal.disk.MemberDirectory;
import io.pika.node.wal.server.RatisHost;
import java.io.IOException;

/** One running member of a raft table's group. Thread-safe. */
final class TableMember extends RatisHost<TableStateMachine> {
  TableMember(MemberDirectory directory, GroupContext context, CatchUp catchUp) throws IOException {
    super(directory, context.group().members(), context.node().network(),
        snapshots -> new TableStateMachine(snapshots, context, catchUp));
  }

  @Override
  public boolean isReadyForSnapshot(int leader, long index) {
    return machine().isReadyForSnapshot(leader, index);
  }

  @Override
  public boolean mayCampaign() {
    return machine().blockedBy() == null && machine().failure() == null;
  }

  boolean leadsIn(long term) {
    return isLeader() && info().getCurrentTerm() == term;
  }
}
