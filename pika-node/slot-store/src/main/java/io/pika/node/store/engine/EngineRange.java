package io.pika.node.store.engine;

import java.util.Arrays;
import java.util.Comparator;

/** The engine keys in [from, to). The arrays are shared, and compare by identity. */
@SuppressWarnings("ArrayRecordComponent") // The engine takes raw arrays; compare ranges with BY_START.
public record EngineRange(byte[] from, byte[] to) {
  public static final Comparator<EngineRange> BY_START = Comparator.comparing(EngineRange::from,
      Arrays::compareUnsigned);
}
