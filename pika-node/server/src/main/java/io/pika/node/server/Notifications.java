package io.pika.node.server;

import io.pika.core.bytes.Bytes;
import io.pika.node.notification.event.KeyEvents;
import io.pika.node.notification.pubsub.PubSub;
import io.pika.node.store.api.KeyEvent;
import io.pika.node.store.api.Notification;

/** Passes the keyspace events and messages of committed commands on to subscribers. */
record Notifications(KeyEvents keyEvents, PubSub pubSub) {
  void tell(Notification announcement) {
    switch (announcement) {
      case KeyEvent event -> keyEvents.happened(event);
      case Notification.Published(int table, int _, boolean toShard, Bytes channel, Bytes content) -> {
        if (toShard) {
          pubSub.tellShard(table, channel, content.array());
        } else {
          pubSub.tell(table, channel, content.array());
        }
      }
    }
  }
}
