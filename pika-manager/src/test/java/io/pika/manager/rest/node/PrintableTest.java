package io.pika.manager.rest.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class PrintableTest {
  private static String of(String text) {
    return Printable.text(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void textStaysAndWhatCannotBeSeenIsWritten() {
    assertThat(of("user:\u00e9\u4e2d 1")).isEqualTo("user:\u00e9\u4e2d 1");
    assertThat(of("a\r\nb\u202ec")).isEqualTo("a\\x0d\\x0ab\\u202ec");
  }

  @Test
  void whatIsNoTextIsShownByteByByte() {
    assertThat(Printable.text(new byte[]{'a', (byte) 0xff, 0, 'b'})).isEqualTo("a\\xff\\x00b");
  }
}
