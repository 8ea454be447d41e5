package io.pika.core.tls;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Whom a process believes when it vouches for others: the certificates of a file, which is read again when it changes. Thread-safe. */
final class Authorities extends X509ExtendedTrustManager {
  /** A certificate with this name is valid for every IP address. */
  private static final String ANY_ADDRESS = "any-address.pika.invalid";
  private static final int DNS_NAME = 2;

  private final Reread<X509ExtendedTrustManager> files;

  private Authorities(Reread<X509ExtendedTrustManager> files) {
    this.files = files;
  }

  static Authorities of(Path certificates, LongSupplier nanoTime) throws IOException {
    return new Authorities(new Reread<>(List.of(certificates), () -> PemFiles.trust(certificates), nanoTime));
  }

  /** A pod's address is not known when its certificate is issued. A peer that is called by name must still have that name. */
  private static boolean coversAddress(X509Certificate[] chain, @Nullable String host)
      throws CertificateException {
    Collection<List<?>> names = chain.length == 0 ? null : chain[0].getSubjectAlternativeNames();
    return host != null && names != null
        && (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host))
        && names.contains(List.of(DNS_NAME, ANY_ADDRESS));
  }

  private X509ExtendedTrustManager current() {
    return files.current().value();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    current().checkClientTrusted(chain, type, engine);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    current().checkClientTrusted(chain, type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    current().checkClientTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    if (coversAddress(chain, engine.getPeerHost())) {
      checkServerTrusted(chain, type);
    } else {
      current().checkServerTrusted(chain, type, engine);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    SSLSession session = socket instanceof SSLSocket secured ? secured.getHandshakeSession() : null;
    if (session != null && coversAddress(chain, session.getPeerHost())) {
      checkServerTrusted(chain, type);
    } else {
      current().checkServerTrusted(chain, type, socket);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    current().checkServerTrusted(chain, type);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() { return current().getAcceptedIssuers(); }
}
