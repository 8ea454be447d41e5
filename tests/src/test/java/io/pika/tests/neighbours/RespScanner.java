package io.pika.tests.neighbours;

import org.jspecify.annotations.Nullable;

/** Scans RESP2 replies. */
final class RespScanner extends ReplyScanner {
  /** The values that the current reply still lacks, at any depth. */
  private long missing = 1;
  private @Nullable String refusal;

  RespScanner(Listener listener) {
    super(listener);
  }

  @Override
  void line(StringBuilder text) {
    char type = text.charAt(0);
    long length = type == '$' || type == '*' ? Long.parseLong(text, 1, text.length(), 10) : -1;
    if (type == '$' && length >= 0) {
      skip(length + 2);
      return;
    }
    if (type == '-') {
      refusal = kindOf(text.substring(1));
    }
    missing += Math.max(length, 0);
    endValue();
  }

  @Override
  void skipped() {
    endValue();
  }

  private void endValue() {
    if (--missing == 0) {
      listener.replied(refusal);
      refusal = null;
      missing = 1;
    }
  }
}
