package io.pika.core.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Reads what openssl and certificate authorities write. Messages name the file and say what to do. */
public final class PemFiles {
  private static final Pattern KEY = Pattern
      .compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");
  private static final byte[] PROBE = "does the key fit the certificate?".getBytes(StandardCharsets.US_ASCII);

  private PemFiles() {}

  /** A server's own certificate first, then those that vouch for it. */
  record Identity(List<X509Certificate> chain, PrivateKey key) {
    Identity {
      chain = List.copyOf(chain);
    }
  }

  static Identity identity(Path certificates, Path key) throws IOException {
    List<X509Certificate> chain = certificates(certificates);
    Matcher pem = KEY.matcher(Files.readString(key, StandardCharsets.US_ASCII));
    if (!pem.find()) {
      throw new IOException(
          key + " has no unencrypted PKCS #8 key; convert it with: openssl pkcs8 -topk8 -nocrypt -in OLD"
              + " -out NEW");
    }
    PublicKey open = chain.getFirst().getPublicKey();
    try {
      PrivateKey secret = KeyFactory.getInstance(open.getAlgorithm())
          .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1))));
      if (!fit(open, secret)) {
        throw new IOException(
            "the key in " + key + " does not match the first certificate in " + certificates);
      }
      return new Identity(chain, secret);
    } catch (GeneralSecurityException | IllegalArgumentException odd) {
      throw new IOException(
          "the key in " + key + " does not match the certificate in " + certificates + ": "
              + odd.getMessage(),
          odd);
    }
  }

  private static boolean fit(PublicKey open, PrivateKey secret) throws GeneralSecurityException {
    Signature signature = Signature.getInstance(switch (open.getAlgorithm()) {
      case "RSA" -> "SHA256withRSA";
      case "EC" -> "SHA256withECDSA";
      default -> open.getAlgorithm();
    });
    signature.initSign(secret);
    signature.update(PROBE);
    byte[] signed = signature.sign();
    signature.initVerify(open);
    signature.update(PROBE);
    return signature.verify(signed);
  }

  static List<X509Certificate> certificates(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      List<X509Certificate> found = CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
          .map(X509Certificate.class::cast).toList();
      if (found.isEmpty()) {
        throw new IOException(file + " contains no certificate");
      }
      return found;
    } catch (GeneralSecurityException odd) {
      throw new IOException(file + " contains no PEM certificates: " + odd.getMessage(), odd);
    }
  }

  /** For a client that trusts whom these certificates vouch for, and nobody else. */
  public static SSLContext trusting(Path certificates) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[]{trust(certificates)}, null);
      return context;
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this JDK has no TLS", missing);
    }
  }

  public static X509ExtendedTrustManager trust(Path certificates) throws IOException {
    try {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      for (X509Certificate certificate : certificates(certificates)) {
        trusted.setCertificateEntry("trusted-" + trusted.size(), certificate);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(trusted);
      return (X509ExtendedTrustManager) trust.getTrustManagers()[0];
    } catch (GeneralSecurityException odd) {
      throw new IOException("the certificates in " + certificates + " cannot be used: " + odd.getMessage(),
          odd);
    }
  }
}
