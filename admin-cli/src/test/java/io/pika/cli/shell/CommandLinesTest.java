package io.pika.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandLinesTest {
  @Test
  void anyEncodingAndLineEndGivesTheSameCommands() throws IOException {
    for (Charset encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE,
        StandardCharsets.UTF_16BE)) {
      for (String end : List.of("\n", "\r\n", "\r")) {
        var lines = new CommandLines(
            new ByteArrayInputStream(("\uFEFFSET k é" + end + "GET k").getBytes(encoding)));
        assertThat(lines.next()).isEqualTo("SET k é".getBytes(StandardCharsets.UTF_8));
        assertThat(lines.next()).isEqualTo("GET k".getBytes(StandardCharsets.UTF_8));
        assertThat(lines.next()).isNull();
      }
    }
  }

  @Test
  void bytesThatAreNotTextAreKept() throws IOException {
    byte[] line = {'E', 'C', 'H', 'O', ' ', (byte) 0xff, (byte) 0x85};
    assertThat(new CommandLines(new ByteArrayInputStream(line)).next()).isEqualTo(line);
  }
}
