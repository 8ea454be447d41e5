package io.pika.node.store.slot;

import io.pika.node.store.api.KeyRange;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.format.Layout;

/** Slot-relative keys [from, to), read in one direction. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Span(byte[] from, byte[] to, KeyRange.Order order) {
  static Span up(byte[] from, byte[] to) {
    return new Span(from, to, KeyRange.Order.UP);
  }

  static Span down(byte[] from, byte[] to) {
    return new Span(from, to, KeyRange.Order.DOWN);
  }

  static byte[] min(byte[] one, byte[] other) {
    return Layout.ORDER.compare(one, other) <= 0 ? one : other;
  }

  static byte[] max(byte[] one, byte[] other) {
    return Layout.ORDER.compare(one, other) >= 0 ? one : other;
  }

  boolean ascends() {
    return order == KeyRange.Order.UP;
  }

  boolean isEmpty() { return Layout.ORDER.compare(from, to) >= 0; }

  /** The first part, up to and including a key. */
  Span through(byte[] key) {
    return ascends() ? up(from, Layout.after(key)) : down(key, to);
  }

  void seekFirst(EngineIterator iterator) {
    if (ascends()) {
      iterator.seek(from);
    } else {
      iterator.seekBefore(to);
    }
  }

  void step(EngineIterator iterator) {
    if (ascends()) {
      iterator.next();
    } else {
      iterator.previous();
    }
  }
}
