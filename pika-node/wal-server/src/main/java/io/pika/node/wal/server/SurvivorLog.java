package io.pika.node.wal.server;

import io.pika.core.model.WalGroup;
import io.pika.core.rpc.WalSnapshot;
import io.pika.node.wal.disk.MemberDirectory;
import io.pika.node.wal.disk.RaftFiles;
import io.pika.node.wal.disk.SegmentFiles;
import io.pika.node.wal.disk.SnapshotFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Turns the last log of a group into the first member of its next recovery. The old directory is not changed, and the new one is deleted at
 * the next start unless it is complete, so a crash only repeats the work.
 */
final class SurvivorLog {
  private SurvivorLog() {}

  /** Neither member may be running. */
  static MemberDirectory recover(MemberDirectory old, WalGroup group) throws IOException {
    MemberDirectory recovered = MemberDirectory.fresh(old.wal(), group, old.id().node());
    Files.createDirectories(recovered.raft().resolve("current"));
    Files.createDirectories(recovered.raft().resolve("sm"));
    SnapshotFiles snapshots = new SnapshotFiles(recovered.raft());
    try (WalStateMachine machine = new WalStateMachine(new SegmentFiles(recovered.records()), snapshots,
        () -> WalStateMachine.Format.WITH_BASE)) {
      replay(old, machine);
      machine.beginRecovery(group.recovery());
      WalSnapshot snapshot = machine.capture(snapshots.beginDraft());
      snapshots.finishDraft(snapshot);
      snapshots.publishDraft(snapshot.getIndex());
      RaftFiles.makeSoleVoter(recovered, TermIndex.valueOf(snapshot.getTerm(), snapshot.getIndex()));
    }
    return recovered;
  }

  /** Includes the entries that the member did not know to be committed: the lost leader may have acknowledged them. */
  private static void replay(MemberDirectory old, WalStateMachine machine) throws IOException {
    old.recover();
    SnapshotFiles snapshots = new SnapshotFiles(old.raft());
    snapshots.recover();
    machine.load(snapshots);
    RaftFiles.readLog(old, entry -> {
      try {
        machine.replay(entry);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    });
  }
}
