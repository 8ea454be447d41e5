package io.pika.core.text;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The one rule for a password or token, however it is supplied: a byte order mark and surrounding white space are dropped,
 * and undecodable bytes and control characters are refused. Errors name the origin, never the secret.
 */
public final class SecretText {
  private SecretText() {}

  /** A secret that cannot be what its owner meant. */
  public static final class MalformedException extends IOException {
    private static final long serialVersionUID = 1L;

    private MalformedException(String message) {
      super(message);
    }
  }

  /**
   * Strips a byte order mark and surrounding whitespace, and rejects undecodable text and control characters.
   *
   * @param origin names the option, variable or file in errors
   */
  public static String clean(String given, String origin) throws MalformedException {
    String secret = UserText.withoutByteOrderMark(given).strip();
    if (secret.indexOf(UserText.UNDECODABLE) >= 0) {
      throw new MalformedException(origin + " contains bytes that cannot be decoded; use UTF-8, and a UTF-8"
          + " locale such as LC_ALL=C.UTF-8");
    }
    if (secret.chars().anyMatch(each -> each != '\t' && Character.isISOControl(each))) {
      throw new MalformedException(
          origin + " contains a line break or control character; a secret is one line of UTF-8 text");
    }
    return secret;
  }

  public static String read(Path file) throws IOException {
    return clean(UserText.read(file), file.toString());
  }

  /** The secret in the file if one is given, else in the environment variable; empty if that is blank. */
  public static Optional<String> find(@Nullable Path file, Map<String, String> environment, String variable)
      throws IOException {
    return Optional.of(file != null ? read(file) : clean(environment.getOrDefault(variable, ""), variable))
        .filter(secret -> !secret.isEmpty());
  }
}
