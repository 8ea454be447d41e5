package io.pika.node.json;

import io.pika.node.type.HandlerSession;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Edge cases of paths and writes, with the replies of RedisJSON 8.8 unless docs/compatibility.md lists a difference. */
class JsonHandlersTest {
  private final HandlerSession client = new HandlerSession();

  JsonHandlersTest() {
    JsonHandlers.forEachCommand(client::bind);
  }

  @Test
  void filtersSeeAbsentMembersAndSeveralValues() throws IOException {
    Transcript.check(client, """
        JSON.SET j $ '[{"id":1,"state":"done"},{"id":2,"state":"open"},{"id":3}]' --> OK
        JSON.GET j '$[?(@.state != "done")].id' --> [2,3]
        JSON.DEL j '$[?(@.state != "done")]' --> 2
        JSON.SET j $ '[{"t":["x","y"]}]' --> OK
        JSON.GET j '$[?(@.t[*]=="x")]' --> [{"t":["x","y"]}]
        """);
  }

  @Test
  void aValueThatMatchesTwiceChangesTwice() throws IOException {
    Transcript.check(client, """
        JSON.SET j $ '[1,"a",true]' --> OK
        JSON.NUMINCRBY j $[0,0] 1 --> [2,3]
        JSON.STRAPPEND j $[1,-2] '"b"' --> (2 3)
        JSON.TOGGLE j $[2,2] --> (0 1)
        JSON.GET j --> [3,"abb",true]
        """);
  }

  @Test
  void innerAndLaterArraysChangeFirst() throws IOException {
    Transcript.check(client, """
        JSON.SET j $ '{"a":[0,[1,2]],"s":""}' --> OK
        JSON.ARRPOP j $..* --> ([1] nil nil 2 nil nil)
        JSON.SET j $ [[1],[2,3]] --> OK
        JSON.ARRINSERT j [*] 0 0 --> 2
        JSON.ARRAPPEND j [*] 9 --> 4
        JSON.SET j $ '{"b":[1],"a":[2]}' --> OK
        JSON.ARRPOP j .* --> 1
        """);
  }

  @Test
  void onlyAStaticPathAddsAMember() throws IOException {
    Transcript.check(client, """
        JSON.SET j $ '{"a":{"n":1},"b":{}}' --> OK
        JSON.SET j $.*.new 1 --> ERR wrong static path
        JSON.SET j $.*.n 2 NX --> ERR wrong static path
        JSON.SET j $.*.new 1 XX --> nil
        JSON.SET j $.*.n 3 --> OK
        JSON.GET j --> {"a":{"n":3},"b":{}}
        """);
  }

  @Test
  void onlyANullInsideAPatchDeletes() throws IOException {
    Transcript.check(client, """
        JSON.SET j $ '{"a":1,"b":2}' --> OK
        JSON.MERGE j $.a null --> OK
        JSON.MERGE j $ '{"b":null}' --> OK
        JSON.MERGE j $.c '{"d":null}' --> OK
        JSON.GET j --> {"a":null,"c":{"d":null}}
        """);
  }

  @Test
  void aMergeSeesTheMergesIntoOuterMatches() throws IOException {
    Transcript.check(client, """
        JSON.SET j $ '{"a":{"a":1}}' --> OK
        JSON.MERGE j $..a '{"a":{"x":1}}' --> OK
        JSON.GET j --> {"a":{"a":{"x":1,"a":{"x":1}}}}
        JSON.MERGE j $..a '{"a":null}' --> OK
        JSON.GET j --> {"a":{}}
        JSON.SET j $ [[1],2] --> OK
        JSON.MERGE j $..* [0] --> OK
        JSON.GET j --> [[[0]],[0]]
        """);
  }
}
