package io.pika.proxy.protocol;

import io.pika.core.model.FeatureLevel;

/** The Redis version that a node reports. Clients choose commands by it, so all its application commands must be served. */
public record RedisVersion(int major, int minor, int patch) {
  /** Not 8, which tells clients that time series and vector sets are built in. */
  public static final RedisVersion CURRENT = new RedisVersion(7, 4, 0);
  private static final RedisVersion CLASSIC = new RedisVersion(7, 0, 15);

  public static RedisVersion at(int featureLevel) {
    return featureLevel >= FeatureLevel.SERVERLESS ? CURRENT : CLASSIC;
  }

  /** As REDIS_VERSION_NUM in scripts. */
  public int number() {
    return major << 16 | minor << 8 | patch;
  }

  public String text() {
    return major + "." + minor + "." + patch;
  }
}
