package io.pika.cli.feed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.cli.source.ServerInfo;
import io.pika.proxy.protocol.Command;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The lines have the formats of Redis's {@code replication.c}, Kvrocks's {@code server.cc} and Pika's {@code pika_client_conn.cc}. */
class MonitoredWritesTest {
  private static final ServerInfo REDIS = new ServerInfo("redis_version:7.0.15");
  private static final ServerInfo PIKA = new ServerInfo("pika_version:3.5.5");
  private static final ServerInfo KVROCKS = new ServerInfo("kvrocks_version:2.14.0");

  /** Lines start after the time, and have ' for a quote. */
  private static List<String> reports(ServerInfo server, String... lines) throws IOException {
    String text = Stream.of(lines).map(line -> "+1700000000.5 " + line.replace('\'', '"') + "\r\n")
        .collect(Collectors.joining("", "", "+1.0 [0 a] \"ECHO\" \"end\"\r\n"));
    MonitorLines in = new MonitorLines(new ByteArrayInputStream(text.getBytes(ISO_8859_1)),
        MonitoredWrites::needsArguments);
    List<String> reports = new ArrayList<>();
    ChangeFeed.Listener listener = new ChangeFeed.Listener() {
      @Override
      public void changed(byte[] key) {
        reports.add(new String(key, ISO_8859_1));
      }

      @Override
      public void gap(String reason) {
        reports.add("gap");
      }

      @Override
      public void unreliable(String reason) {
        reports.add("unreliable");
      }
    };
    MonitoredWrites writes = new MonitoredWrites(0, server);
    for (MonitorLines.Line line = in.next(); line.request().command() != Command.ECHO; line = in.next()) {
      writes.report(line, listener);
    }
    return reports;
  }

  @Test
  void onlyWrittenKeysOfTheDatabaseAreReported() throws IOException {
    assertThat(
        reports(REDIS, "[0 [::1]:5] 'get' 'a'", "[0 lua] 'sunionstore' 'b' 'c'", "[1 h:5] 'set' 'd' '1'",
            "[1 h:5] 'move' 'e' '0'", "[1 h:5] 'flushdb'", "[0 h:5] 'eval' 'x' '1' 'f'", "[0 h:5] 'exec'",
            "[0 h:5] 'xreadgroup' 'group' 'g' 'c' 'streams' 'h' '>'", "[0 h:5] 'xgroup' 'create' 'i' 'g' '0'",
            "[0 h:5] 'publish' 'j' 'k'", "[0 h:5] 'pfcount' 'l'", "[0 h:5] 'module.write' 'm' 'n'"))
        .containsExactly("b", "e", "h", "i", "l", "m");
  }

  @Test
  void escapesAndEmptyArgumentsAreDecoded() throws IOException {
    assertThat(reports(KVROCKS, "[__namespace h:5] 'set' 'a\\'\\\\\\v\\n\\xff' ''", "[3 h:5] 'del' 'b'"))
        .containsExactly("a\"\\\013\n\377", "b");
    assertThat(reports(PIKA, "[0 h:5] 'mset' 'a'  'b'   ", "[0 h:5] 'del' ")).containsExactly("a", "b", "",
        "");
  }

  @Test
  void commandsThatNameNoKeyAreGaps() throws IOException {
    assertThat(reports(PIKA, "[0 h:5] 'exec'", "[1 h:5] 'flushall'", "[0 h:5] 'pkpatternmatchdel' 'a*'",
        "[0 h:5] 'slotsmgrttagslot' 'h' '1' '1' '7'", "[0 h:5] 'slaveof' 'h' '1'", "[1 h:5] 'flushdb' 'db0'",
        "[0 h:5] 'del' '" + "k".repeat(70_000) + "'")).hasSize(7).containsOnly("gap");
  }

  @Test
  void aLongValueIsSkipped() throws IOException {
    assertThat(reports(REDIS, "[0 h:5] 'mset' 'a' '" + "\\x00".repeat(200_000) + "' 'b' '1'"))
        .containsExactly("a", "b");
  }

  @Test
  void aPushMayWakeAChainOfBlockingMoves() throws IOException {
    assertThat(reports(REDIS, "[0 h:5] 'brpoplpush' 'b' 'c' '0'", "[0 h:5] 'brpoplpush' 'a' 'b' '0'",
        "[0 h:5] 'lpush' 'a' '1'")).endsWith("a", "b", "c");
  }

  @Test
  void aMalformedLineEndsTheConnection() {
    assertThatThrownBy(() -> reports(PIKA, "[0 h:5] 'set' 'a")).hasMessageContaining("malformed");
  }
}
