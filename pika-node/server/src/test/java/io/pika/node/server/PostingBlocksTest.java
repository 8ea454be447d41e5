package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.model.FeatureLevel;
import io.pika.node.log.FsyncMode;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Text postings in blocks. A node at feature level 3, which stores a row for each posting and scores every match, is the reference. */
class PostingBlocksTest {
  private static final String LONG = "x".repeat(100);
  private static final List<String> WORDS = List.of("run", "running", "runs", "fox", "foxes", "owl", "elm",
      "red", "reed", "häuser", LONG + "a", LONG + "b", "rare");
  private static final List<String> OPTIONS = List.of("LIMIT 0 10", "LIMIT 0 0", "LIMIT 0 1", "LIMIT 25 300",
      "VERBATIM", "LANGUAGE german", "SCORER TFIDF", "SORTBY n", "INFIELDS 1 body", "SLOP 1");
  private static final int KEYS = 1500;

  private final Random random = new Random(1);
  private ServedNode node;
  private ServedNode old;
  private RespConnection client;
  private RespConnection reference;

  @BeforeEach
  void start(@TempDir Path directory, @TempDir Path other) throws IOException {
    node = new ServedNode(directory, FsyncMode.NO).atLevel(FeatureLevel.SAFEGUARDS);
    node.put(ServedNode.table(0, "default", 1, ""));
    client = node.connect();
    old = new ServedNode(other, FsyncMode.NO).atLevel(FeatureLevel.SAFEGUARDS);
    old.put(ServedNode.table(0, "default", 1, ""));
    reference = old.connect();
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
    old.close();
  }

  private String both(String... command) throws IOException {
    String reply = Transcript.show(client.call(command));
    assertThat(reply).as(String.join(" ", command)).isEqualTo(Transcript.show(reference.call(command)));
    return reply;
  }

  private void createIndex() throws IOException {
    both(("FT.CREATE i SCHEMA title TEXT WEIGHT 2.5 body TEXT name TEXT NOSTEM hidden TEXT NOINDEX SORTABLE"
        + " tag TAG n NUMERIC").split(" ", -1));
  }

  private String word() {
    int first = random.nextInt(WORDS.size());
    return WORDS.get(Math.min(first, random.nextInt(WORDS.size())));
  }

  private String text() {
    return Stream.generate(this::word).limit(random.nextInt(5)).collect(Collectors.joining(" "));
  }

  private void writeRandomly(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      String key = "k" + random.nextInt(KEYS);
      String field = List.of("title", "body", "name", "hidden").get(random.nextInt(4));
      switch (random.nextInt(10)) {
        case 0 -> both("DEL", key);
        case 1 -> both("HDEL", key, field);
        case 2 -> both("HSET", key, "n", random.nextInt(8) == 0 ? "unfit" : Integer.toString(i % 50));
        case 3 -> both("RENAME", key, "k" + random.nextInt(KEYS));
        case 4, 5 -> both("HSET", key, field, text());
        default -> both("HSET", key, "title", text(), "body", text(), "tag", word(), "n", "1");
      }
    }
  }

  private String query(int depth) {
    return switch (random.nextInt(depth == 0 ? 8 : 16)) {
      case 0 -> "@title:" + word();
      case 1 -> "@name:" + word();
      case 2 -> List.of("ru*", "\"red fox\"", "@tag:{owl}", "%elk%", "the").get(random.nextInt(5));
      case 8, 9 -> "(%s) (%s)".formatted(query(depth - 1), query(depth - 1));
      case 10, 11 -> "(%s) | (%s)".formatted(query(depth - 1), query(depth - 1));
      case 12 -> "(%s) -(%s)".formatted(query(depth - 1), query(depth - 1));
      case 13 -> "(%s) ~(%s)".formatted(query(depth - 1), query(depth - 1));
      case 14 -> "(%s) | -(%s)".formatted(query(depth - 1), query(depth - 1));
      case 15 -> "(%s)=>{$weight: %d}".formatted(query(depth - 1), random.nextInt(3));
      default -> word();
    };
  }

  private String search(String query, String options) throws IOException {
    return both(Stream.concat(Stream.of("FT.SEARCH", "i", query, "NOCONTENT", "WITHSCORES", "DIALECT", "2"),
        Stream.of(options.split(" ", -1))).toArray(String[]::new));
  }

  private void compareQueries(int count) throws IOException {
    int withMatches = 0;
    for (int i = 0; i < count; i++) {
      String reply = search(query(2), OPTIONS.get(random.nextInt(i % 2 == 0 ? 4 : OPTIONS.size())));
      assertThat(reply).startsWith("(");
      withMatches += reply.equals("(0)") ? 0 : 1;
    }
    assertThat(withMatches).isGreaterThan(count / 2);
    both("FT.INFO", "i");
  }

  private void runExpirer() {
    node.executor().oneSlot().run(0, 0, 1, (batch, _) -> batch.expireDue(1000));
  }

  private List<String> rows(String prefix) {
    return SearchTest.rows(node, 0, 1).stream().filter(row -> row.startsWith(prefix)).toList();
  }

  private void load(int count, IntFunction<String> key, IntFunction<String> body) throws IOException {
    for (int i = 0; i < count; i++) {
      both("HSET", key.apply(i), "body", body.apply(i));
    }
  }

  private long rowsRead(String query) throws IOException {
    List<RespValue> profile = client.call("FT.PROFILE", "i", "SEARCH", "QUERY", query, "NOCONTENT").items();
    return profile.getLast().items().get(1).items().getFirst().items().getLast().number();
  }

  @Test
  void blocksGiveTheSameTotalsOrdersAndScores() throws IOException {
    node.finalized();
    createIndex();
    for (int round = 0; round < 3; round++) {
      writeRandomly(2000);
      compareQueries(150);
      node.flush();
    }
    assertThat(rows("7400")).as("a row for a posting of the title").isEmpty();
    both("PKPATTERNMATCHDEL", "k*");
    assertThat(rows("")).as("the counters and the state of the blocks").hasSize(2);
  }

  @Test
  void aQueryStartsTheConversionWhichChangesNoAnswer() throws IOException {
    createIndex();
    writeRandomly(3000);
    compareQueries(10);
    runExpirer();
    assertThat(rows("70")).as("blocks below their feature level").isEmpty();
    node.finalized();
    int steps = 0;
    for (; !rows("7401").isEmpty(); steps++) {
      assertThat(steps).isLessThan(10);
      compareQueries(30);
      runExpirer();
      writeRandomly(50);
    }
    assertThat(steps).isGreaterThan(2);
    runExpirer();
    compareQueries(50);
    assertThat(rowsRead("run")).isLessThan(300);
  }

  @Test
  void theTopTenReadFewRowsHoweverManyTie() throws IOException {
    node.finalized();
    createIndex();
    // "same" ties everywhere, "late" only among the last keys, and "some" has many lengths.
    load(6000, i -> "k" + (10_000 + i * 7919 % 6000),
        i -> i % 2 == 0
            ? "same " + (i * 7919 % 6000 < 5000 ? "early" : "late")
            : "some" + " pad".repeat(i % 300));
    for (String word : List.of("same", "some", "late")) {
      search(word, "LIMIT 0 10");
    }
    assertThat(rowsRead("same")).isLessThan(120);
    assertThat(rowsRead("some")).isLessThan(120);
    assertThat(rowsRead("late")).as("twice its 500 matches at most").isLessThan(1100);
    assertThat(rowsRead("\"same pad\"")).as("two common words that never meet").isLessThan(200);
  }

  @Test
  void whatHasExpiredIsNeitherCountedNorRankedBeforeItsDeletion() throws IOException {
    node.finalized();
    createIndex();
    load(1200, i -> "k" + i, i -> "fox" + " pad".repeat(i % 20));
    both("HSET", "k20", "title", "fox owl");
    both("HSET", "k40", "title", "fox");
    both("HPEXPIRE", "k20", "1", "FIELDS", "1", "title");
    both("PEXPIRE", "k40", "1");
    awaitExpiry("k0");
    assertThat(search("fox", "LIMIT 0 3")).startsWith("(1198 k100 ");
    assertThat(search("owl", "LIMIT 0 0")).isEqualTo("(0)");
    for (int i = 100; i < 1199; i++) {
      both("PEXPIRE", "k" + i, "1");
    }
    awaitExpiry("k1199");
    assertThat(search("fox", "LIMIT 0 3")).startsWith("(98 k20 ");
  }

  private void awaitExpiry(String key) throws IOException {
    both("PEXPIRE", key, "2");
    await().pollInterval(Duration.ofMillis(2)).until(
        () -> client.call("EXISTS", key).number() == 0 && reference.call("EXISTS", key).number() == 0);
  }

  @Test
  void theLogOfAWriteIsBoundedHoweverManyDocumentsShareItsWords() throws IOException {
    node.finalized();
    createIndex();
    String text = IntStream.range(0, 2000).mapToObj(i -> "w" + i).collect(Collectors.joining(" "));
    List<Long> logged = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      long before = node.logEnd();
      client.call("HSET", "k" + i, "body", text);
      logged.add(node.logEnd() - before);
    }
    assertThat(logged).allMatch(bytes -> bytes < logged.getFirst() + (200 << 10));
    Transcript.check(client, "FT.SEARCH i w1999 NOCONTENT LIMIT 0 2 --> (100 k0 k1)");
  }

  @Test
  void theStoredFormatsAreFixed() throws IOException {
    String document = "646b=00bfe00301031104646f67730104646f67730103646f6700050000000140130f396537626233613966386133373131000000";
    List<String> others = List.of("61=0101040000", "630200000000=7f3f03060c45840800", "650200000000=0100",
        "6c026b=00", "6e01c0000000000000006b=", "7102000000006b=7f3f03060c45840800", "76026b=00008242");
    Transcript.check(client, """
        FT.CREATE i SCHEMA t TEXT n NUMERIC v VECTOR HNSW 6 TYPE INT8 DIM 1 DISTANCE_METRIC L2 --> OK
        HSET k t Dogs n 2 v A --> 3
        """);
    assertThat(rows("")).filteredOn(row -> !row.startsWith("7302=")).containsAll(others)
        .filteredOn(row -> !others.contains(row))
        .containsExactly(document, "7400646f67006b=", "7400646f6773006b=");
    node.finalized();
    Transcript.check(client, "FT.SEARCH i dog NOCONTENT --> (1 k)");
    runExpirer();
    assertThat(rows("")).filteredOn(row -> !row.startsWith("7302=")).containsAll(others)
        .filteredOn(row -> !others.contains(row))
        .containsExactly(document + "00", "6b0000000000000000=6b", "7000646f67000000000000000000=00010100",
            "7000646f6773000000000000000000=00010101", "77=0101020000");
  }
}
