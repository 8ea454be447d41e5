package io.pika.node.storage.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReplyMemoryTest {
  private final ReplyMemory memory = new ReplyMemory(10 << 20);

  @Test
  void aValueAboveTheBoundIsReadAloneAndDelaysNoSmallOne() throws Exception {
    try (ReplyMemory.Reservation waiting = memory.newReservation()) {
      try (ReplyMemory.Reservation huge = memory.newReservation()) {
        huge.reserve(100 << 20);
        waiting.reserve(100_000);
        assertThatThrownBy(() -> waiting.reserve(2 << 20)).isInstanceOf(ReplyMemory.FullException.class);
        assertThat(waiting.await(Duration.ZERO)).isFalse();
      }
      assertThat(waiting.await(Duration.ZERO)).isTrue();

      try (ReplyMemory.Reservation rest = memory.newReservation()) {
        rest.reserve(8 << 20);
        waiting.reserve(2 << 20);
        assertThatThrownBy(() -> rest.reserve(9 << 20)).isInstanceOf(ReplyMemory.FullException.class);
      }
    }
  }
}
