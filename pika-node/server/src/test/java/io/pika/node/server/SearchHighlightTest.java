package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.log.FsyncMode;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** HIGHLIGHT and SUMMARIZE. */
class SearchHighlightTest {
  private ServedNode node;
  private RespConnection client;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    node = new ServedNode(directory, FsyncMode.NO).finalized();
    node.put(new Table(0, "default", 4, TableState.READY, false, "", CrossSlot.ATOMIC,
        ServedNode.table(0, "default", 4, "").ranges()), ServedNode.table(1, "one", 1, ""));
    client = node.connect();
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  @Test
  void theWordsThatMadeTheMatchAreMarked() throws IOException {
    Transcript.check(client,
        """
            FT.CREATE i SCHEMA t TEXT body AS u TEXT NOSTEM g TAG --> OK
            HSET a t "The Dogs, a café's dog" body "dogs or dog" g dog --> 3
            FT.SEARCH i dog HIGHLIGHT --> (1 a (body dogs or <b>dog</b> g dog t The <b>Dogs</b>, a café's <b>dog</b>))
            FT.SEARCH i "the w'caf?'" HIGHLIGHT TAGS [ ] RETURN 3 t AS x --> (1 a (x The Dogs, a [café]'s dog))
            FT.SEARCH i dogs HIGHLIGHT FIELDS 1 u RETURN 2 t u --> (1 a (t The Dogs, a café's dog u <b>dogs</b> or dog))
            FT.SEARCH i "(dog owl) | (caf* -(s owl))" HIGHLIGHT RETURN 1 t DIALECT 2 --> (1 a (t The Dogs, a <b>café</b>'s dog))
            FT.SEARCH i "@g:{dog} ~s" HIGHLIGHT RETURN 1 t DIALECT 2 --> (1 a (t The Dogs, a café'<b>s</b> dog))
            FT.SEARCH i dog HIGHLIGHT NOCONTENT --> (1 a)
            FT.CREATE j ON JSON SCHEMA $.t AS t TEXT --> OK
            FT.SEARCH j dog SUMMARIZE --> ERR HIGHLIGHT/SUMMARIZE is not supported with JSON indexes
            """);
  }

  @Test
  void aSummaryHasTheBestFragmentsInTheirOrder() throws IOException {
    Transcript.check(client,
        """
            FT.CREATE i SCHEMA t TEXT --> OK
            HSET a t "one two red  six ten%1$s old red fox ran far%1$s fox" --> 1
            FT.SEARCH i "red fox" SUMMARIZE LEN 2 SEPARATOR | --> (1 a (t two red six|old red fox ran|www fox|))
            FT.SEARCH i "red fox" SUMMARIZE SEPARATOR | LEN 0 FRAGS 1 HIGHLIGHT --> (1 a (t <b>red</b> <b>fox</b>|))
            FT.SEARCH i * SUMMARIZE FRAGS 1 LEN 2 --> (1 a (t one two red six))
            """
            .formatted(" www".repeat(10)));
    assertThat(Transcript.fuzz(client, "red _ fox | - ~ ( ) * w* %ten% one \"",
        query -> List.of("FT.SEARCH", "i", query, "HIGHLIGHT", "SUMMARIZE", "LEN",
            Integer.toString(query.length() % 9), "FRAGS", Integer.toString(query.length() % 4))))
        .isGreaterThan(300);
  }

  @Test
  void longTagsCountAgainstTheMemoryLimit() throws IOException {
    client.call("FT.CREATE", "i", "SCHEMA", "t", "TEXT");
    client.call("HSET", "a", "t", ("fox" + " w".repeat(9) + " ").repeat(5000));
    String large = "x".repeat(400_000);
    assertThat(client.call("FT.SEARCH", "i", "fox", "HIGHLIGHT", "TAGS", large, large).text())
        .startsWith("ERR the results need more than");
    assertThat(client.call("FT.SEARCH", "i", "fox", "SUMMARIZE", "FRAGS", "5000", "SEPARATOR", large).text())
        .startsWith("ERR the results need more than");
  }
}
