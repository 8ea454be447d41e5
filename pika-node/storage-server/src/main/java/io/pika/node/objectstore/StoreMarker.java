package io.pika.node.objectstore;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The object that identifies a store as the one that a cluster uses. Only its existence is checked; the content is for operators.
 *
 * @param storeId as in the cluster's configuration
 */
record StoreMarker(String clusterId, String storeId) {
  private static final int VERSION = 1;

  String key() {
    return clusterId + "/store/" + storeId + "/marker";
  }

  ByteBuffer content() {
    return StandardCharsets.UTF_8
        .encode("pika-store-marker " + VERSION + "\ncluster " + clusterId + "\nstore " + storeId + "\n");
  }
}
