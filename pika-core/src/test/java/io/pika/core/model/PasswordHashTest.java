package io.pika.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import org.junit.jupiter.api.Test;

class PasswordHashTest {
  private static final int CHEAP = 10;
  private final SecureRandom random = new SecureRandom();

  @Test
  void onlyTheHashedPasswordFits() {
    String hash = PasswordHash.hash("secret", random, CHEAP);
    assertThat(PasswordHash.matches("secret", hash)).isTrue();
    assertThat(PasswordHash.matches("Secret", hash)).isFalse();
    assertThat(PasswordHash.hash("secret", random, CHEAP)).isNotEqualTo(hash);
  }

  /** The build sets the property that lowered the cost in earlier releases. */
  @Test
  void noSystemPropertyLowersTheCost() {
    assertThat(Integer.getInteger("pika.test.password.iterations", CHEAP))
        .isLessThan(PasswordHash.ITERATIONS);
    assertThat(PasswordHash.hash("secret", random)).startsWith("pbkdf2-sha512$210000$");
  }

  /** Who asks for an account that does not exist must not learn it from how long the answer takes. */
  @Test
  void hashOfNobodyIsComparedWithLikeAnyOther() {
    String nobody = PasswordHash.ofNobody(random, CHEAP);
    assertThat(PasswordHash.matches("", nobody)).isFalse();
    assertThat(nobody).hasSameSizeAs(PasswordHash.hash("secret", random, CHEAP))
        .startsWith("pbkdf2-sha512$" + CHEAP + "$");
  }
}
