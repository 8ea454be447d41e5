package io.pika.node.store.slot;

import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.format.Layout;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Adapts a source that reads in one direction to {@link EngineIterator}. A change of direction is a new seek. */
abstract class SpanIterator implements EngineIterator {
  private final Span bounds;
  private boolean ascending;
  private Map.@Nullable Entry<byte[], byte[]> row;

  SpanIterator(Span bounds) {
    this.bounds = bounds;
  }

  /** Moves before the first row of a span that is not empty. */
  abstract void start(Span span);

  /** The next row of the span; null at its end. */
  abstract Map.@Nullable Entry<byte[], byte[]> read();

  private void enter(Span span) {
    ascending = span.ascends();
    row = null;
    if (!span.isEmpty()) {
      start(span);
      row = read();
    }
  }

  @Override
  public final void seek(byte[] key) {
    enter(Span.up(Span.max(key, bounds.from()), bounds.to()));
  }

  @Override
  public final void seekBefore(byte[] key) {
    enter(Span.down(bounds.from(), Span.min(key, bounds.to())));
  }

  @Override
  public final void next() {
    if (ascending) {
      row = read();
    } else {
      seek(Layout.after(key()));
    }
  }

  @Override
  public final void previous() {
    if (ascending) {
      seekBefore(key());
    } else {
      row = read();
    }
  }

  @Override
  public final boolean valid() {
    return row != null;
  }

  @Override
  public final byte[] key() {
    return Objects.requireNonNull(row).getKey();
  }

  @Override
  public final byte[] value() {
    return Objects.requireNonNull(row).getValue();
  }
}
