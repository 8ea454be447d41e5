package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Keys of every data type, and the replies that reading them gave right after they were written. */
public final class SampleData {
  private static final int KEYS_PER_TYPE = 8;
  private static final int GROWTH = 40;
  /** In both lists {@code #} stands for the key prefix. */
  private static final List<String> WRITES = List.of("SET #string #", "INCRBY #counter 42",
      "SET #expiring # EX 86400", "SET #deleted #", "DEL #deleted", "SETBIT #bitmap 1000000 1",
      "HSET #hash a 1 b 2 c #", "HDEL #hash b", "RPUSH #list a b c #", "LPOP #list", "SADD #set old",
      "DEL #set",
      "SADD #set a b #", "ZADD #zset 1 a 2 b 3 #", "ZINCRBY #zset 5 a", "PFADD #hll a b #",
      "GEOADD #geo 13.4 52.5 #", "XADD #stream 1-1 f #", "XADD #stream 2-1 f v", "XGROUP CREATE #stream g 0",
      "XREADGROUP GROUP g c COUNT 1 STREAMS #stream >");
  private static final List<String> READS = List.of("GET #string", "GET #counter", "PEXPIRETIME #expiring",
      "EXISTS #deleted", "BITPOS #bitmap 1", "HGETALL #hash", "LRANGE #list 0 -1", "SMEMBERS #set",
      "ZRANGE #zset 0 -1 WITHSCORES", "PFCOUNT #hll", "GEOPOS #geo #", "XRANGE #stream - +",
      "XPENDING #stream g");

  private final String name;
  private final List<RespValue> expected;

  private SampleData(String name, List<RespValue> expected) {
    this.name = name;
    this.expected = expected;
  }

  /** Writes a sample. The name distinguishes several samples in one table. */
  public static SampleData write(RespConnection client, String name) throws IOException {
    run(client, name, WRITES);
    List<RespValue> replies = run(client, name, READS);
    assertThat(replies).noneMatch(RespValue::isNull);
    return new SampleData(name, replies);
  }

  /** Grows the collections past the size up to which they are packed, and removes the new elements again. */
  void growAndShrink(RespConnection client) throws IOException {
    for (int i = 0; i < GROWTH; i++) {
      run(client, name,
          List.of("HSET #hash n" + i + " v", "RPUSH #list n" + i, "SADD #set n" + i, "ZADD #zset 4 n" + i));
    }
    for (int i = 0; i < GROWTH; i++) {
      assertThat(run(client, name,
          List.of("HDEL #hash n" + i, "LREM #list 0 n" + i, "SREM #set n" + i, "ZREM #zset n" + i)))
          .containsOnly(new RespValue.Int(1));
    }
  }

  public void assertIntact(RespConnection client) throws IOException {
    assertThat(run(client, name, READS)).as("sample %s", name).isEqualTo(expected);
  }

  private static List<RespValue> run(RespConnection client, String name, List<String> commands)
      throws IOException {
    for (int key = 0; key < KEYS_PER_TYPE; key++) {
      for (String command : commands) {
        client.send(command.replace("#", name + ":" + key + ":").split(" "));
      }
    }
    client.flush();
    List<RespValue> replies = new ArrayList<>();
    for (int i = 0; i < KEYS_PER_TYPE * commands.size(); i++) {
      RespValue reply = client.read();
      assertThat(reply).as(commands.get(i % commands.size())).isNotInstanceOf(RespValue.Err.class);
      replies.add(reply);
    }
    return replies;
  }
}
