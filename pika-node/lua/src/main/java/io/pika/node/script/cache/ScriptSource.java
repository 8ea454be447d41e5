package io.pika.node.script.cache;

import io.pika.node.script.KeyUse;
import io.pika.node.script.Script;

/** What is kept of a script when its compiled form is evicted. */
public final class ScriptSource {
  /** The SHA-1, this object and a map entry. */
  private static final int OVERHEAD_BYTES = 256;

  private final byte[] text;
  private final KeyUse keyUse;

  ScriptSource(Script script) {
    this.text = script.source();
    this.keyUse = script.keyUse();
  }

  /** Callers must not change it. */
  public byte[] text() {
    return text;
  }

  public KeyUse keyUse() {
    return keyUse;
  }

  long bytes() {
    return (long) text.length + OVERHEAD_BYTES;
  }
}
