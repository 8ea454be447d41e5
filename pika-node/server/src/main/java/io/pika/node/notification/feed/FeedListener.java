package io.pika.node.notification.feed;

/** Receives the events of one table. Called on any thread, possibly under a slot's lock; must not block. */
public interface FeedListener {
  void event(byte[] event);

  /** Any number of events may have been missed. */
  void gap();
}
