package io.pika.node.command.args;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.type.generic.AnyKey;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;

/** Remembers the types of the keys that a filter accepts during one SCAN. */
final class KeyTypes implements KeyFilter {
  private final KeyFilter filter;
  private final Map<Bytes, String> types = new HashMap<>();

  KeyTypes(KeyFilter filter) {
    this.filter = filter;
  }

  @Override
  public boolean accepts(byte[] key, byte type) {
    return accepts(key, type, _ -> {});
  }

  @Override
  public boolean accepts(byte[] key, byte type, IntConsumer patternSteps) {
    boolean accepted = filter.accepts(key, type, patternSteps);
    if (accepted) {
      types.put(Bytes.of(key), AnyKey.typeName(type));
    }
    return accepted;
  }

  String of(byte[] key) {
    return types.getOrDefault(Bytes.of(key), "none");
  }
}
