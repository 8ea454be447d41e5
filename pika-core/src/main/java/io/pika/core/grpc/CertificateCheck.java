package io.pika.core.grpc;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.pika.core.tls.ClusterTls;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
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
    String refusal = cluster.refusal(shown(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)));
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

  private static X509Certificate[] shown(@Nullable SSLSession session) {
    try {
      Certificate[] shown = session == null ? new Certificate[0] : session.getPeerCertificates();
      return Stream.of(shown).map(X509Certificate.class::cast).toArray(X509Certificate[]::new);
    } catch (SSLPeerUnverifiedException none) {
      return new X509Certificate[0];
    }
  }
}
