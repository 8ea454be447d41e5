package io.pika.node.notification.feed;

import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The events that one remote node has not fetched yet. An overflow replaces them with a gap. Any thread. */
final class ReaderQueue implements FeedListener {
  static final int MAX_BYTES = 4 << 20;
  private static final int EVENT_OVERHEAD_BYTES = 48;
  private static final int MAX_IDLE_TICKS = 10;

  private final long id;
  private final LongAdder losses;
  private List<Reply> events = new ArrayList<>();
  private long bytes;
  private int idleTicks;
  private @Nullable Consumer<Reply> poll;

  ReaderQueue(long id, LongAdder losses) {
    this.id = id;
    this.losses = losses;
  }

  long id() {
    return id;
  }

  @Override
  public synchronized void event(byte[] event) {
    bytes += event.length + EVENT_OVERHEAD_BYTES;
    if (bytes > MAX_BYTES) {
      losses.increment();
      gap();
    } else {
      events.add(Reply.bulk(event));
      answer();
    }
  }

  @Override
  public synchronized void gap() {
    events.clear();
    events.add(Reply.NIL);
    bytes = 0;
    answer();
  }

  synchronized void poll(Consumer<Reply> reply) {
    answer();
    poll = reply;
    idleTicks = 0;
    if (!events.isEmpty()) {
      answer();
    }
  }

  /** Answers a waiting poll as a heartbeat. Returns false if the reader has stopped polling. */
  synchronized boolean tick() {
    answer();
    return ++idleTicks <= MAX_IDLE_TICKS;
  }

  private void answer() {
    Consumer<Reply> waiting = poll;
    if (waiting != null) {
      Reply batch = Reply.array(events);
      poll = null;
      events = new ArrayList<>();
      bytes = 0;
      waiting.accept(batch);
    }
  }
}
