package io.pika.node.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Turns messages, confirmations and lines of MONITOR into server-sent events as their RESP2 arrives, so that no subscriber holds a whole
 * message. Items are joined with commas, and invalid UTF-8 becomes U+FFFD. Line breaks are escaped, because clients take every line for an
 * event.
 */
final class EventEncoder {
  private static final byte[] NOTHING = {};
  private static final int MAX_CHARACTER_BYTES = 4;

  /** The beginning of a line or character whose end has not arrived. */
  private byte[] carried = NOTHING;
  /** Of the current event; 0 between events. */
  private long missingItems;
  /** Of the current bulk string, with its line end; 0 outside of one. */
  private long missingBytes;

  boolean isWithinEvent() { return missingItems > 0; }

  /** Borrows the bytes. */
  byte[] encode(ByteBuf resp) {
    byte[] in = Arrays.copyOf(carried, carried.length + resp.readableBytes());
    resp.getBytes(resp.readerIndex(), in, carried.length, resp.readableBytes());
    StringBuilder out = new StringBuilder(in.length);
    int at = 0;
    while (at < in.length) {
      int next = missingBytes > 0 ? bulk(in, at, out) : line(in, at, out);
      if (next == at) {
        break;
      }
      at = next;
    }
    carried = Arrays.copyOfRange(in, at, in.length);
    return out.toString().getBytes(StandardCharsets.UTF_8);
  }

  private int line(byte[] in, int start, StringBuilder out) {
    int end = start;
    while (end < in.length && in[end] != '\n') {
      end++;
    }
    if (end == in.length) {
      return start;
    }
    boolean hasLength = in[start] == '*' || in[start] == '$';
    long length = hasLength ? ReplySplitter.length(Unpooled.wrappedBuffer(in), start) : 0;
    if (missingItems == 0) {
      out.append("data: ");
      missingItems = 1;
    }
    if (in[start] == '*' && length > 0) {
      missingItems += length - 1;
    } else if (in[start] == '$' && length >= 0) {
      missingBytes = length + 2;
    } else {
      text(in, start + 1, hasLength ? start + 1 : end - 1, out);
      endItem(out);
    }
    return end + 1;
  }

  private int bulk(byte[] in, int start, StringBuilder out) {
    if (missingBytes <= in.length - start) {
      int end = start + (int) missingBytes;
      text(in, start, end - 2, out);
      missingBytes = 0;
      endItem(out);
      return end;
    }
    int end = (int) Math.min(in.length, start + missingBytes - 2);
    for (int lead = end - 1; lead >= start && lead > end - MAX_CHARACTER_BYTES; lead--) {
      if ((in[lead] & 0xc0) == 0xc0) {
        end = lead;
        break;
      }
    }
    text(in, start, end, out);
    missingBytes -= end - start;
    return end;
  }

  private void endItem(StringBuilder out) {
    out.append(--missingItems == 0 ? "\n\n" : ",");
  }

  private static void text(byte[] in, int from, int to, StringBuilder out) {
    out.append(
        new String(in, from, to - from, StandardCharsets.UTF_8).replace("\r", "\\r").replace("\n", "\\n"));
  }
}
