package io.pika.node.gateway.region;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The lines that precede RESP on a relayed connection. Each side signs the other's nonce, so a recorded handshake cannot be replayed.
 *
 * <pre>
 * entry: 0x01 PIKA-RELAY/1 NONCE
 * home:  home.NONCE.HOME_NONCE.REGION.HMAC
 * entry: client.HOME_NONCE.FIELDS.HMAC
 * </pre>
 */
final class RelayHandshake {
  /** No Redis command starts with this byte. */
  static final char MARK = 1;
  static final String GREETING = MARK + "PIKA-RELAY/1 ";
  private static final int MAX_LINE_BYTES = 8192;

  private RelayHandshake() {}

  static String homePrefix(String nonce) {
    return "home." + nonce + ".";
  }

  static String clientPrefix(String homeNonce) {
    return "client." + homeNonce + ".";
  }

  static ByteBuf line(String text) {
    return Unpooled.copiedBuffer(text + "\r\n", StandardCharsets.UTF_8);
  }

  /** Null if the line is incomplete. */
  static @Nullable String readLine(ByteBuf in) throws IOException {
    int length = in.bytesBefore(Math.min(in.readableBytes(), MAX_LINE_BYTES), (byte) '\n');
    if (length < 0 && in.readableBytes() >= MAX_LINE_BYTES) {
      throw new IOException("a line of the relay handshake is too long");
    }
    return length < 0
        ? null
        : in.readCharSequence(length + 1, StandardCharsets.UTF_8).toString().stripTrailing();
  }
}
