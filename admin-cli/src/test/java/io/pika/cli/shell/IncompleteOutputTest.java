package io.pika.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.command.InProcessCli;
import io.pika.cli.show.SymbolWriter;
import io.pika.proxy.rdb.RdbFileWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that save a table's data fail if they could not save all of it. */
final class IncompleteOutputTest {
  private final Path directory;
  private final StringWriter err = new StringWriter();

  IncompleteOutputTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "US-ASCII"})
  void changesFailWhenTheirOutputFails(Charset charset) throws IOException {
    Writer broken = Writer.nullWriter();
    broken.close();
    try (FakeNode node = new FakeNode()) {
      node.answer("PKCHANGES 0 MATCH * COUNT 10000",
          "*3\r\n+1\r\n*1\r\n*8\r\n" + "+x\r\n".repeat(8) + ":0\r\n");
      assertThat(
          run(SymbolWriter.adapt(new PrintWriter(broken), charset), "changes", node.address().toString()))
          .isEqualTo(1);
    }
    assertThat(err.toString()).contains("the output is incomplete");
  }

  @Test
  void aDamagedExportKeepsTheOldFile() throws IOException {
    StringBuilder rdb = new StringBuilder();
    RdbFileWriter writer = new RdbFileWriter(
        bytes -> rdb.append(new String(bytes, StandardCharsets.ISO_8859_1)));
    writer.begin(Instant.EPOCH, List.of());
    writer.append(new byte[]{0, 1, 'k', 5, 'v', 'a', 'l', 'u', 'e'});
    writer.end();
    String mark = "m".repeat(40);
    String reply = "$EOF:" + mark + "\r\n" + rdb + mark;
    Path file = Files.writeString(directory.resolve("dump.rdb"), "old");
    try (FakeNode node = new FakeNode()) {
      node.answer("FT._LIST", "-NOPERM no access\r\n").answer("SYNC", reply.replace("value", "vague"));
      assertThat(run(Writer.nullWriter(), "export", node.address().toString(), file.toString())).isEqualTo(1);
      assertThat(err.toString()).contains("checksum");
      assertThat(file).hasContent("old");
      assertThat(directory.toFile().list()).containsExactly("dump.rdb");

      node.answer("SYNC", reply);
      assertThat(run(Writer.nullWriter(), "export", node.address().toString(), file.toString())).isZero();
      assertThat(err.toString()).contains("refused FT._LIST");
      assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).isEqualTo(rdb.toString());
    }
  }

  private int run(Writer out, String... arguments) {
    return new InProcessCli(Map.of(), directory, out, err).run(arguments);
  }
}
