package io.pika.node.notification.feed;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Passes this node's events of one table to each node that reads them. Any thread. */
final class FeedSource implements FeedListener {
  /** By node id: a {@link ReaderQueue} for a remote node, the subscriber itself for this one. */
  final Map<Integer, FeedListener> readers = new ConcurrentHashMap<>();

  @Override
  public void event(byte[] event) {
    for (FeedListener reader : readers.values()) {
      reader.event(event);
    }
  }

  @Override
  public void gap() {
    readers.values().forEach(FeedListener::gap);
  }
}
