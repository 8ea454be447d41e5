package io.pika.core.tls;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * How the processes of a cluster prove themselves to each other beside its secret: each shows a certificate that the cluster's authorities
 * vouch for, whoever called whom. Certificate, key and authorities are read again when their files change; what is open stays open.
 * Thread-safe.
 */
public final class ClusterTls {
  /** Connections last; one that is opened anew is to prove itself anew, by what is believed then. */
  private static final int SESSION_SECONDS = 1;
  private static final int FILES = 3;

  private final ServerIdentity identity;
  private final X509ExtendedTrustManager authorities;

  private ClusterTls(ServerIdentity identity, X509ExtendedTrustManager authorities) {
    this.identity = identity;
    this.authorities = authorities;
  }

  /**
   * Null when no file is named. An IOException says what is wrong with the files.
   *
   * @param authorities certificates of those who vouch for the cluster's processes
   */
  public static @Nullable ClusterTls of(Path certificate, Path key, Path authorities, LongSupplier nanoTime)
      throws IOException {
    long missing = Stream.of(certificate, key, authorities).filter(file -> file.toString().isEmpty()).count();
    if (missing == FILES) {
      return null;
    }
    if (missing > 0) {
      throw new IOException("set all of them or none");
    }
    return new ClusterTls(ServerIdentity.of(certificate, key, nanoTime),
        Authorities.of(authorities, nanoTime));
  }

  public ServerIdentity identity() {
    return identity;
  }

  /** For a port where only processes of the cluster get in. */
  public SslContext server() {
    return build(
        SslContextBuilder.forServer(identity).trustManager(authorities).clientAuth(ClientAuth.REQUIRE));
  }

  /** For calls to such a port; the certificate there has to name the host that is called. */
  public SslContext client() {
    return build(SslContextBuilder.forClient().keyManager(identity).trustManager(authorities));
  }

  /**
   * For gRPC, whose server has no word for a connection that is refused: callers get in with any certificate or none, and each call has to ask
   * {@link #refusal}, which can be answered and logged.
   */
  public SslContext rpcServer() {
    return build(GrpcSslContexts.configure(SslContextBuilder.forServer(identity)
        .trustManager(InsecureTrustManagerFactory.INSTANCE).clientAuth(ClientAuth.OPTIONAL),
        SslProvider.JDK));
  }

  /** @param others who vouches for the one that is called; null: the cluster's authorities */
  public SslContext rpcClient(@Nullable Path others) throws IOException {
    return build(GrpcSslContexts.configure(SslContextBuilder.forClient().keyManager(identity)
        .trustManager(others == null ? authorities : PemFiles.trust(others)), SslProvider.JDK));
  }

  /** Why a caller with this certificate, and those that vouch for it, is no process of this cluster; null: it is one. */
  public @Nullable String refusal(X509Certificate[] shown) {
    if (shown.length == 0) {
      return "it presented no certificate";
    }
    try {
      authorities.checkClientTrusted(shown, shown[0].getPublicKey().getAlgorithm());
      return null;
    } catch (CertificateException untrusted) {
      return "its certificate (" + shown[0].getSubjectX500Principal() + ") is not trusted: "
          + untrusted.getMessage();
    }
  }

  /** The {@link #refusal} of a connection's peer, by the authorities and the time of this moment. */
  public @Nullable String sessionRefusal(@Nullable SSLSession session) {
    try {
      Certificate[] shown = session == null ? new Certificate[0] : session.getPeerCertificates();
      return refusal(Stream.of(shown).map(X509Certificate.class::cast).toArray(X509Certificate[]::new));
    } catch (SSLPeerUnverifiedException none) {
      return refusal(new X509Certificate[0]);
    }
  }

  /** For blocking sockets. The caller turns on client authentication and the host name check. */
  public SSLSocketFactory sockets() {
    return ((JdkSslContext) server()).context().getSocketFactory();
  }

  private static SslContext build(SslContextBuilder builder) {
    try {
      return builder.sslProvider(SslProvider.JDK).sessionTimeout(SESSION_SECONDS).build();
    } catch (SSLException missing) {
      throw new IllegalStateException("this JDK lacks the required TLS support", missing);
    }
  }
}
