package io.pika.node.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.StoredUser;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** During a rolling upgrade, a node reads users that a newer node has stored. */
final class NewerRulesTest {
  private static StoredUser reread(String... rules) {
    return User.of(new StoredUser(true, false, List.of("hash"), Stream.of(rules).map(Bytes::of).toList()))
        .stored();
  }

  @Test
  void unknownCommandsAndCategoriesAreSkippedAndTheRestApplies() {
    StoredUser user = reread("~a*", "+future", "+@future", "-client|future", "+get", "(~b* -future +set)");
    assertThat(user).isEqualTo(reread("~a*", "+get", "(~b* +set)"));
    assertThat(user.enabled()).isTrue();
    assertThat(user.passwordHashes()).containsExactly("hash");
    assertThat(user.rules()).contains(Bytes.of("+get"));
  }
}
