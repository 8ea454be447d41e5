package io.pika.core.grpc;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.pika.core.tls.ClusterTls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets nobody in without a certificate of the cluster; asked for each call, so that one that has ended meanwhile is refused, too. */
public final class CertificateCheck implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateCheck.class);

  private final ClusterTls cluster;

  public CertificateCheck(ClusterTls cluster) {
    this.cluster = cluster;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
      ServerCallHandler<Q, A> next) {
    String refusal = cluster.sessionRefusal(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    if (refusal == null) {
      return next.startCall(call, headers);
    }
    LOG.warn("Refused a call from {}: {}", call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
        refusal);
    call.close(Status.UNAUTHENTICATED.withDescription(
        refusal
            + " (settings cluster-cert-file and cluster-key-file of the node, cluster-ca-file of the manager)"),
        new Metadata());
    return new ServerCall.Listener<>() {
    };
  }
}
