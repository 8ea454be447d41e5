package io.pika.node.wal.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalReply.Status;
import io.pika.node.fairness.Share;
import io.pika.node.wal.Wal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class GroupCommitTest {
  private final BlockingQueue<Entry> entries = new LinkedBlockingQueue<>();
  private final BlockingQueue<Entry> fillers = new LinkedBlockingQueue<>();
  private final GroupCommit commits = new GroupCommit(1, commands -> {
    Entry entry = new Entry(commands, new CompletableFuture<>());
    (commands.isEmpty() ? fillers : entries).add(entry);
    return entry.replies();
  }, GroupCommit.Commits.LATER, new WalMetrics());

  private record Entry(List<WalCommand> commands, CompletableFuture<List<WalReply>> replies) {}

  @AfterEach
  void close() {
    commits.close();
  }

  @Test
  void commandsThatArriveDuringACommitShareTheNextEntry() throws Exception {
    Future<WalReply> first = submit(1, 10);
    Entry inFlight = entries.take();
    List<Future<WalReply>> waiting = List.of(submit(2, 10), submit(3, 10),
        submit(4, Wal.FRAGMENT_BYTES));
    inFlight.replies().completeExceptionally(new IOException("deposed"));
    assertThat(first.get().getStatus()).isEqualTo(Status.UNAVAILABLE);

    Entry next = entries.take();
    assertThat(next.commands()).extracting(WalCommand::getTable).containsExactly(2, 3);
    next.replies().complete(Stream.of(Status.OK, Status.FENCED)
        .map(status -> WalReply.newBuilder().setStatus(status).build()).toList());
    assertThat(waiting.get(0).get().getStatus()).isEqualTo(Status.OK);
    assertThat(waiting.get(1).get().getStatus()).isEqualTo(Status.FENCED);
    assertThat(entries.take().commands()).extracting(WalCommand::getTable).containsExactly(4);
  }

  @Test
  void aLoneCommandIsProposedAndAnsweredWithoutAnotherThread() {
    for (int i = 0; i < 3; i++) {
      Future<WalReply> reply = submit(1, 10);
      entries.remove().replies().complete(List.of(WalReply.newBuilder().setStatus(Status.OK).build()));
      assertThat(reply.resultNow().getStatus()).isEqualTo(Status.OK);
    }
  }

  @Test
  void everyStalledEntryGetsAFiller() throws Exception {
    for (int i = 0; i < 3; i++) {
      Future<WalReply> reply = submit(1, 10);
      fillers.take();
      assertThat(reply).isNotDone();
      entries.take().replies().complete(List.of(WalReply.getDefaultInstance()));
    }
  }

  @Test
  void aFullQueueRefusesAndClosingAnswersTheRest() throws Exception {
    List<Future<WalReply>> replies = new ArrayList<>(List.of(submit(1, 10)));
    entries.take();
    for (int bytes = 0; bytes <= GroupCommit.MAX_QUEUED_BYTES; bytes += Wal.FRAGMENT_BYTES) {
      replies.add(submit(1, Wal.FRAGMENT_BYTES));
    }
    assertThat(replies.getLast().resultNow().getMessage()).isEqualTo("its commit queue is full");
    commits.close();
    for (Future<WalReply> reply : replies) {
      assertThat(reply.get().getStatus()).isEqualTo(Status.UNAVAILABLE);
    }
  }

  @Test
  void aTenantThatFloodsFromManyTablesDelaysAnotherByOneEntry() throws Exception {
    Future<WalReply> flood = submit(1, 10);
    Entry inFlight = entries.take();
    for (int table = 100; !flood.isDone(); table++) {
      flood = submit(new Share(1, 0), table, Wal.FRAGMENT_BYTES);
    }
    assertThat(submit(new Share(2, 0), 7, Wal.FRAGMENT_BYTES)).isNotDone();

    inFlight.replies().complete(List.of(WalReply.getDefaultInstance()));
    entries.take().replies().complete(List.of(WalReply.getDefaultInstance()));
    assertThat(entries.take().commands()).extracting(WalCommand::getTable).containsExactly(7);
  }

  private Future<WalReply> submit(int table, int bytes) {
    return submit(new Share(0, table), table, bytes);
  }

  private Future<WalReply> submit(Share share, int table, int bytes) {
    return commits.submit(share,
        WalCommand.newBuilder().setTable(table).setAppend(ByteString.copyFrom(new byte[bytes])).build());
  }
}
