package io.pika.node.type.stream;

import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.RedisVersion;

/** Whose rules stream commands follow: those of the {@link RedisVersion} that the cluster reports. */
public enum StreamRules {
  REDIS_7_0,
  /** With the later corrections of a group's lag and read counter. */
  REDIS_7_4;

  public static StreamRules of(KeySpace keys) {
    return RedisVersion.at(keys.featureLevel()).equals(RedisVersion.CURRENT) ? REDIS_7_4 : REDIS_7_0;
  }
}
