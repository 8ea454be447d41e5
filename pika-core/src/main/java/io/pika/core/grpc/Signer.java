package io.pika.core.grpc;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Appends an HMAC-SHA256 to a text, after a dot. Each kind of text starts with its own prefix, so none is valid as another. */
public final class Signer {
  private static final String ALGORITHM = "HmacSHA256";

  private final SecretKeySpec key;

  public Signer(String secret) {
    key = new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM);
  }

  public String sign(String text) {
    return text + "." + HexFormat.of().formatHex(mac(text));
  }

  /** The dot-separated fields after the prefix; empty unless this key signed them. */
  public Optional<List<String>> verify(String prefix, String signed) {
    String text = signed.substring(0, Math.max(0, signed.lastIndexOf('.')));
    boolean valid = text.startsWith(prefix) && MessageDigest
        .isEqual(sign(text).getBytes(StandardCharsets.UTF_8), signed.getBytes(StandardCharsets.UTF_8));
    return valid ? Optional.of(List.of(text.substring(prefix.length()).split("\\.", -1))) : Optional.empty();
  }

  byte[] mac(String text) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this JDK has no " + ALGORITHM, missing);
    }
  }
}
