package io.pika.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class LeaderTermTest {
  private final AtomicLong nanos = new AtomicLong();
  private final LeaderTerm term = new LeaderTerm(1, 100, nanos::get);
  private final List<String> replies = new ArrayList<>();

  private void await(long position) {
    term.await(position, error -> replies.add(position + (error == null ? " ok" : " unknown")));
  }

  @Test
  void readAfterTheLeaseWaitsForALaterEntry() {
    term.extendLease(0);
    assertThat(term.isConfirmed(100)).isTrue();
    nanos.set(LeaderTerm.LEASE.toNanos());
    assertThat(term.isConfirmed(100)).isFalse();
    await(100);
    term.advance(100);
    assertThat(replies).isEmpty();
    assertThat(term.needsLease()).isTrue();

    // A commit that takes longer than the lease still confirms the read.
    term.extendLease(nanos.getAndAdd(10 * LeaderTerm.LEASE.toNanos()));
    term.advance(100);
    assertThat(replies).containsExactly("100 ok");
  }

  @Test
  void theEndOfTheTermFailsWhatIsNotConfirmed() {
    await(110);
    await(120);
    term.extendLease(0);
    term.advance(110);
    term.end();
    await(105);
    assertThat(replies).containsExactly("110 ok", "120 unknown", "105 unknown");
  }

  @Test
  void aFailedTransferNeedsANewLease() {
    term.extendLease(0);
    term.pause();
    term.dropLease();
    term.release();
    await(90);
    term.resume();
    await(100);
    term.advance(100);
    assertThat(replies).containsExactly("90 ok");
  }
}
