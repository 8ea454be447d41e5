package io.pika.node.wal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pika.node.wal.state.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftMetadataTest {
  private final MemberDirectory member;
  private final RaftMetadata metadata;

  RaftMetadataTest(@TempDir Path directory) {
    member = new MemberDirectory(directory, 1, MemberId.founder(1));
    metadata = new RaftMetadata(member, () -> true);
  }

  private void replaceVote(String content) throws IOException {
    Path current = Files.createDirectories(member.raft().resolve("current"));
    Files.move(Files.writeString(current.resolve("raft-meta.tmp"), content), member.voteFile(),
        StandardCopyOption.ATOMIC_MOVE);
  }

  @Test
  void aVoteThatIsStillBeingWrittenIsWaitedFor() throws Exception {
    replaceVote("term=1\nvotedFor=1-0\n");
    FutureTask<Boolean> confirmed = new FutureTask<>(() -> {
      metadata.confirmVote(2);
      return true;
    });
    Thread waiter = Thread.ofPlatform().start(confirmed);
    await().pollInterval(Duration.ofMillis(1))
        .until(() -> waiter.getState() == Thread.State.TIMED_WAITING || confirmed.isDone());
    replaceVote("term=2\nvotedFor=1-0\n");

    assertThat(confirmed.get()).isTrue();
    assertThat(member.voteFile().resolveSibling("raft-meta.last")).content().contains("term=2");
  }

  @Test
  void aVoteThatWasLostOrNeverWrittenFails() throws Exception {
    for (String content : List.of("", "term=1\nvotedFor=1-0\n")) {
      replaceVote(content);
      assertThatThrownBy(() -> metadata.confirmVote(2)).hasMessageContaining("could not be written");
    }
  }
}
