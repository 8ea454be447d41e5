package io.pika.node.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.node.storage.format.ChangeRows.Position;
import io.pika.proxy.protocol.RefusalException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The text of positions in one log: {@code OFFSET-SKIP-SIGNATURE}. The signature tells a cursor of another log, and keeps a client from having
 * the bytes of a value read as records. For one thread at a time.
 */
final class ChangeCursors {
  private static final Pattern CURSOR = Pattern.compile("(\\d{1,18})-(\\d{1,9})-[0-9a-f]{16}");
  private static final String ALGORITHM = "HmacSHA256";

  private final Mac mac;
  /** Consecutive changes mostly share a record, and so its signature. */
  private long signedOffset = -1;
  private String signature = "";

  ChangeCursors(String clusterSecret, LogId log) {
    try {
      mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(
          ("pika-changes-1 " + log.prefix() + " " + log.recovery() + " " + clusterSecret).getBytes(UTF_8),
          ALGORITHM));
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every JDK has " + ALGORITHM, impossible);
    }
  }

  String format(Position position) {
    if (position.offset() != signedOffset) {
      signedOffset = position.offset();
      byte[] digest = mac.doFinal(ByteBuffer.allocate(Long.BYTES).putLong(signedOffset).array());
      signature = HexFormat.of().formatHex(digest, 0, Long.BYTES);
    }
    return position.offset() + "-" + position.skip() + "-" + signature;
  }

  /** Empty if the text is no cursor. Throws a {@link RefusalException} for a cursor of another log. */
  Optional<Position> parse(String text) {
    Matcher parts = CURSOR.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    Position position = new Position(Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2)));
    if (!MessageDigest.isEqual(format(position).getBytes(UTF_8), text.getBytes(UTF_8))) {
      throw ofAnotherLog();
    }
    return Optional.of(position);
  }

  static RefusalException ofAnotherLog() {
    return new RefusalException(
        "STALECURSOR the cursor is from before a restore, reshard or SWAPDB, or from another table; take the cursor $, and copy the table again");
  }
}
