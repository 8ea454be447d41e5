package io.pika.node.service;

import io.pika.core.tls.ClusterTls;
import org.jspecify.annotations.Nullable;

/**
 * How nodes authenticate calls to each other's services.
 *
 * @param secret printable ASCII, never empty
 * @param tls null if the cluster has no certificates
 */
public record Credentials(String secret, @Nullable ClusterTls tls) {
  @Override
  public String toString() {
    return "Credentials";
  }
}
