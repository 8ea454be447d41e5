package io.pika.node.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.ClusterConfig;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.topology.TopologyChange;
import io.pika.node.log.FsyncMode;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** FT.AGGREGATE. The node starts at feature level 3, where leaders return every document. */
class SearchAggregationTest {
  private static final int DOCUMENTS = Integer.getInteger("docs", 3000);
  private static final int WIDE = Integer.getInteger("wide", 20_000);
  private static final String REDUCERS = "COUNT 0;SUM 1 @n;AVG 1 @n;MIN 1 @n;MAX 1 @n;QUANTILE 2 @n 0.9;TOLIST 1 @n;"
      + "COUNT_DISTINCT 1 @t;FIRST_VALUE 1 @__key;FIRST_VALUE 4 @__key BY @n DESC";

  private ServedNode node;
  private RespConnection client;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    node = new ServedNode(directory, FsyncMode.NO);
    node.topology
        .apply(new TopologyChange(node.topology.version() + 1, 0, false, List.of(), List.of(), List.of(),
            List.of(), List.of(), new ClusterConfig(FeatureLevel.SAFEGUARDS, List.of())));
    node.put(new Table(0, "default", 4, TableState.READY, false, "", CrossSlot.ATOMIC,
        ServedNode.table(0, "default", 4, "").ranges()), ServedNode.table(1, "one", 1, ""));
    client = node.connect();
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  @Test
  void sortableFieldsAreFoldedUnlessTheyAreLoaded() throws IOException {
    node.finalized();
    Transcript.check(client,
        """
            FT.CREATE i SCHEMA tag TAG SORTABLE raw TAG SORTABLE UNF exact TAG CASESENSITIVE SORTABLE t TEXT SORTABLE --> OK
            HSET a tag Red raw Red exact Red t Maße --> 4
            HSET b tag red raw red exact red t MASSF --> 4
            FT.AGGREGATE i * GROUPBY 1 @tag REDUCE COUNT 0 AS n --> (1 (tag red n 2))
            FT.AGGREGATE i * GROUPBY 1 @raw --> (2 (raw Red) (raw red))
            FT.AGGREGATE i * GROUPBY 1 @exact --> (2 (exact Red) (exact red))
            FT.AGGREGATE i * LOAD 1 @tag GROUPBY 1 @tag --> (2 (tag Red) (tag red))
            FT.AGGREGATE i * LOAD * GROUPBY 1 @tag --> (2 (tag Red) (tag red))
            FT.AGGREGATE i * FILTER "@tag == 'red'" LOAD 1 @tag --> (2 (tag Red) (tag red))
            FT.AGGREGATE i * SORTBY 1 @t --> (2 (t masse) (t massf))
            FT.AGGREGATE i * SORTBY 1 @t LOAD 1 @t --> (2 (t Maße) (t MASSF))
            FT.SEARCH i * SORTBY t WITHSORTKEYS RETURN 1 t --> (2 a $masse (t Maße) b $massf (t MASSF))
            FT.CREATE j ON JSON SCHEMA $.tag AS tag TAG SORTABLE --> OK
            JSON.SET c $ '{"tag":"Red"}' --> OK
            FT.AGGREGATE j * GROUPBY 1 @tag --> (1 (tag Red))
            """);
  }

  @Test
  void aSortAndALimitActTogetherWhereTheFirstStands() throws IOException {
    node.finalized();
    Transcript.check(client, """
        FT.CREATE i SCHEMA n NUMERIC --> OK
        HSET a n 1 --> 1
        HSET b n 2 --> 1
        HSET c n 3 --> 1
        FT.AGGREGATE i * LIMIT 0 1 SORTBY 2 @n DESC --> (3 (n 3))
        FT.AGGREGATE i * SORTBY 1 @n MAX 1 LIMIT 1 2 --> (3 (n 2) (n 3))
        FT.AGGREGATE i * SORTBY 1 @n FILTER @n>1 LIMIT 0 2 --> (1 (n 2))
        FT.AGGREGATE i * LIMIT 0 1 SORTBY 1 @n MAX 0 --> (3 (n 1) (n 2) (n 3))
        FT.AGGREGATE i * LIMIT 0 0 SORTBY 1 @n MAX 1 --> (3)
        FT.AGGREGATE i * LOAD 1 @n SORTBY 0 MAX 1 --> (3 (n 1))
        FT.AGGREGATE i * LIMIT 0 2 GROUPBY 1 @n SORTBY 2 @n DESC --> (2 (n 2) (n 1))
        FT.AGGREGATE i * SORTBY 1 @n MAX 2 SORTBY 2 @n DESC --> (3 (n 2) (n 1))
        FT.AGGREGATE i * LIMIT 0 1 APPLY -@n AS m SORTBY 1 @m --> ERR Property `m` not loaded nor in schema
        """);
  }

  @Test
  void aNullSortsFirstAndOnlySomeReducersTakeAListApart() throws IOException {
    node.finalized();
    Transcript.check(client,
        """
            FT.CREATE i SCHEMA g TAG n NUMERIC --> OK
            HSET a g 1,2 n 1 --> 2
            HSET b g 3,4 --> 1
            FT.AGGREGATE i * SORTBY 1 @n --> (2 (n 1) ())
            FT.AGGREGATE i * GROUPBY 1 @n SORTBY 1 @n --> (2 (n nil) (n 1))
            FT.AGGREGATE i * GROUPBY 1 @n SORTBY 2 @n DESC --> (2 (n 1) (n nil))
            FT.AGGREGATE i * GROUPBY 0 REDUCE FIRST_VALUE 3 @g BY @n AS f --> (1 (f 1,2))
            FT.AGGREGATE i * APPLY split(@g) AS l GROUPBY 0 REDUCE COUNT_DISTINCT 1 @l AS c REDUCE SUM 1 @l AS s --> (1 (c 2 s nan))
            FT.AGGREGATE i * APPLY split(@g) AS l GROUPBY 0 REDUCE TOLIST 1 @l AS l --> (1 (l (1 2 3 4)))
            """);
  }

  @Test
  void inDialectThreeStepsComputeWithTheFirstValue() throws IOException {
    node.finalized();
    Transcript.check(client,
        """
            FT.CREATE i ON JSON SCHEMA $.n AS n NUMERIC $.g AS g TAG --> OK
            JSON.SET a $ '{"n":10,"g":["x","y"]}' --> OK
            JSON.SET b $ '{"n":9,"g":[]}' --> OK
            FT.AGGREGATE i * GROUPBY 0 REDUCE SUM 1 @n AS s DIALECT 3 --> (1 (s 19))
            FT.AGGREGATE i * GROUPBY 1 @n SORTBY 1 @n DIALECT 3 --> (2 (n [9]) (n [10]))
            FT.AGGREGATE i * SORTBY 1 @n DIALECT 3 --> (2 (n [9]) (n [10]))
            FT.AGGREGATE i * FILTER @n>9 APPLY upper(@g) AS u APPLY @n/0 AS n DIALECT 3 --> (1 (n inf g [["x","y"]] u X))
            """);
  }

  @Test
  void stepsSeeTheNumbersOfPathsAndTheFirstValuesOfSortableFields() throws IOException {
    node.finalized();
    Transcript.check(client, """
        FT.CREATE i ON JSON SCHEMA $.g AS g TAG SORTABLE $.b AS b TAG SORTABLE --> OK
        JSON.SET a $ '{"n":10,"s":"10","g":["x","y"],"b":true}' --> OK
        JSON.SET b $ '{"n":9,"s":"9","g":["x"],"b":true}' --> OK
        FT.AGGREGATE i * LOAD 3 $.n AS n SORTBY 1 @n --> (2 (n 9) (n 10))
        FT.AGGREGATE i * LOAD 3 $.n AS n SORTBY 1 @n DIALECT 3 --> (2 (n [9]) (n [10]))
        FT.AGGREGATE i * LOAD 3 $.s AS s SORTBY 1 @s --> (2 (s 10) (s 9))
        FT.AGGREGATE i * GROUPBY 2 @g @b REDUCE COUNT 0 AS c --> (1 (g x b true c 2))
        FT.AGGREGATE i * LOAD 1 @g GROUPBY 1 @g --> (2 (g ["x","y"]) (g ["x"]))
        FT.AGGREGATE i * FILTER "@g == 'x'" LOAD 1 @g --> (2 (g ["x","y"]) (g ["x"]))
        """);
  }

  @Test
  void groupsAndFirstRowsNeedNoMemoryForTheirDocuments() throws IOException {
    client.call("FT.CREATE", "i", "SCHEMA", "g", "TAG", "n", "NUMERIC");
    for (int i = 0; i < DOCUMENTS; i++) {
      client.send("HSET", "k" + i, "g", "g" + i % 3, "n", Integer.toString(i), "wide", "x".repeat(WIDE));
      if (i % 500 == 499) {
        client.flush();
        for (int reply = 0; reply < 500; reply++) {
          assertThat(client.read().number()).isEqualTo(3);
        }
      }
    }
    String sums = "FT.AGGREGATE i * LOAD 1 @wide GROUPBY 1 @g REDUCE SUM 1 @n AS s --> ";
    Transcript.check(client, sums + "ERR the results need more than ...");
    node.finalized();
    long third = DOCUMENTS / 3;
    long sum = 3 * third * (third - 1) / 2;
    Transcript.check(client,
        sums + "(3 (g g0 s %d) (g g1 s %d) (g g2 s %d))".formatted(sum, sum + third, sum + 2 * third));
    Transcript.check(client,
        "FT.AGGREGATE i * LOAD 1 @wide SORTBY 2 @n DESC MAX 2 GROUPBY 0 REDUCE TOLIST 1 @n AS n"
            + " --> (1 (n (%d %d)))".formatted(DOCUMENTS - 1, DOCUMENTS - 2));
  }

  @Test
  void leadersThatCondenseTheirDocumentsGiveTheSameAnswers() throws IOException {
    Random random = new Random(1);
    client.call("FT.CREATE", "i", "SCHEMA", "g", "TAG", "SORTABLE", "n", "NUMERIC", "t", "TEXT");
    for (int i = 0; i < 60; i++) {
      client.call("HSET", "k" + i, i % 7 == 0 ? "other" : "g", pick(random, "a;A;b;a,c"), "n",
          Integer.toString(random.nextInt(10)), "t", pick(random, "fox;fox fox;red fox;owl"));
    }
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < 250; i++) {
      String command = Stream.of("FT.AGGREGATE i", pick(random, "*;fox;@n:[2,7];nothing"),
          pick(random, ";LOAD 1 @__key;FILTER @n>3;APPLY @n%3 AS n;APPLY split(to_str(@g)) AS g"),
          pick(random, ";;SORTBY 2 @n DESC;SORTBY 1 @g MAX 20;LIMIT 3 30;SORTBY 1 @n FILTER @n<8 LIMIT 0 25"),
          pick(random,
              ";GROUPBY 1 @g REDUCE " + pick(random, REDUCERS) + ";GROUPBY 2 @n @g REDUCE "
                  + pick(random, REDUCERS)),
          pick(random, ";LIMIT 1 4;LIMIT 0 0")).collect(Collectors.joining(" "));
      client.sendRaw((command + "\r\n").getBytes(UTF_8));
      client.flush();
      String reply = Transcript.show(client.read());
      assertThat(reply).as(command).startsWith("(");
      lines.add(command + " --> " + reply);
    }
    Transcript.check(client, "FT.TAGVALS i g --> ERR 'ft.tagvals' needs feature level 4...");
    node.finalized();
    Transcript.check(client, String.join("\n", lines));
  }

  private static String pick(Random random, String choices) {
    String[] all = choices.split(";", -1);
    return all[random.nextInt(all.length)];
  }

  @Test
  void timesAreFormattedAndParsed() throws IOException {
    createOneDocument();
    assertThat(apply("timefmt(@at)")).isEqualTo("2018-01-31T16:45:44Z");
    assertThat(apply("timefmt(-1)")).isEqualTo("1969-12-31T23:59:59Z");
    assertThat(apply("timefmt(@at, '%c|%A %B %-m|%D %r|%j %U %W %V %G %u %w|%l %s %z %%')")).isEqualTo(
        "Wed Jan 31 16:45:44 2018|Wednesday January 1|01/31/18 04:45:44 PM|031 04 05 05 2018 3 3| 4 1517417144 +0000 %");
    assertThat(apply("timefmt(@t)")).isEqualTo("nil");
    assertThat(apply("timefmt(inf)")).isEqualTo("nil");
    assertThat(apply("timefmt(@at, '%Q')")).isEqualTo("ERR Unknown or unsupported time conversion `%Q`");
    for (String pattern : List.of("%FT%TZ", "%c", "%D %r", "%Y%m%d%H%M%S%z", "%Y %j %T", "%s",
        "%A, %e %B %y %T")) {
      assertThat(apply("parsetime(timefmt(@at, 'P'), 'P')".replace("P", pattern))).as(pattern)
          .isEqualTo("1517417144");
    }
    assertThat(apply("parsetime('2018-13-01', '%F')")).isEqualTo("nil");
  }

  @Test
  void distancesSplitsAndFormatsAreThoseOfRedis() throws IOException {
    createOneDocument();
    for (String points : List.of("@p, '1.25,4.5'", "@p, 1.25, 4.5", "1.25, 4.5, @p",
        "1.22, 4.56, 1.25, 4.5")) {
      assertThat(apply("geodistance(" + points + ")")).isEqualTo("7456.63");
    }
    assertThat(apply("geodistance(@t, @p)")).isEqualTo("nan");
    assertThat(apply("split('-a-;b c-;--', ';', '-')")).isEqualTo("(a b c)");
    assertThat(apply("format('%s', null)")).isEqualTo("(null)");
    assertThat(apply("matched_terms()")).isEqualTo("ERR Unknown or unsupported function `matched_terms`");
    Transcript.check(client,
        "FT.AGGREGATE i * APPLY \"split(',')\" AS g GROUPBY 1 @g REDUCE SUM 1 @t AS s --> (1 (g nil s nan))");
    assertThat(apply("format()")).startsWith("ERR Invalid number of arguments");
  }

  @Test
  void expressionsAndNumbersAreThoseOfRedis() throws IOException {
    createOneDocument();
    assertThat(apply("!@at == 5")).isEqualTo("1");
    assertThat(apply("!1 || 1")).isEqualTo("1");
    assertThat(apply("null < -1")).isEqualTo("1");
    assertThat(apply("0/0 >= 1")).isEqualTo("1");
    assertThat(apply("upper('café')")).isEqualTo("CAFé");
    assertThat(apply("lower('CAFÉ')")).isEqualTo("cafÉ");
    assertThat(apply("1200.0000000000002")).isEqualTo("1200");
    assertThat(apply("0.0001")).isEqualTo("0.0001");
    assertThat(apply("-0.000015")).isEqualTo("-1.5e-05");
    assertThat(apply("1e100")).isEqualTo("1e+100");
    Transcript.check(client, """
        HSET b at 0.1 --> 1
        HSET c t owl --> 1
        FT.SEARCH i * SORTBY at WITHSORTKEYS NOCONTENT LIMIT 0 1 --> (3 b #0.10000000000000001)
        FT.AGGREGATE i * FILTER @at<1 --> (1 (at 0.1))
        FT.AGGREGATE i * GROUPBY 1 @at FILTER @at<1 --> (2 (at 0.1) (at nil))
        """);
  }

  @Test
  void randomCallsAndDeepNestingGetOnlyClearErrors() throws IOException {
    createOneDocument();
    String pieces = "% % %- c Y j s p z b d I n Q 1 99 Jan PM + _ é";
    assertThat(Transcript.fuzz(client, pieces, text -> applying(text.length() % 2 == 0
        ? "timefmt(@at * " + (text.hashCode() % 200) + ", '" + text + "')"
        : "parsetime('" + text.replace("%", "1") + "', '" + text + "')"))).isGreaterThan(1000);
    assertThat(Transcript.fuzz(client, "@at, @p, @t, 1e99, -1, null, '', split(@p), inf, -( ) ,",
        text -> applying(List.of("timefmt", "parsetime", "geodistance", "split", "format", "substr", "month")
            .get(text.length() % 7) + "(" + text + "@p)")))
        .isGreaterThan(50);
    for (String opening : List.of("(", "-", "!", "abs(", "1^", "1+")) {
      assertThat(apply(opening.repeat(10_000) + "1")).startsWith("ERR the limit of");
    }
  }

  private void createOneDocument() throws IOException {
    node.finalized();
    client.call("FT.CREATE", "i", "SCHEMA", "at", "NUMERIC", "t", "TEXT", "p", "GEO");
    client.call("HSET", "a", "at", "1517417144", "t", "fox", "p", "1.22,4.56");
  }

  private static List<String> applying(String expression) {
    return List.of("FT.AGGREGATE", "i", "*", "APPLY", expression, "AS", "x");
  }

  private String apply(String expression) throws IOException {
    RespValue reply = client.call(applying(expression).toArray(String[]::new));
    return Transcript.show(reply.isError() ? reply : reply.items().getLast().items().getLast());
  }
}
