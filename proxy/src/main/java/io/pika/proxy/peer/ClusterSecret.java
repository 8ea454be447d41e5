package io.pika.proxy.peer;

import io.pika.core.grpc.ComputeKeys;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** What the processes of one cluster know and others do not: the key of the handshake. Never printed. */
public final class ClusterSecret {
  public static final int MIN_BYTES = 16;

  private static final String ALGORITHM = "HmacSHA256";

  private final SecretKeySpec key;
  private final @Nullable ComputeKeys computeKeys;

  /** Copies the bytes; fewer than {@value #MIN_BYTES} are an {@link IllegalArgumentException}. */
  public ClusterSecret(byte[] secret) {
    this(secret, null);
  }

  /** With compute keys, handshakes with a compute node use that node's key instead of the secret. */
  public ClusterSecret(byte[] secret, @Nullable ComputeKeys computeKeys) {
    this.computeKeys = computeKeys;
    if (secret.length < MIN_BYTES) {
      throw new IllegalArgumentException(
          "the cluster secret has " + secret.length + " bytes; it needs at least "
              + MIN_BYTES);
    }
    key = new SecretKeySpec(secret, ALGORITHM);
  }

  ClusterSecret sharedWith(NodeInfo node) {
    return node.has(NodeRole.COMPUTE) ? ofCompute(node.id()) : this;
  }

  ClusterSecret ofCompute(int node) {
    return computeKeys == null ? this : new ClusterSecret(computeKeys.peerKey(node));
  }

  byte[] sign(byte[] message) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      return mac.doFinal(message);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has " + ALGORITHM, e);
    }
  }

  @Override
  public String toString() {
    return "ClusterSecret";
  }
}
