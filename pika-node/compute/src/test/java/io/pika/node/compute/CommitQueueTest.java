package io.pika.node.compute;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.time.TimeoutClock;
import io.pika.node.wal.Wal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitQueueTest {
  private static final Wal.Extent ROOM = new Wal.Extent(1, 0, 10, 1000);
  private static final long LEASE = CommitQueue.LEASE.toNanos();

  private long now;
  private long paused;
  private long extension;
  private long logEnd;
  private final List<String> replies = new ArrayList<>();
  private final CommitQueue queue = new CommitQueue(() -> logEnd, () -> logEnd, () -> {}, () -> now,
      new TimeoutClock() {
        @Override
        public long nanos() {
          return now - paused;
        }

        @Override
        public long extensionNanos() {
          return extension;
        }
      }, Duration.ofSeconds(4));

  private void reply(String name, long position) {
    logEnd = Math.max(logEnd, position);
    queue.whenCommitted(position, error -> replies.add(error == null ? name : error.toString()));
  }

  @Test
  void writesAndTheReadsThatSawThemWaitForTheCommit() {
    queue.commit(0, now, ROOM);
    reply("second write", 20);
    reply("write", 10);
    reply("read of it", 10);
    reply("third write", 30);
    reply("read of another slot", 0);
    assertThat(replies).containsExactly("read of another slot");

    queue.commit(20, now, ROOM);
    assertThat(replies).containsExactly("read of another slot", "write", "read of it", "second write");
  }

  @Test
  void aPauseEndsTheLeaseButRepliesWaitForItsRenewal() {
    queue.commit(0, now, ROOM);
    reply("write", 10);
    paused = Duration.ofMinutes(1).toNanos();
    now += paused;
    reply("read", 0);
    assertThat(queue.expire()).isZero();
    assertThat(replies).isEmpty();

    queue.commit(10, now, ROOM);
    assertThat(replies).containsExactly("read", "write");
  }

  @Test
  void starvationExtendsTheTimeoutOfRepliesThatWaitAlready() {
    reply("write", 10);
    extension = Duration.ofSeconds(6).toNanos();
    now += Duration.ofSeconds(10).toNanos() - 1;
    assertThat(queue.expire()).isZero();
    now++;
    assertThat(queue.expire()).isOne();
  }

  @Test
  void anAppendFromBeforeAPauseDoesNotConfirmAReadFromAfterIt() {
    long beforePause = now;
    now += LEASE;
    reply("read", 0);
    queue.commit(0, beforePause, ROOM);
    assertThat(replies).isEmpty();
    assertThat(queue.wantsAppend()).isTrue();

    queue.commit(0, now, ROOM);
    assertThat(replies).containsExactly("read");
  }

  @Test
  void onlyReadsRenewTheLease() {
    queue.commit(0, now, ROOM);
    now += LEASE / 4 * 3;
    assertThat(queue.wantsAppend()).isFalse();

    reply("read", 0);
    assertThat(replies).containsExactly("read");
    assertThat(queue.wantsAppend()).isTrue();
  }

  @Test
  void anOutageIsNamedToWaitingAndToNewWrites() {
    reply("write", 10);
    queue.unavailable("WAL group 1 has no quorum");
    queue.expire();
    assertThat(replies).isEmpty();
    assertThat(queue.writeRefusal()).asString()
        .contains("CLUSTERDOWN WAL group 1 has no quorum; nothing was changed");

    now += 4 * LEASE;
    queue.expire();
    queue.commit(10, now, ROOM);
    assertThat(replies).singleElement().asString().contains("IOERR WAL group 1 has no quorum", "unknown");
    assertThat(queue.writeRefusal()).isNull();
  }

  @Test
  void theDeadlineAllowsForALargeValueAheadOfAReply() {
    reply("large write", 100 << 20);
    reply("read behind it", 100 << 20);
    now += 20 * LEASE;
    assertThat(queue.expire()).isZero();

    now += 5 * LEASE;
    assertThat(queue.expire()).isEqualTo(2);
  }

  @Test
  void writesAreRefusedAtTheWalLimitUntilItIsTrimmed() {
    queue.commit(0, now, new Wal.Extent(1, 500, 1500, 1000));
    assertThat(queue.writeRefusal()).asString().contains("WALFULL", "object store", "limit 1000");
    assertThat(queue.mustWait(0)).isFalse();

    queue.commit(0, now, new Wal.Extent(1, 501, 1500, 0));
    assertThat(queue.writeRefusal()).asString().contains("WALFULL", "disk is almost full");

    queue.commit(0, now, new Wal.Extent(1, 501, 1500, 1000));
    assertThat(queue.writeRefusal()).isNull();
  }

  @Test
  void deletesAreAcceptedOnlyWhereTheyCanFreeSpace() {
    queue.commit(0, now, new Wal.Extent(1, 0, 0, Wal.Extent.DISK_LOW));
    assertThat(queue.writeRefusal()).asString().contains("WALFULL", "only deletes");
    assertThat(queue.deleteRefusal()).isNull();

    queue.commit(0, now, new Wal.Extent(1, 0, 0, Wal.Extent.DISK_FULL));
    assertThat(queue.deleteRefusal()).asString().contains("WALFULL", "disk is full");

    queue.commit(0, now, new Wal.Extent(1, 0, 1000, 1000));
    assertThat(queue.deleteRefusal()).asString().contains("WALFULL", "object store");
  }

  @Test
  void uncommittedWritesAreBounded() {
    logEnd = CommitQueue.MAX_UNCOMMITTED_BYTES + 1;
    assertThat(queue.writeRefusal()).asString().contains("TRYAGAIN");
  }

  @Test
  void writesWaitBeforeTheyAreRefusedButNotForAWalThatIsGone() {
    logEnd = CommitQueue.MAX_UNCOMMITTED_BYTES / 2;
    assertThat(queue.isBacklogged()).isFalse();
    logEnd++;
    assertThat(queue.isBacklogged()).isTrue();
    assertThat(queue.writeRefusal()).isNull();

    queue.unavailable("no quorum");
    assertThat(queue.isBacklogged()).isFalse();
    queue.commit(0, now, ROOM);
    assertThat(queue.isBacklogged()).isTrue();
    queue.abort();
    queue.awaitCommit();
    assertThat(queue.isBacklogged()).isFalse();
  }

  @Test
  void aLateReplyOfADrainedTableNeedsNoLease() {
    queue.commit(10, now, ROOM);
    queue.seal();
    now += 2 * LEASE;
    reply("late", 10);
    assertThat(replies).containsExactly("late");
  }
}
