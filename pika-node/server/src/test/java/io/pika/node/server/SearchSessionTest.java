package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.core.memory.TenantMemory;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.log.FsyncMode;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches in transactions, and cursors. */
class SearchSessionTest {
  private static final String NUMBERS = """
      FT.CREATE i SCHEMA n NUMERIC --> OK
      HSET a n 1 --> 1
      HSET b n 2 --> 1
      HSET c n 3 --> 1
      HSET d n 4 --> 1
      HSET e n 5 --> 1
      """;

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
  void searchesInATransactionSeeTheWritesBeforeThem() throws IOException {
    Transcript.check(client, NUMBERS + """
        WATCH a --> OK
        MULTI --> OK
        HSET a n 9 --> QUEUED
        DEL b c --> QUEUED
        FT.SEARCH i * SORTBY n NOCONTENT --> QUEUED
        FT.SEARCH nosuch * --> QUEUED
        HGET a n --> QUEUED
        FT.AGGREGATE i * GROUPBY 0 REDUCE SUM 1 @n AS s --> QUEUED
        PING --> QUEUED
        FT._LIST --> QUEUED
        EXEC --> (0 2 (3 d e a) ERR nosuch: no such index 9 (1 (s 18)) PONG (i))
        MULTI --> OK
        FT.SEARCH i * --> QUEUED
        DEL a --> ERR a write cannot follow a search command in a transaction; put the searches last
        EXEC --> EXECABORT ...
        MULTI --> OK
        FT.DROPINDEX i --> ERR 'ft.dropindex' cannot run in a transaction
        DISCARD --> OK
        HELLO 3 --> (server ...
        MULTI --> OK
        FT.SEARCH i * LIMIT 0 0 --> QUEUED
        EXEC --> ((attributes () format STRING results () total_results 3 warning ()))
        """);
  }

  @Test
  void aPipelinedTransactionRunsMoreSearchesThanMayWaitAndPaysForTheirRows() throws IOException {
    Transcript.check(client, NUMBERS);
    client.send("HSET", "f", "n", "6");
    List<RespValue> replies = transaction(400, "FT.SEARCH", "i", "*", "LIMIT", "0", "0");
    assertThat(replies).hasSize(400).map(Transcript::show).containsOnly("(6)");
    assertThat(client.call("PKCOST").number()).isGreaterThanOrEqualTo(400 * 6 / 100);
  }

  @Test
  void theRepliesOfATransactionsSearchesAreBounded() throws IOException {
    Transcript.check(client, NUMBERS);
    client.send("HSET", "a", "wide", "x".repeat(3 << 20));
    assertThat(transaction(14, "FT.SEARCH", "i", "*")).filteredOn(RespValue::isError).hasSize(3)
        .allMatch(error -> error.text().startsWith("ERR the searches of this transaction"));
    client.call("PING");
    await().until(() -> node.server.memory().usedBytes() < 1 << 20);
  }

  /** Sends it behind one command whose reply has not been read. */
  private List<RespValue> transaction(int times, String... command) throws IOException {
    client.send("MULTI");
    for (int i = 0; i < times; i++) {
      client.send(command);
    }
    client.send("EXEC");
    client.flush();
    for (int i = 0; i < times + 2; i++) {
      assertThat(client.read().isError()).isFalse();
    }
    return client.read().items();
  }

  @Test
  void aCursorReturnsEveryRowOnce() throws IOException {
    Transcript.check(client, NUMBERS);
    RespValue first = client.call("FT.AGGREGATE", "i", "*", "WITHCURSOR", "COUNT", "1", "LOAD", "1", "@n");
    assertThat(Transcript.show(first.items().getFirst())).isEqualTo("(5 (n 1))");
    Transcript.check(node.connect(), """
        HSET b n 20 --> 0
        FT.CURSOR READ i ID --> ((5 (n 2)) ID)
        FT.CURSOR READ i ID COUNT 2 --> ((5 (n 3) (n 4)) ID)
        FT.CURSOR READ i ID --> ((5 (n 5)) 0)
        FT.CURSOR READ i ID --> ERR Cursor not found, id: ID
        FT.AGGREGATE i @n:[1,1] LOAD 1 @n WITHCURSOR --> ((1 (n 1)) 0)
        FT.AGGREGATE i * WITHCURSOR COUNT 0 --> ERR COUNT must be a positive integer
        FT.CURSOR READ i x --> ERR Bad cursor ID
        FT.CURSOR gc i 1 --> ERR Unknown or unsupported subcommand `gc`
        """.replaceAll("(?<!cursor )ID", Long.toString(first.items().getLast().number())));
  }

  @Test
  void aCursorBelongsToItsTableAndIndex() throws IOException {
    Transcript.check(client, NUMBERS);
    Transcript.check(node.connect(), """
        FT.CREATE other SCHEMA n NUMERIC --> OK
        FT.CURSOR READ other %1$d --> ERR Cursor not found...
        ACL SETUSER narrow on nopass ~a +@search --> OK
        SELECT 1 --> OK
        FT.CREATE i SCHEMA n NUMERIC --> OK
        FT.CURSOR READ i %1$d --> ERR Cursor not found...
        FT.CURSOR DEL i %1$d --> ERR Cursor does not exist
        SELECT 0 --> OK
        FT.CURSOR READ i %1$d --> ((5 (n 2)) %1$d)
        FT.CURSOR DEL i %1$d --> OK
        FT.CURSOR READ i %1$d --> ERR Cursor not found...
        AUTH narrow x --> OK
        FT.CURSOR READ i %2$d --> NOPERM ...
        """.formatted(id(open("@n", 60_000)), id(open("@n", 60_000))));
  }

  @Test
  void aTableHasALimitedNumberOfCursors() throws IOException {
    Transcript.check(client, NUMBERS);
    long last = 0;
    for (int i = 0; i < 128; i++) {
      last = id(open("@n", 300_000));
    }
    assertThat(open("@n", 300_000).text()).startsWith("TRYAGAIN too many cursors");
    Transcript.check(client, "FT.CURSOR DEL i " + last + " --> OK");
    assertThat(id(open("@n", 300_000))).isPositive();
  }

  @Test
  void theCursorsOfAnIndexThatIsGoneDoNotCount() throws IOException {
    for (String removal : List.of("FT.DROPINDEX i DD", "FLUSHDB", "FLUSHALL")) {
      Transcript.check(client, NUMBERS);
      for (int i = 0; i < 128; i++) {
        assertThat(id(open("@n", 300_000))).isPositive();
      }
      Transcript.check(client, removal + " --> OK");
    }
  }

  @Test
  void aCursorIsChargedToItsTenantUntilItEndsOrExpires() throws IOException {
    Transcript.check(client, NUMBERS);
    client.call("HSET", "e", "wide", "x".repeat(2 << 20));
    TenantMemory memory = node.server.memory();
    await().until(() -> memory.usedBytes() < 1 << 20);
    long kept = id(open("@wide", 300_000));
    assertThat(memory.bytesByTenant().get(0)).isGreaterThan(2 << 20);
    Transcript.check(client, "FT.CURSOR DEL i " + kept + " --> OK");
    await().until(() -> memory.usedBytes() < 1 << 20);

    long idle = id(open("@wide", 1));
    await().until(() -> memory.usedBytes() < 1 << 20);
    Transcript.check(client, "FT.CURSOR READ i " + idle + " --> ERR Cursor not found...");

    memory.limitBytes(10 << 20);
    try (Charge neighbour = memory.open(999, Holder.NOT_EVICTABLE)) {
      neighbour.set(memory.limitBytes() - (1 << 20));
      assertThat(open("@wide", 300_000).text()).startsWith("TRYAGAIN too many cursors");
    }
  }

  private RespValue open(String field, long maxIdleMs) throws IOException {
    return client.call("FT.AGGREGATE", "i", "*", "LOAD", "1", field, "WITHCURSOR", "COUNT", "1", "MAXIDLE",
        Long.toString(maxIdleMs));
  }

  private static long id(RespValue page) {
    return page.items().getLast().number();
  }
}
