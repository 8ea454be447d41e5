package io.pika.cli.transfer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import io.pika.proxy.rdb.RdbType.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MarksTest {
  @Test
  void anUnreadableMarkDoesNotRepeatItsCommands() throws RedisTrouble {
    byte[] mark = "run 7".getBytes(US_ASCII);
    Step step = new Step(new TargetKey(new byte[]{'m'}, mark, Kind.STRING, 0), Step.Role.COMMANDS, List.of(),
        7);

    assertThat(Marks.isDone(new RedisReply.Bulk(mark), step)).isTrue();
    assertThat(Marks.isDone(RedisReply.NIL, step)).isFalse();
    assertThatThrownBy(() -> Marks.isDone(new RedisReply.Err("TRYAGAIN the slot has no leader"), step))
        .isInstanceOf(RedisTrouble.class).hasMessageStartingWith("TRYAGAIN");
  }
}
