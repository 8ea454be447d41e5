package io.pika.testkit.patch;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.PasswordHash;
import io.pika.core.time.PauseMonitor;
import java.security.SecureRandom;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Expects the values that the root pom gives to unit tests. */
class PatchesTest {
  @Test
  void passwordsAreCheapAndTimeoutsGrowLess() {
    assertThat(PasswordHash.hash("secret", new SecureRandom())).startsWith("pbkdf2-sha512$1000$");
    assertThat(PauseMonitor.system()).hasFieldOrPropertyWithValue("limitNanos",
        Duration.ofSeconds(30).toNanos());
  }
}
