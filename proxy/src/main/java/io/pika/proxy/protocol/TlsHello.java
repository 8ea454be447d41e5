package io.pika.proxy.protocol;

import io.netty.buffer.ByteBuf;

/**
 * Recognizes a TLS client on a port without TLS. Its greeting need not contain a line end, so both sides would wait for each other.
 *
 * <pre>| handshake 22 | version 3, 0 to 4 | length 2 | ClientHello 1 |</pre>
 */
public final class TlsHello {
  private static final int HEAD_BYTES = 6;

  private TlsHello() {}

  /** Looks at the readable bytes without taking them. */
  public static boolean begins(ByteBuf in) {
    int at = in.readerIndex();
    return in.readableBytes() >= HEAD_BYTES && in.getByte(at) == 22 && in.getByte(at + 1) == 3
        && in.getUnsignedByte(at + 2) <= 4 && in.getByte(at + 5) == 1;
  }
}
