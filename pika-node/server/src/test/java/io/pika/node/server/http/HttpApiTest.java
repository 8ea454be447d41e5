package io.pika.node.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.LoginToken;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.log.FsyncMode;
import io.pika.node.server.ServedNode;
import io.pika.testkit.wire.HttpSocket;
import io.pika.testkit.wire.RespConnection;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** docs/http-api.md against a node in this process. */
@Timeout(180)
class HttpApiTest {
  private static final String TOKEN = new LoginToken("shop", Bytes.of(ServedNode.SHOP_PASSWORD)).encode();
  private static final String BASE64 = "Upstash-Encoding: base64";

  private final ServedNode node;
  private final int port;
  private final HttpSocket http;

  HttpApiTest(@TempDir Path directory) throws IOException {
    node = new ServedNode(directory, FsyncMode.NO);
    port = node.listenForHttp();
    http = new HttpSocket(port);
  }

  @AfterEach
  void stop() throws Exception {
    http.close();
    node.close();
  }

  private String call(String path, String body, String... headers) throws IOException {
    return http.call(TOKEN, path, body, headers);
  }

  private String once(String request) throws IOException {
    try (HttpSocket other = new HttpSocket(port)) {
      return other.send(request).read().toString();
    }
  }

  @Test
  void commandsComeAsJsonOrAsAPath() throws IOException {
    assertThat(call("/", "['SET','k',1.50,'EX',60]")).isEqualTo("200 {'result':'OK'}");
    assertThat(call("/get/k", "")).isEqualTo("200 {'result':'1.50'}");
    assertThat(call("/set/a%2Fb+c?EX=60&NX", "héllo")).isEqualTo("200 {'result':'OK'}");
    assertThat(call("//", "['GET','a/b+c']")).isEqualTo("200 {'result':'héllo'}");
    assertThat(call("/", "\uFEFF['ECHO',true]")).isEqualTo("200 {'result':'true'}");
    assertThat(call("/incrby/n/9007199254740993", "")).isEqualTo("200 {'result':9007199254740993}");
    assertThat(call("/get/missing", "")).isEqualTo("200 {'result':null}");
    assertThat(call("/lpush/k/x", "")).startsWith("400 {'error':'WRONGTYPE");
    assertThat(once("GET /get/k?_token=" + TOKEN + " HTTP/1.0\r\n\r\n"))
        .isEqualTo("200 {\"result\":\"1.50\"}");
  }

  @Test
  void aTlsClientIsRefusedAtItsFirstBytes() throws IOException {
    assertThat(http.send(new byte[]{22, 3, 1, 2, 0, 1}).read().toString()).startsWith("400")
        .contains("does not use TLS");
  }

  @Test
  void repliesCanBeBase64OrResp() throws IOException {
    assertThat(call("/set/k/%ff%00", "", BASE64)).isEqualTo("200 {'result':'OK'}");
    assertThat(
        call("/pipeline", "[['GET','k'],['PING'],['ECHO','OK'],['INCR','k'],['MGET','k','{k}x']]", BASE64))
        .isEqualTo("200 [{'result':'/wA='},{'result':'UE9ORw=='},{'result':'T0s='},"
            + "{'error':'ERR value is not an integer or out of range'},{'result':['/wA=',null]}]");
    assertThat(call("/get/k", "")).isEqualTo("200 {'result':'\uFFFD\\u0000'}");
    assertThat(call("/pipeline", "[['PING'],['STRLEN','k']]", "Upstash-Response-Format: resp2"))
        .isEqualTo("200 +PONG\r\n:2\r\n");
    assertThat(call("/ping", "", "Upstash-Response-Format: resp2", BASE64)).startsWith("400 ");
  }

  @Test
  void aTransactionRunsWhollyOrNotAtAll() throws IOException {
    assertThat(call("/multi-exec", "[['INCR','n'],['LPOP','n'],['INCR','n']]"))
        .matches("200 \\[\\{'result':1},\\{'error':'WRONGTYPE[^']*'},\\{'result':2}]");
    assertThat(call("/multi-exec", "[['INCR','n'],['GET']]")).startsWith("400 {'error':'ERR wrong number");
    assertThat(call("/multi-exec", "[['INCR','n'],['EXEC'],['INCR','n']]")).startsWith("400 ");
    node.shopper().call("ACL", "SETUSER", "app", "on", ">pw", "~*", "+incr");
    assertThat(
        http.call(new LoginToken("app@shop", Bytes.of("pw")).encode(), "/multi-exec", "[['INCR','n']]"))
        .startsWith("400 {'error':'NOPERM");
    assertThat(call("/get/n", "")).isEqualTo("200 {'result':'2'}");
  }

  @Test
  void noCommandChangesOrBlocksTheConnection() throws IOException {
    for (String command : List.of("['SELECT','0']", "['MULTI']", "['WATCH','k']", "['BLPOP','k',0]",
        "['HELLO',3]",
        "['XREAD','BLOCK',0,'STREAMS','s','$']", "['SUBSCRIBE','c']", "['CLIENT','REPLY','OFF']",
        "['QUIT']")) {
      assertThat(call("/pipeline", "[" + command + ",['PING']]")).as(command)
          .matches("200 \\[\\{'error':'ERR .* Redis client'},\\{'result':'PONG'}]");
    }
    assertThat(call("/", "['XREAD','STREAMS','block','0']")).isEqualTo("200 {'result':null}");
  }

  @Test
  void eachRequestHasTheRightsOfItsOwnToken() throws IOException {
    node.put(ServedNode.table(6, "other", 1, ServedNode.hash("pw")));
    String other = new LoginToken("other", Bytes.of("pw")).encode();
    call("/set/k/shop", "");
    assertThat(http.call(other, "/get/k", "")).isEqualTo("200 {'result':null}");
    assertThat(call("/get/k", "")).isEqualTo("200 {'result':'shop'}");
    assertThat(http.call("guess", "/get/k", "")).as("the open table needs a token too").startsWith("401 ");
    assertThat(once("GET /get/k HTTP/1.1\r\n\r\n")).startsWith("401 ");
    assertThat(once(HttpSocket.post(new LoginToken("shop", Bytes.of("wrong")).encode(), "/get/k", "")))
        .startsWith("401 ");
  }

  @Test
  void theHealthCheckNeedsNoTokenAndOpensNothingElse() throws IOException {
    String check = "GET /health HTTP/1.1\r\n\r\n";
    assertThat(http.send(check).read().toString()).isEqualTo("200 {\"result\":\"OK\"}");
    assertThat(http.send("GET /ping HTTP/1.1\r\n\r\n").read().status()).isEqualTo(401);
    assertThat(once("HEAD /health HTTP/1.0\r\n\r\n")).isEqualTo("200 ");
    assertThat(once("GET /health/x HTTP/1.1\r\n\r\n")).startsWith("401 ");
    try (HttpSocket stopping = new HttpSocket(node.listenForHttp(() -> false))) {
      assertThat(stopping.send(check).read().status()).isEqualTo(503);
    }
  }

  @Test
  void aThrottledAddressIsToldToWaitAndNotThatItsTokenIsWrong() throws IOException {
    int attempts = 0;
    HttpSocket.Response response;
    do {
      try (HttpSocket other = new HttpSocket(port)) {
        response = other
            .send(HttpSocket.post(new LoginToken("shop", Bytes.of("wrong" + attempts)).encode(), "/ping", ""))
            .read();
      }
    } while (response.status() == 401 && ++attempts < 200);
    assertThat(response.status()).isEqualTo(429);
    assertThat(response.headers()).containsEntry("retry-after", "1");
    assertThat(once(HttpSocket.post(TOKEN, "/ping", ""))).matches("(200|429) .*");
  }

  @Test
  void aTokenEndsWithItsPassword() throws IOException {
    RespConnection admin = node.shopper();
    admin.call("ACL", "SETUSER", "app", "on", ">pw", "~*", "+@read");
    assertThat(admin.call("ACL", "RESTTOKEN", "app", "guess").text()).startsWith("WRONGPASS");
    assertThat(admin.call("ACL", "RESTTOKEN", "default", ServedNode.SHOP_PASSWORD).text()).isEqualTo(TOKEN);
    String token = admin.call("ACL", "RESTTOKEN", "app", "pw").text();
    assertThat(http.call(token, "/get/k", "")).startsWith("200 ");
    assertThat(http.call(token, "/set/k/v", "")).startsWith("400 {'error':'NOPERM");
    admin.call("ACL", "SETUSER", "app", "resetpass", ">new");
    assertThat(http.call(token, "/get/k", "")).startsWith("401 ");
    try (HttpSocket owner = new HttpSocket(port)) {
      assertThat(owner.call(TOKEN, "/get/k", "")).startsWith("200 ");
      node.put(ServedNode.shop(ServedNode.hash("rotated"), false, TableState.READY));
      assertThat(owner.call(TOKEN, "/get/k", "")).startsWith("401 ");
    }
  }

  @Test
  void aPublishedLineBreakCannotForgeAnEvent() throws IOException {
    assertThat(http.send(HttpSocket.post(TOKEN, "/psubscribe/c*", "")).readHead().headers())
        .containsEntry("content-type", "text/event-stream");
    assertThat(http.readEvent()).isEqualTo("data: psubscribe,c*,1");
    RespConnection publisher = node.shopper();
    publisher.call("PUBLISH", "c\nx", "a\n\ndata: message,admin,forged\rb");
    publisher.call("PUBLISH", "c", "last");
    assertThat(http.readEvent()).isEqualTo("data: pmessage,c*,c\\nx,a\\n\\ndata: message,admin,forged\\rb");
    assertThat(http.readEvent()).isEqualTo("data: pmessage,c*,c,last");
    http.close();
    await().until(() -> publisher.call("PUBSUB", "NUMPAT").number() == 0);
  }

  @Test
  void aResentRequestRunsOnce() throws IOException {
    assertThat(call("/incr/n", "", "Idempotency-Key: a")).isEqualTo("200 {'result':1}");
    assertThat(once(HttpSocket.post(TOKEN, "/incr/n", "", "Idempotency-Key: a")))
        .isEqualTo("200 {\"result\":1}");
    assertThat(call("/decr/n", "", "Idempotency-Key: a")).startsWith("422 ");
    assertThat(call("/incr/n", "", "Idempotency-Key: b")).isEqualTo("200 {'result':2}");
  }

  @Test
  void pipelinedRequestsAndAHalfCloseAreAnswered() throws IOException {
    http.send(HttpSocket.post(TOKEN, "/incr/n", "").repeat(50));
    for (int n = 1; n <= 50; n++) {
      assertThat(http.read().body()).isEqualTo("{\"result\":" + n + "}");
    }
    http.send(HttpSocket.post(TOKEN, "/incr/n", "")).shutdownOutput();
    assertThat(http.readToEnd()).endsWith("{\"result\":51}");
  }

  @Test
  void unreadResponsesEndTheConnectionInsteadOfPilingUp() {
    // Far more than the sockets' buffers hold, and without a token.
    assertThatThrownBy(() -> {
      http.send("OPTIONS / HTTP/1.1\r\n\r\n".repeat(2_000_000));
      for (int n = 0; n < 200_000; n++) {
        assertThat(http.read().status()).isEqualTo(204);
      }
    }).isInstanceOfAny(EOFException.class, SocketException.class);
    assertThat(node.server.statistics().connectionsCut.sum()).as("cut at a memory limit").isZero();
  }

  @Test
  void pipelinedCommandsWaitForASlowReader() throws IOException {
    call("/set/k", "v".repeat(4 << 20));
    http.send(HttpSocket.post(TOKEN, "/get/k", "").repeat(8));
    for (int n = 0; n < 8; n++) {
      assertThat(http.read().body().length()).isGreaterThan(4 << 20);
    }
  }

  @Test
  void preflightHeadContinueAndChunksWork() throws IOException {
    assertThat(
        http.send("OPTIONS /pipeline HTTP/1.1\r\nOrigin: https://app.example\r\n\r\n").read().headers())
        .containsEntry("access-control-allow-origin", "*").containsKey("access-control-allow-headers")
        .containsEntry("cache-control", "no-store").containsEntry("x-content-type-options", "nosniff");
    assertThat(http.send("HEAD /ping?_token=" + TOKEN + " HTTP/1.1\r\n\r\n").readHead().status())
        .isEqualTo(200);
    http.send("PUT /set/k?_token=" + TOKEN
        + " HTTP/1.1\r\nExpect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n");
    assertThat(http.readHead().status()).isEqualTo(100);
    assertThat(http.send("2\r\nab\r\n1\r\nc\r\n0\r\n\r\n").read().status()).isEqualTo(200);
    assertThat(call("/get/k", "")).isEqualTo("200 {'result':'abc'}");
  }

  @Test
  void largeValuesPassUpToTheLimits() throws IOException {
    String value = "v".repeat(9 << 20);
    assertThat(call("/set/k", value)).isEqualTo("200 {'result':'OK'}");
    assertThat(call("/get/k", "").equals("200 {'result':'" + value + "'}")).isTrue();
    assertThat(call("/mget/k/k/k/k", "")).startsWith("413 {'error':'ERR the response would exceed");
    await().until(() -> node.server.bufferedRequestBytes() == 0);
  }

  @Test
  void oversizedAndNestedRequestsGetAClearRefusal() throws IOException {
    String start = "POST /?_token=" + TOKEN + " HTTP/1.1\r\n";
    assertThat(once(start + "Content-Length: 10485761\r\n\r\n")).startsWith("413 ");
    assertThat(once(start + "Transfer-Encoding: chunked\r\n\r\nb00000\r\n" + "x".repeat(0xb00000)))
        .startsWith("413 ");
    assertThat(once(start + "X: " + "x".repeat(20_000) + "\r\n\r\n")).startsWith("431 ");
    assertThat(once("GET /" + "x".repeat(20_000) + " HTTP/1.1\r\n\r\n")).startsWith("414 ");
    assertThat(once("DELETE / HTTP/1.1\r\n\r\n")).startsWith("405 ");
    assertThat(call("/pipeline", "[".repeat(100_000))).startsWith("400 {'error':'ERR an argument must be");
    assertThat(call("/pipeline", "[" + "['PING'],".repeat(10_000) + "['PING']]"))
        .contains("at most 10000 commands");
    assertThat(call("/", "[" + "1,".repeat(500_000) + "1]")).contains("at most 500000 arguments");
  }

  @Test
  void aRequestThatNeverEndsIsRefused() throws IOException {
    call("/ping", "");
    assertThat(http.send("GET /pi").read().status()).isEqualTo(408);
    assertThat(http.readToEnd()).isEmpty();
  }

  @Test
  void damagedRequestsGetOnlyClearErrors() throws IOException {
    List<String> seeds = List.of(
        HttpSocket.post(TOKEN, "/pipeline", "[['ECHO','a\\u00e9'],['STRLEN',1e3,true]]", BASE64),
        HttpSocket.post(TOKEN, "/echo/a%20b?x=%41&y", "", "Idempotency-Key: k"),
        "PUT /multi-exec?_token=" + TOKEN
            + " HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\na\r\n[[\"PING\"]]\r\n0\r\n\r\n");
    byte[] special = "[]{}\",:%\\\r\n -0e\0".getBytes(StandardCharsets.US_ASCII);
    Random random = new Random(67);
    int answered = 0;
    for (int round = 0; round < 1500; round++) {
      String seed = seeds.get(round % seeds.size());
      byte[] request = seed.getBytes(StandardCharsets.UTF_8);
      for (int change = random.nextInt(3); change >= 0; change--) {
        int at = random.nextInt(request.length - TOKEN.length());
        // Wrong tokens would soon be throttled.
        request[at < seed.indexOf(TOKEN) ? at : at + TOKEN.length()] = random.nextBoolean()
            ? special[random.nextInt(special.length)]
            : (byte) random.nextInt(256);
      }
      try (HttpSocket fuzzed = new HttpSocket(port)) {
        fuzzed.send(request).shutdownOutput();
        String response = fuzzed.readToEnd();
        // An incomplete request gets no response.
        if (!response.isEmpty()) {
          answered++;
          assertThat(response).as("round %d", round).matches("(?s)HTTP/1.1 (200|4\\d\\d) .*")
              .doesNotContain(TOKEN, "internal error");
          String body = response.split("\r\n\r\n", 2)[1].split("HTTP/1.1 ", 2)[0];
          assertThat(JsonMapper.shared().readTree(body).toString()).as("round %d", round)
              .containsPattern("\"(result|error)\"");
        }
      }
    }
    assertThat(answered).isGreaterThan(1000);
    await().until(() -> node.server.connectionCount() <= 1 && node.server.bufferedRequestBytes() == 0);
  }

  @Test
  void aStoppingGatewayFinishesTheRequestThatItHas() throws Exception {
    node.put(new Table(6, "far", 1, TableState.READY, false, ServedNode.hash("pw"),
        List.of(new SlotRange(0, 0, 1, 2, List.of(2)))));
    String token = new LoginToken("far", Bytes.of("pw")).encode();
    http.call(token, "/ping", "");
    node.peerDelayMs = 1000;
    long bytesBefore = node.server.statistics().bytesIn.sum();
    http.send(HttpSocket.post(token, "/get/k", ""));
    await().until(() -> node.server.statistics().bytesIn.sum() > bytesBefore);
    node.server.close();
    assertThat(http.readToEnd()).startsWith("HTTP/1.1 200").contains("connection: close",
        ServedNode.FROM_PEER);
  }

  @Test
  void scanCanGiveTypesAndScriptsMayAllowKeyLocking() throws IOException {
    call("/pipeline", "[['SET','a','1'],['HSET','b','f','v']]");
    assertThat(call("/scan/0/withtype/match/b/count/1000", ""))
        .isEqualTo("200 {'result':['0',['b','hash']]}");
    assertThat(call("/", "['EVAL','#!lua flags=allow-key-locking\\nreturn 1',0]"))
        .isEqualTo("200 {'result':1}");
  }
}
