package io.pika.node.storage.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PollSetTest {
  private final PollSet tables = new PollSet();

  @Test
  void aParkedTableReturnsOnlyAtItsDeadlineOrWhenTouched() {
    IntStream.range(0, 1000).forEach(tables::touch);
    tables.due(0).forEach(due -> tables.park(due, due.table() == 7 ? 50 : PollSet.NEVER));
    assertThat(tables.due(49)).isEmpty();
    tables.touch(9);
    assertThat(tables.due(50)).extracting(PollSet.Due::table).containsExactly(7, 9);
  }

  @Test
  void aTouchDuringAPollIsNotLost() {
    tables.touch(1);
    PollSet.Due listed = tables.due(0).getFirst();
    tables.touch(1);
    tables.park(listed, PollSet.NEVER);
    assertThat(tables.due(0)).hasSize(1);
  }
}
