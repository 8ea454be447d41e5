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
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** FT.HYBRID. The text ranks a before b. From the vector A, the distances of c, b and a are 0, 1 and 9. */
class SearchHybridTest {
  private static final String DOCUMENTS = """
      FT.CREATE i SCHEMA t TEXT g TAG n NUMERIC v-1 VECTOR FLAT 6 TYPE INT8 DIM 1 DISTANCE_METRIC L2 --> OK
      HSET a t "fox fox" g x n 1 v-1 D --> 4
      HSET b t "fox owl" g x n 2 v-1 B --> 4
      HSET c t "elm owl" g y n 3 v-1 A --> 4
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

  /** Checks lines of {@code what follows the vector --> the start of the reply}. */
  private void check(String lines) throws IOException {
    Transcript.check(client,
        DOCUMENTS + lines.replaceAll("(?m)^(?=.)", "FT.HYBRID i SEARCH fox VSIM @v-1 \\$q ")
            .replace(" --> (", " PARAMS 2 q A --> (total_results ")
            .replace(" --> ERR", " PARAMS 2 q A --> ERR"));
  }

  @Test
  void ranksOrScoresAreFused() throws IOException {
    check(
        """
            LIMIT 0 1 --> (3 results ((__key a __score 0.0322664584...
            COMBINE RRF 2 CONSTANT 0 LIMIT 1 2 --> (3 results ((__key b __score 1) (__key c __score 1)) warnings () execution_time ...
            COMBINE RRF 6 CONSTANT 1 WINDOW 1 YIELD_SCORE_AS s --> (2 results ((__key a s 0.5) (__key c s 0.5)) ...
            KNN 2 K 1 COMBINE RRF 2 CONSTANT 0 --> (3 results ((__key a __score 1) (__key c __score 1) (__key b __score 0.5)) ...
            YIELD_SCORE_AS d COMBINE LINEAR 4 ALPHA 0 BETA 2 --> (3 results ((d 1 __key c __score 2) (d 0.5 __key b __score 1) (d 0.1 __key a __score 0.2)) ...
            """);
    Transcript.check(client,
        """
            FT.HYBRID i SEARCH fox SCORER DISMAX YIELD_SCORE_AS w VSIM @v-1 $q COMBINE LINEAR 2 WINDOW 9 LOAD 1 @__score PARAMS 2 q A\
             --> (total_results 3 results ((__score 0.7) (w 2 __score 0.67) (w 1 __score 0.65)) ...
            """);
  }

  @Test
  void theFilterAndTheRadiusNarrowOnlyTheVectorSearch() throws IOException {
    check(
        """
            FILTER @g:{x} LOAD 1 @__key --> (2 results ((__key a) (__key b)) ...
            KNN 4 K 1 EF_RUNTIME 50 FILTER 3 @n>0 POLICY ADHOC LOAD 1 @n --> (3 results ((n 1) (n 3) (n 2)) ...
            RANGE 2 RADIUS 1 LOAD 3 @__key AS id --> (3 results ((id b) (id a) (id c)) ...
            RANGE 2 RADIUS 1 FILTER '@g:{y} | @n<2' LOAD 1 @__key --> (3 results ((__key a) (__key c) (__key b)) ...
            """);
  }

  @Test
  void stepsRunOnTheFusedRows() throws IOException {
    check(
        """
            LOAD 2 @g @n GROUPBY 1 @g REDUCE SUM 1 @n AS s SORTBY 2 @g DESC --> (2 results ((g y s 3) (g x s 3)) ...
            LOAD 1 @n APPLY @n*2 AS m FILTER @m>2 LIMIT 0 1 --> (2 results ((n 2 m 4)) ...
            LOAD * SORTBY 2 @__key DESC LIMIT 0 1 --> (3 results ((g y n 3 t elm owl v-1 A __key c)) ...
            """);
    for (int i = 0; i < 30; i++) {
      client.call("HSET", "k" + i, "t", "fox");
    }
    String all = "FT.HYBRID i SEARCH fox VSIM @v-1 $q COMBINE RRF 2 WINDOW 99 PARAMS 2 q A";
    assertThat(client.call(all.split(" ", -1)).items().get(3).items()).hasSize(10);
    assertThat(client.call((all + " NOSORT").split(" ", -1)).items().get(3).items()).hasSize(33);
    Transcript.check(client,
        """
            FT.CREATE j ON JSON SCHEMA $.t AS t TEXT $.v AS v VECTOR FLAT 6 TYPE INT8 DIM 1 DISTANCE_METRIC COSINE --> OK
            JSON.SET d $ '{"t":"fox","v":[2]}' --> OK
            FT.HYBRID j SEARCH owl VSIM @v $q YIELD_SCORE_AS d LOAD * FILTER "@t=='fox'" PARAMS 2 q A\
             --> (total_results 1 results ((t fox $ {"t":"fox","v":[2]} d 1)) ...
            """);
  }

  @Test
  void whatIsWrongOrNotServedIsNamed() throws IOException {
    check("""
        WITHCURSOR --> ERR Unknown or unsupported argument `WITHCURSOR`
        KNN 2 EF_RUNTIME 5 --> ERR Missing required argument K
        COMBINE LINEAR 2 ALPHA 1 --> ERR LINEAR needs both ALPHA and BETA, or neither
        FILTER 'fox) | (owl' --> ERR Syntax error...
        FILTER '*=>[KNN 1 @v\\-1 $q]' --> ERR FT.HYBRID takes a vector only in its VSIM clause
        NOSORT SORTBY 1 @n --> ERR NOSORT is not allowed with SORTBY
        SORTBY 1 @nosuch --> ERR Property `nosuch` not loaded nor in schema
        LOAD * LOAD 3 @n AS m --> ERR LOAD * cannot rename `n`; name the fields
        """);
    assertThat(Transcript.fuzz(client,
        "KNN_2_K_2_ RANGE_2_RADIUS_4_ FILTER_ fox_ 1_ 0_ COMBINE_RRF_2_WINDOW_1_ COMBINE_LINEAR_4_ALPHA_inf_BETA_-inf_ "
            + "LOAD_*_ LOAD_1_@n_ NOSORT_ LIMIT_0_2_ SORTBY_1_@n_ GROUPBY_0_ APPLY_@n_",
        words -> Stream.of(("FT.HYBRID i SEARCH fox VSIM @v-1 $q " + words + "PARAMS 2 q A").split(" ", -1))
            .toList()))
        .isGreaterThan(300);
  }

  @Test
  void aRangeYieldsItsDistanceOnlyWhereItsBranchMatches() throws IOException {
    Transcript.check(client, DOCUMENTS + """
        FT.SEARCH i '(@g:{y} @v\\-1:[VECTOR_RANGE 1 $q]=>{$YIELD_DISTANCE_AS:d}) | @n==2' PARAMS 2 q A \
        SORTBY n RETURN 1 d DIALECT 2 --> (2 b () c (d 0))
        """);
  }
}
