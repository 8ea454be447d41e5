package io.pika.node;

import io.pika.core.model.PasswordHash;
import java.security.SecureRandom;
import java.util.Optional;

/** Until it is compiled, a password hash takes six times as long, and the clients of a replaced gateway all log in at once. */
final class PasswordWarmUp {
  private final Thread firstHash = Thread.ofPlatform().daemon().name("password-warm-up")
      .unstarted(() -> PasswordHash.hash("warm-up", new SecureRandom()));

  void start() {
    firstHash.start();
  }

  Optional<String> readinessBlocker() {
    return firstHash.isAlive() ? Optional.of("the password check to warm up") : Optional.empty();
  }
}
