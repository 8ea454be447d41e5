package io.pika.proxy.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A request is named by its table's letter, which is a capital if the request is large. */
class SendQueueTest {
  private final SendQueue<String> queue = new SendQueue<>(name -> Character.toLowerCase(name.charAt(0)),
      name -> Character.isUpperCase(name.charAt(0)) ? SendQueue.LARGE_BYTES : 100);

  private void add(String... requests) {
    Stream.of(requests).forEach(queue::add);
  }

  private List<String> take(int count) {
    return Stream.generate(() -> String.valueOf(queue.poll())).limit(count).toList();
  }

  @Test
  void smallRequestsOvertakeOnlyTheLargeOnesOfOtherTables() {
    add("a1", "A2", "b1", "B2", "a3", "c1", "b3");
    assertThat(take(7)).containsExactly("a1", "b1", "c1", "A2", "a3", "B2", "b3");
    assertThat(queue.poll()).isNull();
  }

  @Test
  void aLargeRequestIsOvertakenOnceAndALaterSmallOneWaitsOnlyForIt() {
    add("A1", "B1", "c1");
    assertThat(take(1)).containsExactly("c1");
    add("c2");
    assertThat(take(3)).containsExactly("A1", "c2", "B1");
  }
}
