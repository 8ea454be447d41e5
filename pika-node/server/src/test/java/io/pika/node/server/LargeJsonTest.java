package io.pika.node.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.pika.core.model.FeatureLevel;
import io.pika.node.log.FsyncMode;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Documents that are stored in pages. A node at feature level 3, which keeps each document in its entry, is the reference. */
class LargeJsonTest {
  private static final JsonMapper MAPPER = new JsonMapper();
  private static final byte[] KEY = {'j'};

  private ServedNode node;
  private ServedNode old;
  private RespConnection client;
  private RespConnection reference;

  @BeforeEach
  void start(@TempDir Path directory, @TempDir Path other) throws IOException {
    node = new ServedNode(directory, FsyncMode.NO).finalized();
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

  private static String array(int size, IntFunction<String> element) {
    return IntStream.range(0, size).mapToObj(element).collect(Collectors.joining(",", "[", "]"));
  }

  private static String object(int size, IntFunction<String> value) {
    return IntStream.range(0, size).mapToObj(i -> "\"k" + i + "\":" + value.apply(i))
        .collect(Collectors.joining(",", "{", "}"));
  }

  private static String item(int number) {
    return "{\"name\":\"product-" + number + "\",\"n\":" + number + ",\"on\":true}";
  }

  private static String shop(int items) {
    return "{\"list\":" + array(items, LargeJsonTest::item) + ",\"map\":" + object(items, LargeJsonTest::item)
        + "}";
  }

  private static Entry entry(ServedNode of) {
    return of.executor().oneSlot().run(0, 0, 1, (_, keys) -> requireNonNull(keys.find(KEY)));
  }

  private List<byte[]> rows() {
    return node.executor().oneSlot().run(0, 0, 1, (_, keys) -> {
      List<byte[]> rows = new ArrayList<>();
      try (ElementWalk walk = keys.elements(requireNonNull(keys.find(KEY)).head().id())
          .walk(Elements.FROM_START, null)) {
        while (walk.next()) {
          rows.add(walk.value());
        }
      }
      return rows;
    });
  }

  private RespValue onBoth(String... command) throws IOException {
    RespValue reply = client.call(command);
    assertThat(reply.equals(reference.call(command)))
        .as("the same reply to %.300s: %.300s", List.of(command), reply)
        .isTrue();
    return reply;
  }

  @ParameterizedTest
  @ValueSource(strings = {"JSON.NUMINCRBY j $.map.k9000.n 1000", "JSON.SET j $.list[-5].name \"other\"",
      "JSON.SET j $.map.new 1", "JSON.DEL j $.map.k17", "JSON.DEL j $.list[3]", "JSON.ARRAPPEND j $.list 1 2",
      "JSON.ARRINSERT j $.list 0 1 2", "JSON.ARRPOP j $.list 0", "JSON.ARRTRIM j $.list 2 -3",
      "JSON.MERGE j $ {\"map\":{\"k1\":null,\"k8000\":{\"n\":0}}}", "JSON.TOGGLE j $.list[?(@.n==77)].on",
      "JSON.CLEAR j $.list[5000]"})
  void aSmallChangeInAMegabyteLogsUnder32Kilobytes(String command) throws IOException {
    onBoth("JSON.SET", "j", "$", shop(11_000));
    assertThat(entry(node).head().size()).isGreaterThan(1_000_000);
    long before = node.logEnd();
    assertThat(onBoth(command.split(" ", -1)).isError()).isFalse();
    assertThat(node.logEnd() - before).isBetween(1L, 32L << 10);
    checkStoredForm();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void randomCommandsGiveWhatTheyGiveWithoutPages(int seed) throws IOException {
    Random random = new Random(seed);
    int paged = 0;
    for (int i = 0; i < 250; i++) {
      if (i % 25 == 0 || client.call("JSON.TYPE", "j").isNull()) {
        onBoth("JSON.SET", "j", "$", i % 2 == 0
            ? object(4, _ -> container(random, 30_000))
            : array(4, _ -> container(random, 30_000)));
      }
      onBoth(command(random, path(random, MAPPER.readTree(reference.call("JSON.GET", "j").text()))));
      paged += checkStoredForm() ? 1 : 0;
    }
    assertThat(paged).as("commands that left pages").isBetween(120, 249);
  }

  /** Returns whether the document has pages. */
  private boolean checkStoredForm() throws IOException {
    RespValue text = onBoth("JSON.GET", "j");
    if (text.isNull() || entry(node).type() != Entry.PAGED_JSON) {
      return false;
    }
    assertThat(entry(old).type()).isEqualTo(Entry.JSON);
    List<byte[]> rows = rows();
    ByteBuffer head = ByteBuffer.wrap(entry(node).head().own());
    assertThat(rows.size()).as("rows").isEqualTo(head.getInt(5));
    assertThat(head.getInt(9)).as("values").isEqualTo(values(MAPPER.readTree(text.text())));
    assertThat(rows.stream().mapToInt(row -> ByteBuffer.wrap(row).getInt()).sum()).as("text in all rows")
        .isEqualTo(text.text().getBytes(UTF_8).length + 1);
    return true;
  }

  private static int values(JsonNode value) {
    return 1 + value.valueStream().mapToInt(LargeJsonTest::values).sum();
  }

  private static String container(Random random, int bytes) {
    int size = Math.min(bytes / 8, random.nextBoolean() ? random.nextInt(1, 6) : random.nextInt(4000));
    IntFunction<String> child = _ -> value(random, random.nextInt(2 * bytes / size));
    return random.nextBoolean() ? array(size, child) : object(size, child).replace("\"k1\"", "\"k\\\"é]\"");
  }

  private static String value(Random random, int bytes) {
    if (bytes > 20 && random.nextInt(8) > 0) {
      return container(random, bytes);
    }
    return switch (bytes > 20 ? 0 : random.nextInt(6)) {
      case 0 -> "\"" + "},\\\"é\\\\".repeat(bytes / 8) + "\"";
      case 1 -> "true";
      case 2 -> random.nextBoolean() ? "[]" : "{}";
      default -> Integer.toString(random.nextInt(1000));
    };
  }

  private static String path(Random random, JsonNode root) {
    StringBuilder path = new StringBuilder("$");
    JsonNode value = root;
    for (int steps = random.nextInt(10) == 0 ? 0 : random.nextInt(1, 4); steps > 0
        && !value.isEmpty(); steps--) {
      int index = random.nextInt(value.size());
      if (random.nextInt(8) == 0) {
        path.append(List.of("[*]", "[1:900:7]", "[-1,0,-1]", "..k2", "[?(@>500)]").get(random.nextInt(5)));
      } else if (value.isArray()) {
        path.append('[').append(index).append(']');
      } else {
        path.append("['").append(List.copyOf(value.propertyNames()).get(index)).append("']");
      }
      value = List.copyOf(value.values()).get(index);
    }
    return path.toString();
  }

  private static String[] command(Random random, String path) {
    boolean hasManyMatches = path.matches(".*[*:?.].*");
    String value = value(random, !hasManyMatches && random.nextInt(3) == 0 ? random.nextInt(30_000) : 10);
    String index = Integer.toString(random.nextInt(-300, 300) / (random.nextBoolean() ? 1 : 150));
    return switch (random.nextInt(16)) {
      case 0 -> new String[]{"JSON.SET", "j", path, value};
      case 1, 2 -> new String[]{"JSON.SET", "j", path + ".new" + random.nextInt(3), value};
      case 3, 4 -> new String[]{"JSON.DEL", "j", path};
      case 5 -> new String[]{"JSON.ARRAPPEND", "j", path, value, "1"};
      case 6 -> new String[]{"JSON.ARRINSERT", "j", path, index, value, "2"};
      case 7 -> new String[]{"JSON.ARRPOP", "j", path, index};
      case 8 -> new String[]{"JSON.ARRTRIM", "j", path, index, Integer.toString(random.nextInt(-400, 400))};
      case 9 ->
        new String[]{"JSON.MERGE", "j", path, "{\"k0\":null,\"k2\":{\"k3\":" + value + "},\"k900\":1}"};
      case 10 -> new String[]{"JSON.CLEAR", "j", path};
      case 11 -> new String[]{"JSON.NUMINCRBY", "j", path + (hasManyMatches ? "" : "..*"), "991"};
      case 12 -> new String[]{"JSON.STRAPPEND", "j", path, "\"x\""};
      case 13 -> new String[]{"JSON.MSET", "j", path, value, "j", "$..k4", "7"};
      case 14 -> new String[]{random.nextBoolean() ? "JSON.OBJKEYS" : "JSON.ARRLEN", "j", path};
      default -> new String[]{"JSON.GET", "j", path};
    };
  }

  @Test
  void aDirectoryOfSeveralRowsGrowsAndShrinks() throws IOException {
    onBoth("JSON.SET", "j", "$", "{\"map\":" + object(9000, Integer::toString) + "}");
    for (int i = 0; i < 6; i++) {
      onBoth("JSON.MERGE", "j", "$.map", object(2500, _ -> "1").replace("\"k", "\"n" + i + "-"));
      onBoth("JSON.DEL", "j", "$.map[?(@>=%d&&@<%d)]".formatted(1 + 1500 * i, 1500 * (i + 1)));
      onBoth("JSON.GET", "j", "$.map.k8999", "$.map.k1500", "$.map['n0-7']", "$.map.absent");
      assertThat(checkStoredForm()).isTrue();
    }
  }

  @Test
  void deletionsThatLeaveManySmallPagesCutTheDocumentAnew() throws IOException {
    onBoth("JSON.SET", "j", "$", array(40_000, i -> "\"%098d\"".formatted(i)));
    assertThat(rows()).hasSizeGreaterThan(1000);
    onBoth("JSON.DEL", "j", "$[?(@ =~ \"([1-9]|[1-46-9]0)$\")]");
    assertThat(checkStoredForm()).isTrue();
    assertThat(rows()).hasSizeLessThan(30);
  }

  @Test
  void theLimitsHoldForTheWholeDocument() throws IOException {
    String text = "\"" + "x".repeat(6 << 20) + "\"";
    onBoth("JSON.SET", "j", "$",
        "{\"a\":" + array(300_000, _ -> "1") + ",\"s\":" + text + ",\"t\":" + text + "}");
    assertThat(onBoth("JSON.SET", "j", "$.b", array(200_000, _ -> "1")).text()).contains("JSON values");
    assertThat(onBoth("JSON.SET", "j", "$.a[7]", text).text()).contains("longer than");
    assertThat(onBoth("JSON.SET", "j", "$.a[0:300000:5000]", text).text()).contains("longer than");
    assertThat(onBoth("JSON.SET", "j", "$.a[7]", "[".repeat(127) + "]".repeat(127)).text())
        .contains("recursion limit");
    assertThat(onBoth("JSON.SET", "j", "$.a[7]", "[".repeat(126) + "]".repeat(126))).isEqualTo(RespValue.OK);
    assertThat(checkStoredForm()).isTrue();
  }

  @Test
  void aDocumentOfLevel3GetsPagesAtItsFirstChangeAfterFinalizing() throws IOException {
    onBoth("JSON.SET", "j", "$", shop(1000));
    old.finalized();
    onBoth("JSON.GET", "j", "$.map.k7");
    assertThat(entry(old).type()).isEqualTo(Entry.JSON);
    onBoth("JSON.NUMINCRBY", "j", "$.map.k7.n", "1");
    assertThat(entry(old).type()).isEqualTo(Entry.PAGED_JSON);
    onBoth("JSON.GET", "j");
  }

  @Test
  void itIsAKeyLikeAnyOtherDocument() throws IOException {
    onBoth("FT.CREATE", "i", "ON", "JSON", "PREFIX", "1", "j", "SCHEMA", "$.map.k900.n", "AS", "n",
        "NUMERIC");
    onBoth("JSON.SET", "j", "$", shop(1000));
    Transcript.check(client, """
        EXPIREAT j 4000000000 --> 1
        TYPE j --> ReJSON-RL
        OBJECT ENCODING j --> raw
        SCAN 0 TYPE ReJSON-RL --> (0 (j))
        GET j --> WRONGTYPE ...
        HLEN j --> WRONGTYPE ...
        FT.SEARCH i '@n:[900 900]' NOCONTENT --> (1 j)
        JSON.NUMINCRBY j $.map.k900.n 1 --> [901]
        FT.SEARCH i '@n:[901 901]' RETURN 1 $.list[5].name --> (1 j ($.list[5].name product-5))
        EXPIRETIME j --> 4000000000
        EVAL "redis.call('RESTORE', KEYS[2], 0, redis.call('DUMP', KEYS[1]))" 2 j a --> nil
        COPY a b --> 1
        RENAME b c --> OK
        JSON.SET a $.list[999].n 0 --> OK
        JSON.MGET a c $.list[999].n --> ([0] [999])
        JSON.MSET c $.list[999].n 5 none $.a 1 --> ERR new objects must be created at the root
        JSON.GET c $.list[999].n --> [999]
        """);
    assertThat(client.call("JSON.GET", "c").equals(client.call("JSON.GET", "j"))).isTrue();
    assertThat(Long.parseLong(client.call("MEMORY", "USAGE", "c").text()))
        .isCloseTo(shop(1000).length(), withinPercentage(1));
    try (RespConnection other = node.connect()) {
      other.call("WATCH", "j");
      client.call("JSON.NUMINCRBY", "j", "$.list[1].n", "1");
      Transcript.check(other, "MULTI --> OK\nPING --> QUEUED\nEXEC --> nil");
    }
    Transcript.check(client, "DEL j --> 1\nFT.SEARCH i * NOCONTENT --> (0)");
  }

  @Test
  void theStoredFormatIsFixed() throws IOException {
    String text = "\"" + "x".repeat(40_000) + "\"";
    client.call("JSON.SET", "j", "$", "{\"a\":1,\"b\":[" + text + "," + text + "],\"c\":[2]}");
    HexFormat hex = HexFormat.of();
    Entry entry = entry(node);
    assertThat(entry.type() + " " + entry.head().size() + " " + hex.formatHex(entry.head().own()))
        .isEqualTo("10 80027 01" + "00000006" + "00000006" + "00000007");
    String longPage = "00009c43" + "00000001" + "22" + "78".repeat(40_000) + "22";
    assertThat(rows().stream().map(hex::formatHex).map(row -> row.equals(longPage) ? "long" : row))
        .containsExactly(
            "00000002" + "00000001" + "00000000" + "00000001" + "7b" + "00000004000000011576"
                + "00000005000000003e2e"
                + "000000060000000166e5",
            "long", "long",
            "00000006" + "00000001" + "2261223a31",
            "00000006" + "00000001" + "00000000" + "00000005" + "2262223a5b" + "0000000200000001"
                + "0000000300000001",
            "00000008" + "00000002" + "2263223a5b325d");
  }
}
