package io.pika.manager.rest.input;

import io.pika.core.model.GeneratedPassword;
import io.pika.core.model.PasswordHash;
import io.pika.manager.rest.http.ApiError;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The slow hashes of table passwords, on the thread of the request; only so many at a time, the rest wait a while. */
public final class Passwords {
  public static final int MAX_CHARS = 512;
  private static final long PATIENCE_MS = 10_000;

  private final SecureRandom random;
  private final int iterations;
  private final Semaphore running;

  /**
   * @param atATime how many cores this may take
   * @param iterations how slow a hash is
   */
  public Passwords(SecureRandom random, int atATime, int iterations) {
    this.random = random;
    this.iterations = iterations;
    this.running = new Semaphore(atATime, true);
  }

  public String hash(String password) throws InterruptedException {
    if (password.isEmpty() || password.length() > MAX_CHARS) {
      throw ApiError.badRequest("invalid_password", "a password must have 1 to " + MAX_CHARS + " characters",
          "omit it for no password; DELETE .../password removes an existing one");
    }
    enter();
    try {
      return PasswordHash.hash(password, random, iterations);
    } finally {
      running.release();
    }
  }

  /** A new random password, which only the reply to this request may contain. */
  public record Generated(String password, String hash) {}

  /** Needs no slow hash, and so never waits. */
  public Generated generate() {
    String password = GeneratedPassword.generate(random);
    return new Generated(password, GeneratedPassword.hash(password, random));
  }

  /** One that no password fits, as slow as all others. */
  public String hashOfNobody() {
    return PasswordHash.ofNobody(random, iterations);
  }

  /** As nodes hash what users log in with: the SHA-256 of the password, slowly. */
  public String hashOfUser(String password) throws InterruptedException {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    try {
      return hash(password.isEmpty()
          ? password
          : HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes)));
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("this JDK has no SHA-256", missing);
    }
  }

  public boolean matches(String password, String hash) throws InterruptedException {
    enter();
    try {
      return PasswordHash.matches(password, hash);
    } finally {
      running.release();
    }
  }

  private void enter() throws InterruptedException {
    if (!running.tryAcquire(PATIENCE_MS, TimeUnit.MILLISECONDS)) {
      throw new ApiError(503, "busy", "too many passwords are being hashed", "try again in a few seconds");
    }
  }
}
