package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.log.FsyncMode;
import io.pika.node.search.schema.Schema;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The words of queries, and the description of an index. */
class SearchQueryTest {
  private static final String WORDS = "fox red café will the model-4 5 3.14";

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
  void aConditionOfStopWordsIsNeverDropped() throws IOException {
    Transcript.check(client, """
        FT.CREATE i SCHEMA kind TAG owner TEXT v VECTOR FLAT 6 TYPE INT8 DIM 1 DISTANCE_METRIC L2 --> OK
        HSET ann kind note owner "ann smith" v A --> 3
        HSET bob kind note owner "bob king of spain" v B --> 3
        HSET will kind note owner will v C --> 3
        FT.SEARCH i '@kind:{note} @owner:("will")' DIALECT 2 --> (0)
        FT.SEARCH i '@kind:{note} @owner:("will")' DIALECT 1 --> (0)
        FT.SEARCH i '@kind:{note} @owner:("will smith")' DIALECT 2 --> (0)
        FT.SEARCH i '@kind:{note} @owner:("?!")' DIALECT 2 --> (0)
        FT.SEARCH i '@kind:{note} "will"' DIALECT 2 --> (0)
        FT.SEARCH i '@kind:{note} $p' PARAMS 2 p will DIALECT 2 --> (0)
        FT.SEARCH i '@kind:{note} @owner:will' DIALECT 2 --> (0)
        FT.SEARCH i '@kind:{note} @owner:(will|the)' DIALECT 2 --> (0)
        FT.SEARCH i '(@owner:will)=>[KNN 1 @v $q]' PARAMS 2 q A DIALECT 2 --> (0)
        FT.SEARCH i '@kind:{note} -@owner:("will")' LIMIT 0 0 DIALECT 2 --> (3)
        FT.SEARCH i '"bob king of spain"' NOCONTENT DIALECT 1 --> (1 bob)
        FT.SEARCH i '"bob king of spain"' NOCONTENT DIALECT 2 --> (0)
        FT.SEARCH i '@owner:(the smith)' NOCONTENT DIALECT 2 --> (1 ann)
        FT.SEARCH i 'smith (the|a) -the ~the the=>{$weight:2}' NOCONTENT DIALECT 2 --> (1 ann)
        FT.SEARCH i '~the' DIALECT 2 --> (0)
        FT.SEARCH i '(~the)=>[KNN 1 @v $q]' PARAMS 2 q A NOCONTENT DIALECT 2 --> (1 ann)
        FT.CREATE all STOPWORDS 0 SCHEMA kind TAG owner TEXT --> OK
        FT.SEARCH all '@kind:{note} @owner:("will")' NOCONTENT DIALECT 2 --> (1 will)
        """);
  }

  @Test
  void aConditionThatCouldNeverMatchIsRefused() throws IOException {
    Transcript.check(client,
        """
            FT.CREATE i SCHEMA g TAG t TEXT e TEXT INDEXEMPTY f TAG INDEXEMPTY n NUMERIC \
            v VECTOR FLAT 6 TYPE INT8 DIM 1 DISTANCE_METRIC L2 p VECTOR FLAT 6 TYPE INT8 DIM 1 DISTANCE_METRIC IP --> OK
            HSET a g "" t "" e "" f "" n 5 v A p A --> 7
            FT.SEARCH i '@g:{x|""}' DIALECT 2 --> ERR Use `INDEXEMPTY` in field creation...
            FT.SEARCH i '-@t:""' DIALECT 2 --> ERR Use `INDEXEMPTY` in field creation...
            FT.SEARCH i '@t:($p)' PARAMS 2 p "" DIALECT 2 --> ERR Use `INDEXEMPTY` in field creation...
            FT.SEARCH i '@t|e:"" @f:{""}' NOCONTENT DIALECT 2 --> (1 a)
            FT.SEARCH i '@g:{$p} | @f:{$p}' PARAMS 2 p "" NOCONTENT DIALECT 2 --> (1 a)
            FT.SEARCH i '@n:[(5]' DIALECT 2 --> ERR Syntax error...
            FT.SEARCH i '@n!=(5' DIALECT 2 --> ERR Syntax error...
            FT.SEARCH i '@n:[5] @n:[(4 5] @n>=(4' NOCONTENT DIALECT 2 --> (1 a)
            FT.SEARCH i '@v:[VECTOR_RANGE -1 $q]' PARAMS 2 q A DIALECT 2 --> ERR negative radius (-1) given in a range query
            FT.SEARCH i '@p:[VECTOR_RANGE -1 $q]' PARAMS 2 q A NOCONTENT DIALECT 2 --> (1 a)
            """);
  }

  @Test
  void aNumberIsOneWordWithItsSignAndPoint() throws IOException {
    Transcript.check(client, """
        FT.CREATE i SCHEMA t TEXT --> OK
        HSET a t "model-4 red" --> 1
        HSET b t "model-5 blue 14 3" --> 1
        HSET c t 'model \\-4 3\\.14 4x4' --> 1
        FT.SEARCH i model-4 NOCONTENT DIALECT 2 --> (1 c)
        FT.SEARCH i model-4 NOCONTENT DIALECT 1 --> (1 c)
        FT.SEARCH i @t:model-5 NOCONTENT DIALECT 2 --> (0)
        FT.SEARCH i '"model-4"' NOCONTENT DIALECT 2 --> (1 a)
        FT.SEARCH i 'model 4' NOCONTENT DIALECT 2 --> (1 a)
        FT.SEARCH i 'model -(4) -blue' NOCONTENT DIALECT 2 --> (1 c)
        FT.SEARCH i 3.14 NOCONTENT DIALECT 2 --> (1 c)
        FT.SEARCH i '3.1* %3.15% 4x4' NOCONTENT DIALECT 2 --> (1 c)
        FT.SEARCH i '"bl"* *"ue" *"od"*' NOCONTENT DIALECT 2 --> (1 b)
        """);
  }

  @Test
  void inDialectOneAdjacentWordsAreOneSideOfAUnion() throws IOException {
    Transcript.check(client, """
        FT.CREATE i SCHEMA t TEXT --> OK
        HSET a t "red fox" --> 1
        HSET b t "old owl" --> 1
        HSET c t "red old elm owl" --> 1
        FT.SEARCH i 'red fox | old owl' SORTBY t NOCONTENT --> (3 b a c)
        FT.SEARCH i '"red" "fox" | "old" "owl"' NOCONTENT --> (1 c)
        FT.SEARCH i 'red fox | old ow*' SORTBY t NOCONTENT --> (2 b c)
        FT.SEARCH i 'red the old owl' SLOP 0 --> (0)
        FT.SEARCH i 'red the old owl' SLOP 1 NOCONTENT WITHCOUNT --> (1 c)
        FT.SEARCH i 'owl old=>{$inorder:1}' --> (0)
        FT.SEARCH i 'owl old=>{$inorder:no}' --> ERR Invalid value `no` for `inorder`
        FT.SEARCH i 'owl=>{$weight:-1}' --> ERR Invalid value `-1` for `weight`
        """);
  }

  @Test
  void fieldsAndOperatorsCoverWhatTheyDoInRedis() throws IOException {
    Transcript.check(client, """
        FT.CREATE i SCHEMA t TEXT u TEXT g TAG --> OK
        HSET a t red u "fox 5" g x --> 3
        HSET b t "red fox 5" u owl g y --> 3
        HSET c t owl u elm g y --> 3
        FT.SEARCH i '@t:red fox' INKEYS 2 a c NOCONTENT --> (0)
        FT.SEARCH i '@t:red fo*' INKEYS 2 a c NOCONTENT --> (1 a)
        FT.SEARCH i '@t:(red) fox' INKEYS 2 a c NOCONTENT --> (1 a)
        FT.SEARCH i '@t:red the fox' INKEYS 2 a c NOCONTENT --> (1 a)
        FT.SEARCH i '@t:red red 5' INKEYS 2 a c NOCONTENT --> (1 a)
        FT.SEARCH i '@t:the fox' NOCONTENT --> (1 b)
        FT.SEARCH i '@t:fox|elm' NOCONTENT --> (1 b)
        FT.SEARCH i '@t:fox|@u:elm' NOCONTENT --> (1 b)
        FT.SEARCH i '-@g:{y} @t:owl' SORTBY t NOCONTENT --> (2 a b)
        FT.SEARCH i '-red|owl' --> (0)
        FT.SEARCH i '-red "owl"' NOCONTENT --> (1 c)
        FT.SEARCH i '-elm -owl' NOCONTENT --> (1 a)
        FT.SEARCH i 'red ~elm owl' LIMIT 0 0 --> (2)
        FT.SEARCH i '@t:fox|elm' SORTBY t NOCONTENT DIALECT 2 --> (2 c b)
        FT.SEARCH i 'fox|owl @g:{x}' LIMIT 0 0 DIALECT 2 --> (2)
        FT.SEARCH i 'fox|owl|elm @g:{x}' NOCONTENT DIALECT 2 --> (1 a)
        FT.SEARCH i '@t:red fox' LIMIT 0 0 DIALECT 2 --> (2)
        FT.SEARCH i '@t:red fo*' NOCONTENT DIALECT 2 --> (1 b)
        FT.SEARCH i '@t:red 5 owl' NOCONTENT DIALECT 2 --> (1 b)
        FT.SEARCH i '@t:red $p' PARAMS 2 p fox NOCONTENT DIALECT 2 --> (1 b)
        FT.SEARCH i '-@t:owl fo*' LIMIT 0 0 DIALECT 2 --> (2)
        FT.SEARCH i '-red ow*' NOCONTENT DIALECT 2 --> (1 c)
        """);
  }

  @Test
  void aBackslashEscapesOnlyPunctuationAndDoesSoInParametersToo() throws IOException {
    Transcript.check(client, """
        FT.CREATE i SCHEMA t TEXT g TAG --> OK
        HSET a t 'ann\\ lee' g 'c:\\dir' --> 2
        HSET b g a-b t 'red fox' --> 2
        FT.SEARCH i 'red\\fox' NOCONTENT DIALECT 2 --> (1 b)
        FT.SEARCH i '@g:{"c:\\dir"}' NOCONTENT DIALECT 2 --> (1 a)
        FT.SEARCH i '@g:{c\\:\\\\dir}' NOCONTENT DIALECT 2 --> (1 a)
        FT.SEARCH i '@t:$p | @g:{$q}' PARAMS 4 p 'Ann\\ Lee' q 'a\\-b' NOCONTENT DIALECT 2 --> (2 a b)
        """);
  }

  @Test
  void infiniteBoundsAndTheGapsOfArraysAreThoseOfRedis() throws IOException {
    Transcript.check(client, """
        FT.CREATE i SCHEMA n NUMERIC --> OK
        HSET a n inf --> 1
        HSET b n -inf --> 1
        FT.SEARCH i '@n>inf | @n<-inf' DIALECT 2 --> (0)
        FT.SEARCH i '@n>=inf | @n<=-inf' NOCONTENT DIALECT 2 --> (2 a b)
        FT.CREATE j ON JSON SCHEMA $.t AS t TEXT --> OK
        JSON.SET c $ '{"t":["red","fox"]}' --> OK
        FT.SEARCH j 'red fox' SLOP 98 --> (0)
        FT.SEARCH j 'red fox' SLOP 99 NOCONTENT --> (1 c)
        """);
  }

  @Test
  void theSameDocumentsAreIndexedAsInRedis() throws IOException {
    Transcript.check(client,
        """
            FT.CREATE j ON JSON SCHEMA $g AS g TAG $.v AS v VECTOR FLAT 6 TYPE INT8 DIM 1 DISTANCE_METRIC L2 --> OK
            JSON.SET a $ '{"g":true,"v":[321]}' --> OK
            JSON.SET b $ '{"g":["x",true]}' --> OK
            JSON.SET c $ '{"v":[1.5]}' --> OK
            FT.SEARCH j * RETURN 1 g --> (1 a (g 1))
            FT.SEARCH j '@g:{true}=>[KNN 1 @v $q AS d]' PARAMS 2 q A RETURN 1 d DIALECT 2 --> (1 a (d 0))
            FT.CREATE i SCORE 0.5 SCORE_FIELD s SCHEMA t TEXT --> OK
            HSET d t fox s high --> 2
            FT.SEARCH i fox SCORER DOCSCORE WITHSCORES NOCONTENT --> (1 d 0.5)
            """);
    assertThat(describe("j")).contains("hash_indexing_failures 2");
  }

  @Test
  void patternsAndTyposCountCodePoints() throws IOException {
    Transcript.check(client, """
        FT.CREATE i SCHEMA t TEXT g TAG --> OK
        HSET a t café g [é] --> 2
        HSET b t cafe g e --> 2
        HSET c t cafes g a*b --> 2
        HSET d t caf😀 g axb --> 2
        FT.SEARCH i "w'caf?'" NOCONTENT DIALECT 2 --> (3 a b d)
        FT.SEARCH i "w'CAF??'" NOCONTENT DIALECT 2 --> (1 c)
        FT.SEARCH i %cafx% NOCONTENT DIALECT 2 --> (3 a b d)
        FT.SEARCH i "@g:{w'[?]'}" NOCONTENT DIALECT 2 --> (1 a)
        FT.SEARCH i "@g:{w'$p'}" PARAMS 2 p 'a\\*?' NOCONTENT DIALECT 2 --> (1 c)
        FT.SEARCH i '@g:{*$p}' PARAMS 2 p *b NOCONTENT DIALECT 2 --> (1 c)
        """);
  }

  @Test
  void typosDollarsAndParametersAreReadAsInRedis() throws IOException {
    Transcript.check(client, """
        FT.CREATE i SCHEMA t TEXT g TAG n NUMERIC --> OK
        HSET a t "ta iwth" g "new york" n 1 --> 3
        HSET b t 'costs \\$5' --> 1
        HSET c t 'costs $5' --> 1
        FT.SEARCH i %at% NOCONTENT --> (1 a)
        FT.SEARCH i %with% --> (0)
        HSET d t ΟΔΟΣΤΡΩΜΑ --> 1
        FT.SEARCH i 'ΟΔΟΣ* *ΔΟΣ*' NOCONTENT --> (1 d)
        FT.SEARCH i '"costs $5"' NOCONTENT DIALECT 2 --> (1 b)
        FT.SEARCH i '@g:{new $q}' PARAMS 2 q York NOCONTENT DIALECT 2 --> (1 a)
        FT.SEARCH i '@g:{$p $q}' PARAMS 4 p new q york NOCONTENT DIALECT 2 --> (1 a)
        FT.SEARCH i '@n:[-$p $p]' PARAMS 2 p +inf NOCONTENT DIALECT 2 --> (1 a)
        """);
  }

  @Test
  void randomPatternsEqualRegularExpressions() throws IOException {
    Random random = new Random(1);
    client.call("FT.CREATE", "i", "SCHEMA", "g", "TAG");
    List<String> tags = IntStream.range(0, 60).mapToObj(_ -> joined(random, "a é 😀", "")).toList();
    for (int i = 0; i < tags.size(); i++) {
      client.call("HSET", "k" + i, "g", tags.get(i));
    }
    for (int i = 0; i < 300; i++) {
      String pattern = joined(random, "a é 😀 ? * *", "");
      assertThat(keys("@g:{w'" + pattern + "'}")).as(pattern).hasSize((int) tags.stream()
          .filter(Pattern.compile(pattern.replace("?", ".").replace("*", ".*")).asMatchPredicate()).count());
    }
  }

  @Test
  void addingAConditionNeverAddsAResult() throws IOException {
    Random random = new Random(1);
    client.call("FT.CREATE", "i", "SCHEMA", "t", "TEXT", "u", "TEXT", "g", "TAG", "n", "NUMERIC");
    for (int i = 0; i < 40; i++) {
      client.call("HSET", "k" + i, "t", joined(random, WORDS, " "), "u", joined(random, WORDS, " "), "g",
          pick(random, WORDS), "n", Integer.toString(i % 10));
    }
    int narrowed = 0;
    for (int i = 0; i < 500; i++) {
      String query = condition(random, 2);
      String added = condition(random, 1);
      List<String> before = keys(query);
      List<String> after = keys("(" + query + ") (" + added + ")");
      assertThat(after).as("%s and %s", query, added)
          .containsExactlyInAnyOrderElementsOf(before.stream().filter(keys(added)::contains).toList());
      narrowed += !after.isEmpty() && after.size() < before.size() ? 1 : 0;
    }
    assertThat(narrowed).isGreaterThan(50);
  }

  /** Never only a stop word without quotes or a field, which is no condition. */
  private static String condition(Random random, int depth) {
    String word = pick(random, WORDS);
    return switch (random.nextInt(depth == 0 ? 8 : 12)) {
      case 0 -> "@t:(" + word + ")";
      case 1 -> "@t|u:(\"" + word + "\")";
      case 2 -> "\"" + word + " " + pick(random, WORDS) + "\"";
      case 3 -> "@u:(" + word + "|" + pick(random, WORDS) + ")";
      case 4 -> "@g:{" + word + "}";
      case 5 -> "@n:[" + random.nextInt(10) + " inf]";
      case 6 -> word + " " + pick(random, "fox re* w'caf?' %rad% *ox");
      case 7 -> "@t:($" + pick(random, "stop word") + ")";
      case 8 -> "(" + condition(random, depth - 1) + ") (" + condition(random, depth - 1) + ")";
      case 9 -> "(" + condition(random, depth - 1) + ") | (" + condition(random, depth - 1) + ")";
      case 10 -> "~(" + condition(random, depth - 1) + ")";
      default -> "-(" + condition(random, depth - 1) + ")";
    };
  }

  private List<String> keys(String query) throws IOException {
    RespValue reply = client.call("FT.SEARCH", "i", query, "NOCONTENT", "LIMIT", "0", "100", "PARAMS", "4",
        "stop", "will", "word", "fox", "DIALECT", "2");
    assertThat(reply.isError()).as("%s: %s", query, reply).isFalse();
    return reply.items().stream().skip(1).map(RespValue::text).toList();
  }

  private static String pick(Random random, String choices) {
    String[] all = choices.split(" ", -1);
    return all[random.nextInt(all.length)];
  }

  private static String joined(Random random, String choices, String separator) {
    return IntStream.rangeClosed(0, random.nextInt(5)).mapToObj(_ -> pick(random, choices))
        .collect(Collectors.joining(separator));
  }

  @Test
  void randomWordsAndDeepNestingGetOnlyClearErrors() throws IOException {
    Transcript.check(client, """
        FT.CREATE i SCHEMA t TEXT g TAG --> OK
        HSET a t "the café 4 model-4" g é,😀 --> 2
        """);
    assertThat(Transcript.fuzz(client,
        "the fox _ _ 4 . e + - ~ | ( ) * ? % \" \"the\" \"é\" ' w' w'*?' \\ $q @t: @g:{ } 😀 =>{$slop:1}",
        query -> List.of("FT.SEARCH", "i", query, "PARAMS", "2", "q", "*\\", "DIALECT",
            Integer.toString(1 + query.length() % 2))))
        .isGreaterThan(300);
    for (String opening : List.of("(", "-", "~", "@t:", "-(~@t:")) {
      assertThat(client.call("FT.SEARCH", "i", opening.repeat(10_000) + "fox").text())
          .contains("levels of nesting");
    }
  }

  @Test
  void theDescriptionHasWhatTheDefinitionHad() throws IOException {
    Transcript.check(client, """
        FT.CREATE plain SKIPINITIALSCAN SCHEMA t TEXT SORTABLE n NUMERIC SORTABLE --> OK
        FT.CREATE none STOPWORDS 0 SCORE_FIELD s SCHEMA t TEXT --> OK
        FT.CREATE own STOPWORDS 2 x Y SCHEMA v VECTOR HNSW 8 TYPE INT8 DIM 1 DISTANCE_METRIC L2 M 8 --> OK
        """);
    assertThat(describe("plain")).doesNotContain("stopwords_list").contains("index_options ()",
        "WEIGHT 1 SORTABLE)", "NUMERIC SORTABLE UNF)");
    assertThat(describe("none")).contains("stopwords_list ()", "score_field s");
    assertThat(describe("own")).contains("stopwords_list (x y)", "L2 M 8 ef_construction 200 ef_runtime 10)");
  }

  private String describe(String index) throws IOException {
    return Transcript.show(client.call("FT.INFO", index));
  }

  @Test
  void aQueryIsExplainedAndProfiled() throws IOException {
    Transcript.check(client,
        """
            FT.CREATE i SCHEMA t TEXT u TEXT g TAG n NUMERIC v VECTOR FLAT 6 TYPE INT8 DIM 1 DISTANCE_METRIC L2 --> OK
            HSET a t fox --> 1
            FT.EXPLAINCLI i @u:will --> (<empty> )
            FT.EXPLAIN nosuch * --> ERR nosuch: no such index
            FT.PROFILE i SEARCH QUERY * NOCONTENT --> ((1 a) (Shards ((Total profile time ...
            FT.PROFILE i HYBRID QUERY * --> ERR Unknown or unsupported kind of query `HYBRID`
            """);
    assertThat(
        Transcript.show(client.call("FT.PROFILE", "i", "AGGREGATE", "LIMITED", "QUERY", "*", "GROUPBY", "0")))
        .startsWith("((1 ())").endsWith("Index rows read 1)) Coordinator ()))");
    assertThat(
        client.call("FT.EXPLAIN", "i", "(the @t:dogs -\"red fox\" @g:{a|b*} @n:[(1 2])=>[KNN 3 @v $q AS d]",
            "PARAMS", "2", "q", "A", "DIALECT", "2").text())
        .isEqualTo("""
            VECTOR {
              INTERSECT {
                @t:UNION {
                  @t:dogs
                  @t:+dog(expanded)
                  @t:dog(expanded)
                }
                NOT{
                  EXACT {
                    red
                    fox
                  }
                }
                TAG:@g {
                  a
                  PREFIX{b*}
                }
                NUMERIC {1.000000 < @n <= 2.000000}
              }
            } => {K=3 nearest vectors in vector index associated with field @v, yields distance as `d`}
            """);
    assertThat(
        Transcript.fuzz(client, "fox the _ _ ( ) | - ~ * %a% @u: @g:{a} @n>1_ =>{$weight:2} =>{$slop:1}",
            query -> List.of("FT.EXPLAIN", "i", query, "DIALECT", "2")))
        .isGreaterThan(300);
  }

  @Test
  void helloNamesTheModules() throws IOException {
    for (String protocol : List.of("2", "3")) {
      RespValue modules = client.call("HELLO", protocol).items().getLast();
      assertThat(modules).isEqualTo(client.call("MODULE", "LIST"));
      assertThat(Transcript.show(modules)).contains("name search", "name ReJSON");
    }
  }

  @Test
  void optionsThatOnlySaveSpaceAreAcceptedAndNotStored() throws IOException {
    Transcript.check(client, """
        FT.CREATE i NOOFFSETS PREFIX 1 nofreqs NOFREQS nofields SCHEMA t TEXT --> OK
        FT.ALTER i SCHEMA ADD u TEXT --> OK
        HSET nofreqs:1 t "red fox" --> 1
        FT.SEARCH i '@t:"red fox"' NOCONTENT --> (1 nofreqs:1)
        """);
    Schema schema = Schema.parse(
        Stream
            .of("NOOFFSETS INDEXALL ENABLE PREFIX 1 nofreqs NOFREQS nofields SCHEMA nofields TEXT".split(" ",
                -1))
            .map(Bytes::of).toList());
    assertThat(schema.words()).map(Bytes::utf8).containsExactly("PREFIX", "1", "nofreqs", "SCHEMA",
        "nofields", "TEXT");
  }

  @Test
  void theValuesOfATagFieldAreListed() throws IOException {
    Transcript.check(client, """
        FT.CREATE i PREFIX 1 k SCHEMA g TAG t TEXT hidden TAG NOINDEX --> OK
        FT.TAGVALS i g --> ()
        HSET k1 g "Red, blue" hidden x --> 2
        HSET k2 g red,%1$s --> 1
        HSET k3 g gone --> 1
        DEL k3 --> 1
        FT.TAGVALS i g --> (blue red %1$s)
        FT.TAGVALS i hidden --> ()
        FT.TAGVALS i t --> ERR Not a tag field
        FT.TAGVALS i nosuch --> ERR No such field
        FT.TAGVALS nosuch g --> Unknown index name
        ACL SETUSER narrow on nopass ~k1 +@search --> OK
        AUTH narrow x --> OK
        FT.TAGVALS i g --> NOPERM ...
        """.formatted("z".repeat(200)));
  }
}
