package io.pika.tests.neighbours;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Finds the ends of replies in a connection's input. It looks only at lines, and skips the values between them. */
abstract class ReplyScanner {
  private static final int MAX_LINE_CHARS = 160;

  interface Listener {
    /** A reply has ended. The refusal is null if it was served. */
    void replied(@Nullable String refusal);

    /** Bytes of an event stream have arrived. */
    void streamed(int bytes);
  }

  final Listener listener;
  private final StringBuilder line = new StringBuilder();
  private long toSkip;

  ReplyScanner(Listener listener) {
    this.listener = listener;
  }

  final void scan(ByteBuffer input) {
    while (input.hasRemaining()) {
      if (toSkip > 0) {
        int bytes = (int) Math.min(toSkip, input.remaining());
        skipping(input, bytes);
        input.position(input.position() + bytes);
        toSkip -= bytes;
        if (toSkip == 0) {
          skipped();
        }
        continue;
      }
      char next = (char) input.get();
      if (next == '\n') {
        line(line);
        line.setLength(0);
      } else if (next != '\r' && line.length() < MAX_LINE_CHARS) {
        line.append(next);
      }
    }
  }

  final void skip(long bytes) {
    toSkip = bytes;
  }

  /** Borrows a line without its end. */
  abstract void line(StringBuilder text);

  /** May look at the next bytes, but must not move the position. */
  void skipping(ByteBuffer input, int bytes) {}

  abstract void skipped();

  /** Whether the server has announced that it closes the connection after its reply. */
  boolean isClosing() {
    return false;
  }

  /** Shortens an error, so that equal causes are counted together. */
  static String kindOf(String error) {
    return error.substring(0, Math.min(error.length(), 60)).replaceAll("\\d+", "N");
  }
}
