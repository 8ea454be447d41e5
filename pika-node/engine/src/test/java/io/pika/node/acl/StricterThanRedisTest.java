package io.pika.node.acl;

import static io.pika.node.acl.RuleDice.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.proxy.protocol.Request;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With these requests Redis 7.0 lets a user at a key that is not theirs, so it is no oracle for them. */
class StricterThanRedisTest {
  private final User user = UserDraft.of(null)
      .apply(List.of(bytes("+@all"), bytes("~mine"), bytes("~streams")), new PlainPasswords()).user();

  @ParameterizedTest
  @ValueSource(strings = {"pfmerge KEY", "georadius mine 0 0 1 km store mine store KEY",
      "georadius mine 0 0 1 km store mine storedist mine store KEY",
      "georadiusbymember mine m 1 km storedist mine store mine storedist KEY",
      "xreadgroup count 1 group g streams streams KEY >"})
  void theKeyThatIsTouchedIsChecked(String request) {
    assertThat(user.denial(Request.of(request.replace("KEY", "mine").split(" ")))).isNull();
    assertThat(user.denial(Request.of(request.split(" "))))
        .isEqualTo(new Denial(Denial.Reason.KEY, List.of(request.split(" ")).indexOf("KEY")));
  }
}
