package io.pika.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FreePortTest {
  /** Enough for chance alone to draw some twice. */
  private static final int MANY = 400;

  @Test
  void aPortOnWhichNobodyListensYetGoesToNobodyElse() throws IOException {
    List<Integer> given = Stream.generate(FreePort::any).limit(MANY).toList();

    assertThat(given).doesNotHaveDuplicates();
    for (int i = 0; i < MANY; i++) {
      try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        assertThat(other.getLocalPort()).isNotIn(given);
      }
    }
  }
}
