package io.pika.core.model;

import io.pika.core.bytes.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A user name and its password in one string, for clients that can send only a password. It is as secret as the password, and ends with it.
 *
 * <pre>pikat_ and, in unpadded base64url: | user, in UTF-8 | 0 | password |</pre>
 */
public record LoginToken(String user, Bytes password) {
  private static final String PREFIX = "pikat_";

  /**
   * The user name of a login to one table.
   *
   * @param tenant null for the default tenant
   * @param aclUser null for the password of the table or its tenant
   */
  public static String userOf(@Nullable String tenant, @Nullable String aclUser, String table) {
    return (tenant == null ? "" : tenant + "/") + (aclUser == null ? "" : aclUser + "@") + table;
  }

  public String encode() {
    byte[] name = user.getBytes(StandardCharsets.UTF_8);
    byte[] both = ByteBuffer.allocate(name.length + 1 + password.size()).put(name).put((byte) 0)
        .put(password.array()).array();
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(both);
  }

  /** Empty for an ordinary password. */
  public static Optional<LoginToken> decode(byte[] password) {
    String text = new String(password, StandardCharsets.ISO_8859_1);
    if (!text.startsWith(PREFIX)) {
      return Optional.empty();
    }
    byte[] both;
    try {
      both = Base64.getUrlDecoder().decode(text.substring(PREFIX.length()));
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
    int end = new String(both, StandardCharsets.ISO_8859_1).indexOf(0);
    return end <= 0
        ? Optional.empty()
        : Optional.of(new LoginToken(new String(both, 0, end, StandardCharsets.UTF_8),
            Bytes.of(Arrays.copyOfRange(both, end + 1, both.length))));
  }

  @Override
  public String toString() {
    return "token of " + user;
  }
}
