package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.FeatureLevel;
import io.pika.node.log.FsyncMode;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pika's additions to Redis's commands. The replies are read from {@code pika_kv.cc} and {@code pika_admin.cc} of Pika 3.5 and 4.0. */
class PikaDialectTest {
  private final ServedNode node;
  private final RespConnection client;

  PikaDialectTest(@TempDir Path directory) throws IOException {
    node = new ServedNode(directory, FsyncMode.NO).atLevel(FeatureLevel.SAFEGUARDS);
    node.put(ServedNode.table(0, "default", 1, ""));
    client = node.connect();
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  @Test
  void setVxReplacesOnlyTheExpectedValue() throws IOException {
    Transcript.check(client, """
        SET k new VX old --> 0
        EXISTS k --> 0
        SET k old EX 500 --> OK
        SET k new VX other --> -1
        GET k --> old
        SET k new vx old --> 1
        GET k --> new
        TTL k --> -1
        SET k third VX new EX 500 --> 1
        PERSIST k --> 1
        SET k fourth PX 0 VX third --> 1
        TTL k --> -1
        SET k v VX --> ERR syntax error
        SET k v VX fourth EX soon --> ERR value is not an integer or out of range
        HSET h a 1 --> 1
        SET h v VX 1 --> WRONGTYPE Operation against a key holding the wrong kind of value
        """);
  }

  @Test
  void vxExcludesOtherConditionsAndBelongsToSetAlone() throws IOException {
    Transcript.check(client, """
        SET k v --> OK
        SET k w VX v NX --> ERR syntax error
        SET k w VX v GET --> ERR syntax error
        SET k w VX v IFEQ v --> ERR syntax error
        MSETEX 1 k w VX v --> ERR syntax error
        DELEX k VX v --> ERR Invalid condition...
        GET k --> v
        """);
  }

  @Test
  void keysAndPtypeTellTypes() throws IOException {
    node.finalized();
    Transcript.check(client, """
        MSET a1 v b1 v --> OK
        HSET a2 f v --> 1
        ZADD a3 1 m --> 1
        KEYS a* string --> (a1)
        KEYS * HASH --> (a2)
        KEYS * list --> ()
        EVAL "return redis.call('KEYS', '*', 'zset')" 0 --> (a3)
        KEYS * nonsense --> ERR wrong number of arguments for 'keys' command
        KEYS * hash more --> ERR wrong number of arguments for 'keys' command
        PTYPE a1 --> (string)
        PTYPE a3 --> (zset)
        PTYPE none --> ()
        """);
  }

  @Test
  void patternDeleteStopsAtItsCount() throws IOException {
    Transcript.check(client, """
        MSET a1 v a2 v a3 v a4 v b v --> OK
        HSET a0 f v --> 1
        PKPATTERNMATCHDEL a* 0 --> ERR value is not an integer or out of range
        PKPATTERNMATCHDEL a* 101 --> ERR value is not an integer or out of range
        PKPATTERNMATCHDEL a* string many --> ERR value is not an integer or out of range
        PKPATTERNMATCHDEL a* string 2 --> 2
        PKPATTERNMATCHDEL a* 2 --> 2
        KEYS * --> (a4 b)
        PKPATTERNMATCHDEL a* 100 --> 1
        PKPATTERNMATCHDEL 5 --> 0
        """);
  }

  @Test
  void whatOlderNodesDoNotKnowWaitsForFeatureLevel4() throws IOException {
    Transcript.check(client, """
        XGROUP CREATE s g 0 MKSTREAM --> OK
        XADD s 1-1 f v --> 1-1
        KEYS * hash --> ERR wrong number of arguments for 'keys' command
        PTYPE s --> ERR 'ptype' needs feature level 4...
        INCREX n --> ERR 'increx' needs feature level 4...
        XNACK s g FAIL IDS 1 1-1 --> ERR 'xnack' needs feature level 4...
        XREADGROUP GROUP g c CLAIM 0 STREAMS s > --> ERR XNACK and XREADGROUP CLAIM need feature level 4...
        """);
    assertThat(client.call("EVAL", "return redis.call('XNACK', KEYS[1], 'g', 'FAIL', 'IDS', 1, 1)", "1", "s")
        .text()).contains("need feature level 4");
  }
}
