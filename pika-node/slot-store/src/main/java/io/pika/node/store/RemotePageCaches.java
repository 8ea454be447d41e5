package io.pika.node.store;

import io.pika.node.store.api.RemoteStats;
import io.pika.node.store.remote.RemoteEngine;

/** Keeps the engine out of the store's API. */
record RemotePageCaches(RemoteEngine engine) implements PageCaches {
  @Override
  public void limit(int table, long bytes) {
    engine.limitCache(table, bytes);
  }

  @Override
  public RemoteStats stats(int table) {
    return engine.stats(table);
  }
}
