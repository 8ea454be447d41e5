package io.pika.core.model;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Passwords of 192 random bits. Nobody can guess one at any speed, so its {@link PasswordHash} has a single iteration. The text needs no
 * quoting in a URL or a shell, and its prefix lets a secret scanner find it.
 */
public final class GeneratedPassword {
  private static final String PREFIX = "pika_";
  private static final int RANDOM_BYTES = 24;
  private static final Pattern FORM = Pattern.compile(PREFIX + "[0-9a-f]{" + 2 * RANDOM_BYTES + "}");

  public static final int LENGTH = PREFIX.length() + 2 * RANDOM_BYTES;

  private GeneratedPassword() {}

  public static String generate(SecureRandom random) {
    byte[] secret = new byte[RANDOM_BYTES];
    random.nextBytes(secret);
    return PREFIX + HexFormat.of().formatHex(secret);
  }

  /** Only for a result of {@link #generate}: a password that somebody chose may have the same form and still be weak. */
  public static String hash(String generated, SecureRandom random) {
    return PasswordHash.hash(generated, random, 1);
  }

  public static boolean hasForm(String password) {
    return FORM.matcher(password).matches();
  }

  /** Whether checking a password against this hash takes only microseconds. */
  public static boolean isFastHash(String hash) {
    return hash.startsWith(PasswordHash.ONE_ITERATION);
  }
}
