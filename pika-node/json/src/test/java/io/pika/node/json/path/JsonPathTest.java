package io.pika.node.json.path;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Timeout.ThreadMode.SEPARATE_THREAD;

import io.pika.node.json.text.JsonReader;
import io.pika.node.json.text.JsonWriter;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class JsonPathTest {
  private static final String TASKS = "[{'id':1,'state':'done'},{'id':2,'state':'open'},{'id':3}]";
  private static final String LISTS = "[{'id':1,'t':[1,5]},{'id':2,'t':[5]},{'id':3,'t':[]},{'id':4,'t':['x','y']}]";

  /** Documents and results are written with single quotes. */
  private static String find(String document, String path) {
    return JsonPath.parse(path)
        .find(JsonReader.parse(document.replace('\'', '"').getBytes(UTF_8)), new PathBudget(_ -> {})).stream()
        .map(match -> new String(JsonWriter.text(match.value()), UTF_8).replace('"', '\''))
        .collect(Collectors.joining(" "));
  }

  private static String ids(String document, String filter) {
    return find(document, "$[?(" + filter + ")].id");
  }

  @Test
  void anAbsentMemberDiffersFromEverything() {
    assertThat(ids(TASKS, "@.state != \"done\"")).isEqualTo("2 3");
    assertThat(ids(TASKS, "'done' != @.state")).isEqualTo("2 3");
    assertThat(ids(TASKS, "@.state != null")).isEqualTo("1 2 3");
    assertThat(ids(TASKS, "@.none != @.other")).isEqualTo("1 2 3");
  }

  @Test
  void anAbsentMemberFailsEveryOtherOperator() {
    for (String operator : List.of("==", "<", "<=", ">", ">=", "=~")) {
      for (String sides : List.of("@.none#'a'", "@.state#@.none", "@.none#@.other", "@.none#null")) {
        String filter = sides.replace("#", operator);
        assertThat(ids(TASKS, filter)).as(filter).isEmpty();
      }
    }
  }

  @Test
  void oneOfSeveralValuesIsEnough() {
    assertThat(find("[{'t':['x','y']}]", "$[?(@.t[*]==\"x\")]")).isEqualTo("{'t':['x','y']}");
    assertThat(ids(LISTS, "5 == @.t[*]")).isEqualTo("1 2");
    assertThat(ids(LISTS, "@.t[*] < 5")).isEqualTo("1");
    assertThat(ids(LISTS, "@.t[*] <= 1")).isEqualTo("1");
    assertThat(ids(LISTS, "@.t[0,1] > 1")).isEqualTo("1 2");
    assertThat(ids(LISTS, "@..* >= 'y'")).isEqualTo("4");
    assertThat(ids(LISTS, "@.t[:] =~ '^y'")).isEqualTo("4");
    assertThat(ids(LISTS, "@.t[*] == $[*].id")).isEqualTo("1");
    assertThat(find("{'in':['ab','cd'],'like':['^x','d$']}", "$.in[?(@ =~ $.like[*])]")).isEqualTo("'cd'");
  }

  @Test
  void notEqualMeansThatNoValueIsEqual() {
    assertThat(ids(LISTS, "@.t[*] != 1")).isEqualTo("2 3 4");
    assertThat(ids(LISTS, "@.t[*] != $[0].t[*]")).isEqualTo("3 4");
  }

  @Test
  void onlyScalarsOfOneTypeAreOrdered() {
    String values = "[false,true,null,0,'',[1],{}]";
    assertThat(find(values, "$[?(@ > false)]")).isEqualTo("true");
    assertThat(find(values, "$[?(@ >= null)]")).isEqualTo("null");
    assertThat(find(values, "$[?(@ <= @)]")).isEqualTo("false true null 0 ''");
    assertThat(find("['😀','ｱ','a']", "$[?(@ > 'ｱ')]")).isEqualTo("'😀'");
  }

  @Test
  void containersAreEqualByTheirValues() {
    String pairs = "[{'id':1,'a':[1,{'x':0,'y':2}],'b':[1.0,{'y':2,'x':0}]},{'id':2,'a':[1],'b':[1,1]},"
        + "{'id':3,'a':[],'b':{}},{'id':4,'a':1,'b':[1]},{'id':5,'a':{'x':1},'b':{'y':1}}]";
    assertThat(ids(pairs, "@.a == @.b")).isEqualTo("1");
    assertThat(ids(pairs, "@.b != @.a")).isEqualTo("2 3 4 5");
  }

  @Test
  void integersAreComparedExactly() {
    String numbers = "[-9223372036854775808,9223372036854775807,9223372036854775808,9223372036854775809]";
    assertThat(find(numbers, "$[?(@ == 9223372036854775808)]")).isEqualTo("9223372036854775808");
    assertThat(find(numbers, "$[?(@ > 9223372036854775808)]")).isEqualTo("9223372036854775809");
    assertThat(find(numbers, "$[?(@ < -9223372036854775807)]")).isEqualTo("-9223372036854775808");
  }

  @Test
  void indexesBeyondTheArrayFollowRedis() {
    assertThat(find("[1,2,3]", "$[-4]")).isEqualTo("1");
    assertThat(find("[]", "$[-1]")).isEmpty();
    assertThat(find("[1,2,3]", "$[3,99999999999999999999]")).isEmpty();
    assertThat(find("[1,2,3]", "$[-99999999999999999999:99999999999999999999]")).isEqualTo("1 2 3");
    assertThat(find("[1,2,3]", "$[1::99999999999999999999]")).isEqualTo("2");
  }

  @Test
  void comparisonsPayForEveryPairAndForLongNames() {
    String zeros = "[" + "0,".repeat(5000) + "0]";
    assertThatThrownBy(() -> find("[" + zeros + "]", "$[?(@[*] < @[*])]")).hasMessageContaining("steps");
    String named = "{'" + "n".repeat(40_000) + "':0}";
    assertThatThrownBy(() -> find("[" + named + "," + named + "," + zeros + "]",
        "$[2,2,2,2,2,2,2][?($[0] == $[1])]")).hasMessageContaining("steps");
  }

  /** The timeout only ends an endless loop. */
  @Test
  @Timeout(value = 120, threadMode = SEPARATE_THREAD)
  void lettersThatCannotBeFoldedAreRefused() {
    for (String pattern : List.of("(?i)ᲀ", "(?si:\\x{001C88})", "(?i)[a-中]", "(?i)[^\\x{100}-\\x{2000}]",
        "(?i)[\\\\\\\\x{2000}-\\x{3000}]", "(?i)[a-\\😀]")) {
      assertThatThrownBy(() -> find("['a']", "$[?(@ =~ '" + pattern + "')]")).as(pattern)
          .hasMessageContaining("U+1C80");
    }
    String others = "(?i)^[\\x{0}-\\x{1c7f}\\x{1c89}-\\x{10ffff}]-?中$";
    assertThat(find("['É-中','ᲀ-中']", "$[?(@ =~ '" + others + "')]")).isEqualTo("'É-中'");
    assertThat(find("['A-中','ᲀ-中']", "$[?(@ =~ '(?i)a-中')]")).isEqualTo("'A-中'");
    assertThat(find("['a','ᲀ']", "$[?(@ =~ '[b-中]')]")).isEqualTo("'ᲀ'");
  }

  @Test
  void aCharacterCodeIsNoRepetition() {
    assertThat(find("['a','€']", "$[?(@ =~ '[\\x{2000}-\\x{3000}]')]")).isEqualTo("'€'");
    assertThatThrownBy(() -> find("['a']", "$[?(@ =~ '(a{1001}){1001}')]"))
        .hasMessageContaining("invalid regular expression");
  }

  @Test
  void patternsPayForTheirClasses() {
    String wide = "'(?i)[" + "一-龥".repeat(150) + "]%s'";
    String patterns = IntStream.range(0, 10).mapToObj(wide::formatted).collect(Collectors.joining(","));
    assertThatThrownBy(() -> find("[" + patterns + "]", "$[?(@ =~ @)]")).hasMessageContaining("steps");
  }

  @Test
  void theDeepestFiltersOnTheDeepestDocumentFitASmallStack() throws Exception {
    String document = "{'a':".repeat(128) + "1" + "}".repeat(128);
    String path = "$..[?@==1&&".repeat(32) + "@" + "]".repeat(32);
    FutureTask<String> result = new FutureTask<>(() -> find(document, path));
    Thread.ofPlatform().stackSize(256 << 10).start(result);
    assertThat(result.get(1, MINUTES)).isEqualTo("1");
  }
}
