package io.pika.core.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.PasswordHash;
import java.util.List;
import org.junit.jupiter.api.Test;

class ComputeKeysTest {
  private final ComputeKeys keys = new ComputeKeys("secret", "cluster");

  @Test
  void credentialIsValidOnlyUnchangedAndInItsCluster() {
    ComputeCredential credential = new ComputeCredential(7, 40, List.of(3, 9));
    String text = keys.sign(credential);
    assertThat(keys.verify(text)).contains(credential);
    assertThat(new ComputeKeys("other", "cluster").verify(text)).isEmpty();
    assertThat(new ComputeKeys("secret", "other").verify(text)).isEmpty();
    assertThat(ComputeTicket.verify("secret", text)).isEmpty();
    for (int at = 0; at < text.length(); at++) {
      assertThat(keys.verify(text.substring(0, at))).isEmpty();
      assertThat(keys.verify(text.substring(0, at) + (char) (text.charAt(at) ^ 1) + text.substring(at + 1)))
          .isEmpty();
    }
  }

  @Test
  void redactedHashMatchesNoPassword() {
    for (String password : List.of("", "redacted", PasswordHash.REDACTED)) {
      assertThat(PasswordHash.matches(password, PasswordHash.REDACTED)).isFalse();
      assertThat(PasswordHash.match(password, List.of(PasswordHash.REDACTED))).isNull();
    }
  }
}
