package io.pika.node.server;

import io.pika.node.log.FsyncMode;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Options and edge cases of the JSON commands, with the replies of RedisJSON 8.8 unless docs/compatibility.md lists a difference. */
class JsonCompatibilityTest {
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
  void formatIsAnOptionOfGet() throws IOException {
    Transcript.check(client,
        """
            JSON.SET j $ '{"a":[1,"s",null],"o":{"n":1.5}}' --> OK
            JSON.GET j FORMAT STRING $ --> ERR FORMAT argument is not supported on RESP2
            JSON.GET j $.o FORMAT EXPAND --> [{"n":1.5}]
            JSON.GET j .none FORMAT EXPAND --> ERR Path '.none' does not exist
            EVAL "redis.call('JSON.GET', 'j', 'FORMAT', 'STRING') return 1" 0 --> ERR FORMAT argument...
            EVAL "redis.setresp(3) return redis.call('JSON.GET', 'j', 'FORMAT', 'EXPAND', 'o')[1][1].map.n.double * 2" 0 --> 3
            HELLO 3 --> (server ...
            JSON.GET j FORMAT STRING $ --> [{"a":[1,"s",null],"o":{"n":1.5}}]
            JSON.GET j FORMAT EXPAND --> (((a (1 s nil) o (n 1.5))))
            JSON.GET j FORMAT EXPAND1 SPACE _ $.a[*] .none o --> ((1 "s" nil) () ({"n":_1.5}))
            JSON.GET j .none FORMAT EXPAND --> (())
            JSON.GET none FORMAT EXPAND $ --> nil
            JSON.GET j FORMAT STRINGS $ --> ERR wrong reply format
            JSON.GET j $ FORMAT --> ERR syntax error
            """);
  }

  @Test
  void anExpandedReplyIsBounded() throws IOException {
    client.call("JSON.SET", "j", "$", "[[" + "0,".repeat(10_000) + "0]]");
    Transcript.check(client,
        "JSON.GET j FORMAT EXPAND $[" + "0,".repeat(100) + "0] --> ERR the JSON text would be longer...");
  }

  @Test
  void formatIsAnOptionOfSetAndPop() throws IOException {
    Transcript.check(client, """
        JSON.SET j $ '{"FORMAT":[[1],[2],[3],4]}' FORMAT JSON NX --> OK
        JSON.SET j $ 1 NX FORMAT STRING --> nil
        JSON.SET j $ 1 NX XX --> ERR syntax error
        JSON.SET j $ 1 FORMAT BSON --> ERR FORMAT BSON is not supported
        JSON.SET j $ 1 FORMAT XML --> ERR wrong format
        JSON.ARRPOP j FORMAT --> 4
        HELLO 3 --> (server ...
        JSON.ARRPOP j FORMAT STRING $.* --> ERR wrong reply format
        JSON.ARRPOP j FORMAT EXPAND .FORMAT --> ERR Legacy paths are supported only with FORMAT STRINGS
        JSON.ARRPOP j FORMAT EXPAND $.* 0 --> ((1))
        JSON.ARRPOP j FORMAT EXPAND1 $.* --> ([3])
        JSON.ARRPOP j FORMAT STRINGS $.* --> ([2])
        """);
  }

  @Test
  void signedAndUnsignedIntegersStayExact() throws IOException {
    Transcript.check(client, """
        JSON.SET j $ '{"n":9223372036854775808,"a":[9223372036854775807,-9223372036854775808,-0.0]}' --> OK
        JSON.NUMINCRBY j $.n 1 --> [9223372036854775809]
        JSON.TYPE j n --> integer
        JSON.RESP j n --> 9223372036854775809
        JSON.NUMINCRBY j n -2 --> 9223372036854775807
        JSON.NUMINCRBY j n 1 --> ERR numeric overflow
        JSON.NUMINCRBY j n 9223372036854775808 --> 18446744073709551615
        JSON.NUMINCRBY j a[0] 1 --> 9223372036854775808
        JSON.NUMMULTBY j a[0] 2 --> ERR numeric overflow
        JSON.NUMINCRBY j a[1] -1 --> ERR numeric overflow
        JSON.ARRINDEX j a 9223372036854775808 --> 0
        JSON.ARRINDEX j a 9223372036854775809 --> -1
        JSON.ARRINDEX j a 0.0 --> 2
        JSON.ARRINDEX j a 0 --> -1
        HELLO 3 --> (server ...
        JSON.NUMINCRBY j n -1 --> (18446744073709551614)
        JSON.GET j FORMAT EXPAND n --> ((18446744073709551614))
        JSON.NUMMULTBY j n 2 --> (3.689348814741910...
        JSON.TYPE j n --> (number)
        """);
  }

  @Test
  void aWriteOfTheSameValueAbortsWatchersAndAWriteWithoutAMatchDoesNot() throws IOException {
    Transcript.check(client, """
        JSON.SET j $ '{"n":0,"a":[]}' --> OK
        WATCH j --> OK
        JSON.SET j $.n.none 1 --> nil
        JSON.DEL j $.none --> 0
        JSON.CLEAR j $.* --> 0
        JSON.ARRPOP j $.* --> (nil nil)
        JSON.TOGGLE j $.n --> (nil)
        MULTI --> OK
        EXEC --> ()
        WATCH j --> OK
        JSON.SET j $.n 0 --> OK
        MULTI --> OK
        EXEC --> nil
        """);
  }

  @Test
  void anIndexFollowsTheFiltersOfItsPaths() throws IOException {
    Transcript.check(client,
        """
            FT.CREATE i ON JSON SCHEMA '$.tasks[?(@.state != "done")].id' AS open NUMERIC '$.tasks[?(@.t[*] == "x")].by' AS by TAG --> OK
            JSON.SET j $ '{"tasks":[{"id":1,"state":"done","t":["y"],"by":"ann"},{"id":2,"t":["y","x"],"by":"bob"}]}' --> OK
            FT.SEARCH i '@open:[2 2] @by:{bob}' NOCONTENT DIALECT 2 --> (1 j)
            FT.SEARCH i '@open:[1 1] | @by:{ann}' NOCONTENT DIALECT 2 --> (0)
            FT.SEARCH i * RETURN 2 open by DIALECT 2 --> (1 j (open 2 by bob))
            JSON.SET j $.tasks[1].state '"done"' --> OK
            FT.SEARCH i '@open:[1 2]' NOCONTENT DIALECT 2 --> (0)
            JSON.DEL j $.tasks --> 1
            FT.SEARCH i * NOCONTENT DIALECT 2 --> (0)
            """);
  }

  @Test
  void deletingTheLastValueDeletesTheKey() throws IOException {
    Transcript.check(client, """
        JSON.SET j $ {} --> OK
        JSON.DEL j $.a --> 0
        JSON.SET j $.a [1] --> OK
        JSON.DEL j $.a[0] --> 1
        JSON.GET j --> {"a":[]}
        JSON.DEL j $.a --> 1
        EXISTS j --> 0
        """);
  }
}
