package io.pika.node.json.text;

import io.pika.proxy.protocol.RefusalException;

/** The bounds of a document, as published in docs/limits.md. */
public final class JsonLimits {
  public static final int MAX_BYTES = 16 << 20;
  public static final int MAX_VALUES = 500_000;
  public static final int MAX_DEPTH = 128;
  public static final int MAX_PATHS = 256;

  private JsonLimits() {}

  public static void checkBytes(long bytes) {
    if (bytes > MAX_BYTES) {
      throw new RefusalException("ERR the JSON text would be longer than " + MAX_BYTES + " bytes");
    }
  }

  public static void checkValues(long values) {
    if (values > MAX_VALUES) {
      throw new RefusalException("ERR more than " + MAX_VALUES + " JSON values");
    }
  }

  public static void checkDepth(int depth) {
    if (depth > MAX_DEPTH) {
      throw new RefusalException("ERR recursion limit exceeded: JSON nests at most " + MAX_DEPTH + " levels");
    }
  }
}
