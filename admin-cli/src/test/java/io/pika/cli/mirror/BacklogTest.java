package io.pika.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.mirror.Backlog.Batch;
import io.pika.cli.mirror.Backlog.Job;
import io.pika.cli.mirror.Backlog.Outcome;
import io.pika.cli.transfer.Tally;
import io.pika.core.bytes.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class BacklogTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final Bytes KEY = Bytes.of("key");

  private long now;
  private final Backlog backlog = new Backlog(() -> now, 10_000);

  private void work(Job job, Outcome outcome) {
    Batch batch = Objects.requireNonNull(backlog.poll());
    assertThat(batch.job()).isEqualTo(job);
    assertThat(batch.tasks()).extracting(Backlog.Task::key).containsExactly(KEY);
    backlog.done(job, batch.tasks(), List.of(outcome));
    backlog.finished(batch);
  }

  @Test
  void aCopyIsComparedASecondLater() {
    backlog.changed(KEY, now);
    backlog.changed(KEY, now);
    work(Job.RECOPY, Outcome.COPIED);
    assertThat(backlog.poll()).isNull();

    now += SECOND;
    work(Job.CHECK, Outcome.EQUAL);

    now += SECOND;
    assertThat(backlog.poll()).isNull();
  }

  @Test
  void aKeyThatChangesDuringItsCopyWaitsForThatWorker() throws Exception {
    backlog.changed(KEY, now);
    Batch first = Objects.requireNonNull(backlog.poll());
    backlog.changed(KEY, now);
    backlog.addPage(Job.CHECK, List.of(KEY.array()));
    assertThat(Objects.requireNonNull(backlog.poll()).tasks()).isEmpty();

    backlog.done(Job.RECOPY, first.tasks(), List.of(Outcome.COPIED));

    work(Job.RECOPY, Outcome.COPIED);
  }

  @Test
  void aLargeKeyRestsTenTimesAsLongAsItsCopyTookUntilTheStop() {
    backlog.rest(KEY, SECOND);
    backlog.changed(KEY, now);
    now += 9 * SECOND;
    assertThat(backlog.poll()).isNull();
    assertThat(backlog.pendingKeys()).isEqualTo(1);
    assertThat(backlog.oldestNanos(now)).isZero();

    now += SECOND;
    work(Job.RECOPY, Outcome.COPIED);
    backlog.rest(KEY, SECOND);
    backlog.changed(KEY, now);
    backlog.stop();

    work(Job.RECOPY, Outcome.COPIED);
    work(Job.CHECK, Outcome.EQUAL);
  }

  @Test
  void aKeyThatRepairsDoNotFixIsReportedAndTriedAgainAtTheStop() {
    backlog.suspect(KEY);
    for (int i = 0; i < 4; i++) {
      now += SECOND;
      work(Job.CHECK, new Outcome.Differs("refused"));
    }
    now += SECOND;
    assertThat(backlog.poll()).isNull();
    assertThat(backlog.different()).containsExactly(new Tally.Failure("key", "refused"));

    backlog.stop();
    work(Job.CHECK, Outcome.EQUAL);

    assertThat(backlog.different()).isEmpty();
  }

  @Test
  void aChangeAfterTheStopExplainsADifferenceButNotARefusal() {
    backlog.stop();
    for (Outcome outcome : List.of(new Outcome.Differs("racing"), new Outcome.Refused("OOM"))) {
      backlog.suspect(KEY);
      for (int i = 0; i < 4; i++) {
        work(Job.CHECK, outcome);
      }
      backlog.changed(KEY, now);

      assertThat(backlog.takeLate()).containsExactly(KEY);
      assertThat(backlog.differentKeys()).isEqualTo(outcome instanceof Outcome.Refused ? 1 : 0);
    }
  }

  @Test
  void tooManyChangedKeysBecomeAGap() {
    for (int i = 0; i < 100; i++) {
      backlog.changed(Bytes.of("key" + i), now);
    }

    assertThat(backlog.gaps()).isEqualTo(1);
    assertThat(backlog.pendingKeys()).isLessThan(50);
  }

  @Test
  void changesAfterTheStopAreSetAside() {
    backlog.stop();
    backlog.changed(KEY, now);

    assertThat(backlog.poll()).isNull();
    assertThat(backlog.takeLate()).containsExactly(KEY);
  }
}
