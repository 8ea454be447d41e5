package io.pika.node.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.log.FsyncMode;
import io.pika.node.store.api.Entry;
import io.pika.proxy.rdb.ModuleValue;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JsonAndBloomTest {
  private ServedNode node;
  private RespConnection client;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    node = new ServedNode(directory, FsyncMode.NO).finalized();
    node.put(ServedNode.table(0, "default", 1, ""));
    client = node.connect();
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  @Test
  void documentsKeepTheirOrderNumbersAndText() throws IOException {
    Transcript.check(client,
        """
            JSON.SET j $ '{ "z": 9007199254740993, "a": [1.0, 1E2, 1e21, 1e-7, 18446744073709551615], "s": "\\u00e9\\n\\/" }' --> OK
            JSON.GET j --> {"z":9007199254740993,"a":[1.0,100.0,1e21,1e-7,18446744073709551615],"s":"é\\n/"}
            JSON.GET j z .a[0] --> {"z":9007199254740993,".a[0]":1.0}
            JSON.GET j INDENT _ NEWLINE / SPACE + $.a[:1] z --> {/_"$.a[:1]":+[/__1.0/_],/_"z":+[/__9007199254740993/_]/}
            JSON.SET j $ '{"a":1,"a":2}' --> OK
            JSON.GET j $ --> [{"a":2}]
            JSON.SET j $ '{"a":}' --> ERR invalid JSON...
            JSON.SET j $ '1 2' --> ERR invalid JSON: trailing characters
            JSON.SET j $ 1e999 --> ERR invalid JSON: number out of range
            JSON.SET j $ "\\"\\xff\\"" --> ERR invalid JSON: the text is not UTF-8
            JSON.SET none $.a 1 --> ERR new objects must be created at the root
            JSON.MSET j $.a 5 none $.a 1 --> ERR new objects must be created at the root
            JSON.MGET j none a --> (2 nil)
            """);
  }

  @Test
  void pathsSelectAndChangeValues() throws IOException {
    Transcript.check(client,
        """
            JSON.SET j . '{"a":[{"n":1,"s":"ab"},{"n":2,"s":"cd"},{"n":"x"}],"max":2,"on":true}' --> OK
            JSON.GET j '$.a[?(@.n < $.max || @.s =~ "(?i)^C")].s' --> ["ab","cd"]
            JSON.GET j '$.a[::-2]["n","s"]' --> ["x",1,"ab"]
            JSON.GET j '$.a[?(!@.s)].n' --> ["x"]
            JSON.GET j '$.a[?(length(@) > 1)]' --> ERR invalid JSON path at position 12: expected a value; the function length...
            JSON.GET j .b --> ERR Path '.b' does not exist
            JSON.NUMINCRBY j $..n 1 --> [2,3,null]
            JSON.NUMMULTBY j ..n 0.5 --> 1.5
            JSON.NUMINCRBY j max 9223372036854775807 --> ERR numeric overflow
            JSON.STRAPPEND j $..s '"é"' --> (4 4)
            JSON.TOGGLE j on --> false
            JSON.DEL j $.a[0,2,0] --> 2
            JSON.ARRINSERT j a -1 7 8 --> 3
            JSON.ARRAPPEND j $.* 9 --> (4 nil nil)
            JSON.ARRINDEX j a 9 --> 3
            JSON.ARRPOP j a 2 --> {"n":1.5,"s":"cdé"}
            JSON.ARRTRIM j a 1 -1 --> 2
            JSON.MERGE j $ '{"on":null,"o":{"k":1,"gone":null}}' --> OK
            JSON.SET j $.o.k 2 NX --> nil
            JSON.RESP j --> ({ a ([ 8 9) max 2 o ({ k 1))
            JSON.CLEAR j $..* --> 3
            JSON.OBJKEYS j --> (a max o)
            EVAL "return redis.call('JSON.TYPE', 'j', 'max')" 0 --> integer
            HELLO 3 --> (server ...
            JSON.TYPE j $.a --> ((array))
            JSON.NUMINCRBY j max 2 --> (2)
            """);
  }

  @Test
  void bothTypesAreKeysLikeOthers() throws IOException {
    Transcript.check(client,
        """
            JSON.SET j $ [1] --> OK
            BF.ADD b x --> 1
            EXPIREAT j 4000000000 --> 1
            JSON.SET j $ [2] --> OK
            EXPIRETIME j --> 4000000000
            GET j --> WRONGTYPE ...
            JSON.GET b --> WRONGTYPE ...
            SCAN 0 WITHTYPE --> (0 (b MBbloom-- j ReJSON-RL))
            EVAL "for _, k in pairs(KEYS) do redis.call('RESTORE', k .. 2, 0, redis.call('DUMP', k)) end" 2 j b --> nil
            COPY b2 b3 --> 1
            RENAME j2 j3 --> OK
            BF.MEXISTS b3 x y --> (1 0)
            JSON.GET j3 --> [2]
            JSON.DEBUG MEMORY j3 --> 3
            """);
  }

  @Test
  void growthIsRefusedAndChangesNothing() throws IOException {
    String deepest = "[".repeat(128) + "]".repeat(128);
    Transcript.check(client, """
        JSON.SET j $ %1$s --> OK
        JSON.SET j $ [%1$s] --> ERR recursion limit exceeded...
        JSON.SET j $[0] %1$s --> ERR recursion limit exceeded...
        JSON.GET j $..*..*..*..*..* --> ERR more than 500000 JSON values
        JSON.GET j $..[?@..[?@..[?@..[?@..*]]]] --> ERR the JSON path needs more than...
        JSON.GET j '$[?("a" =~ "((a{999}){999}){999}")]' --> ERR the regular expression is too large
        JSON.GET j $ --> [%1$s]
        BF.RESERVE b 0.000001 1000000000 --> ERR a Bloom filter has at most...
        """.formatted(deepest));
  }

  @Test
  void randomPathsAndTextsGetOnlyClearErrors() throws IOException {
    String paths = "$ $ . .. .a .a .b * [ ] [0] [-1] [*] [0,0] [1:] [::-1] : , ' \" \\ [?( )] ( ) @ [?@.a>1] [?@=~'a|('] == && ! 1 99999999999999999999 _";
    for (String command : List.of("JSON.GET", "JSON.DEL", "JSON.CLEAR", "JSON.ARRPOP")) {
      assertThat(Transcript.fuzz(client, paths, path -> List.of("EVAL",
          "redis.call('JSON.SET', 'j', '$', ARGV[1]) return redis.pcall(ARGV[2], 'j', ARGV[3])", "0",
          "{\"a\":[1,{\"a\":2,\"b\":[[3]]}],\"b\":\"text\"}", command, path))).isGreaterThan(50);
    }
    assertThat(Transcript.fuzz(client, "{ } [ ] [] , : \"a\" \" \\ 1 - . e9 null _",
        text -> List.of("JSON.SET", "j", "$", text))).isGreaterThan(50);
  }

  @Test
  void anItemLogsOnlyItsPages() throws IOException {
    long before = node.logEnd();
    client.call("BF.RESERVE", "b", "0.01", "10000000");
    assertThat(client.call("BF.ADD", "b", "x").number()).isOne();
    assertThat(node.logEnd() - before).isLessThan(3000);
  }

  /** The Bloom filter's header and bits are those of the example in Redis's manual of BF.SCANDUMP. */
  @Test
  void theStoredFormatsAreFixed() throws IOException {
    client.call("JSON.SET", "j", "$", "[ 1 ]");
    client.call("BF.RESERVE", "b", "0.1", "10");
    client.call("BF.ADD", "b", "item1");
    HexFormat hex = HexFormat.of();
    List<String> stored = node.executor().oneSlot().run(0, 0, 1, (_, keys) -> {
      Entry json = requireNonNull(keys.find(new byte[]{'j'}));
      Entry bloom = requireNonNull(keys.find(new byte[]{'b'}));
      return List.of(json.type() + " " + hex.formatHex(json.value()),
          bloom.type() + " " + hex.formatHex(bloom.head().own()),
          hex.formatHex(requireNonNull(keys.elements(bloom.head().id()).get(new byte[4]))));
    });
    assertThat(stored).containsExactly("8 015b315d",
        "9 01" + "0100000000000000010000000500000002000000"
            + "080000000000000040000000000000000100000000000000"
            + "9a9999999999a93f4af7d49edef01840050000000a0000000000000000",
        "0108008000042000" + "00".repeat(248));
  }

  @Test
  void restoreReadsTheBinaryEncodingOfJson(@TempDir Path directory) throws Exception {
    try (ServedNode current = new ServedNode(directory, FsyncMode.NO).finalized()) {
      RespConnection restorer = current.connect();
      assertThat(restoreCbor(restorer, "a2" + "6176d855489a99993eec78ad60" + "6173820161c3"))
          .startsWith("ERR ");
      assertThat(restoreCbor(restorer, "a2" + "6176d855489a99993eec78ad60" + "6173820162c3ab"))
          .isEqualTo("OK");
      assertThat(restorer.call("JSON.GET", "j").text()).isEqualTo("{\"v\":[0.3,1e20],\"s\":[1,\"\u00eb\"]}");
      assertThat(restoreCbor(restorer, "8201")).isEqualTo("ERR Bad data format");
    }
  }

  /** A payload of RDB version 14 without a checksum. */
  private static String restoreCbor(RespConnection restorer, String hex) throws IOException {
    byte[] payload = HexFormat.of().parseHex("078145e25238df912c0405"
        + HexFormat.of().toHexDigits((byte) (hex.length() / 2)) + hex + "00" + "0e00" + "00".repeat(8));
    return restorer.call("RESTORE".getBytes(UTF_8), new byte[]{'j'}, new byte[]{'0'}, payload,
        "REPLACE".getBytes(UTF_8)).text();
  }

  @Test
  void theyWaitForFeatureLevel3(@TempDir Path directory) throws Exception {
    try (ServedNode old = new ServedNode(directory, FsyncMode.NO)) {
      RespConnection early = old.connect();
      Transcript.check(early, """
          JSON.SET j $ 1 --> ERR 'json.set' needs feature level 3...
          EVAL "return redis.call('BF.ADD', KEYS[1], 1)" 1 b --> ERR 'bf.add' needs feature level 3...
          FT.CREATE i SCHEMA t TEXT --> ERR 'ft.create' needs feature level 3...
          MODULE LIST --> ()
          """);
      assertThat(early.call("RESTORE".getBytes(UTF_8), new byte[1], new byte[]{'0'},
          ModuleValue.json(new byte[]{'1'}).payload()).text())
          .contains("needs feature level 3");
    }
  }
}
