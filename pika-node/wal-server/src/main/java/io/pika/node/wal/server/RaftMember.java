package io.pika.node.wal.server;

import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalReply;
import io.pika.node.wal.disk.MemberDirectory;
import io.pika.node.wal.disk.SegmentFiles;
import io.pika.node.wal.state.WalFormat;
import io.pika.node.wal.transport.RaftTransport;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One running member of a WAL group. Thread-safe. */
final class RaftMember extends RatisHost<WalStateMachine> {
  RaftMember(MemberDirectory directory, List<Integer> founders, RaftTransport transport) throws IOException {
    super(directory, founders, transport,
        snapshots -> new WalStateMachine(new SegmentFiles(directory.path().resolve("records")), snapshots));
  }

  /** Commits one entry. If the future fails, the outcome is unknown. */
  CompletableFuture<List<WalReply>> propose(List<WalCommand> commands) {
    try {
      return commit(WalFormat.encodeEntry(commands))
          .thenApply(reply -> ((WalStateMachine.Replies) reply).all());
    } catch (IOException error) {
      return CompletableFuture.failedFuture(error);
    }
  }
}
