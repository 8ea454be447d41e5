package io.pika.core.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/** Lets nobody in who does not know the cluster's secret. Takes as long for a wrong one as for the right one. */
public final class SecretCheck implements ServerInterceptor {
  public static final Metadata.Key<String> SECRET = Metadata.Key.of("pika-secret",
      Metadata.ASCII_STRING_MARSHALLER);

  static final Status WRONG_SECRET = Status.UNAUTHENTICATED.withDescription(
      "wrong cluster secret; manager and nodes need the same one (setting cluster-secret-file), and compute nodes need compute-ticket-file");

  private final byte[] secretHash;

  public SecretCheck(String secret) {
    this.secretHash = hash(secret);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
      ServerCallHandler<Q, A> next) {
    String given = headers.get(SECRET);
    if (accepts(given == null ? "" : given)) {
      return next.startCall(call, headers);
    }
    call.close(WRONG_SECRET, new Metadata());
    return new ServerCall.Listener<>() {
    };
  }

  boolean accepts(String given) {
    return MessageDigest.isEqual(secretHash, hash(given));
  }

  /** Hashed, so that the comparison does not show the length either. */
  private static byte[] hash(String secret) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8));
    } catch (java.security.NoSuchAlgorithmException missing) {
      throw new IllegalStateException("this JDK has no SHA-256", missing);
    }
  }

  /** The secret that nodes require. A loopback cluster without one uses its id, which keeps other local clusters out. */
  public static String ofNodes(String clusterSecret, String clusterId) {
    return clusterSecret.isEmpty() ? "no secret, loopback only: " + clusterId : clusterSecret;
  }
}
