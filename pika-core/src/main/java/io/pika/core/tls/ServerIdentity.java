package io.pika.core.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Who a server says that it is, also where it calls another one: a certificate and its key, which are read again while the process runs when
 * their files change. Connections that are open stay. Thread-safe.
 */
public final class ServerIdentity extends X509ExtendedKeyManager {
  /** Certificates are renewed a month or so before their end: then something has gone wrong with that. */
  private static final Duration SOON = Duration.ofDays(14);

  private final Path certificates;
  private final Reread<PemFiles.Identity> files;

  private ServerIdentity(Path certificates, Reread<PemFiles.Identity> files) {
    this.certificates = certificates;
    this.files = files;
  }

  /** An IOException says what is wrong with the files. */
  public static ServerIdentity of(Path certificates, Path key, LongSupplier nanoTime) throws IOException {
    return new ServerIdentity(certificates,
        new Reread<>(List.of(certificates, key), () -> PemFiles.identity(certificates, key), nanoTime));
  }

  /** For servers; asks callers for no certificate. */
  public SSLContext context() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[]{this}, null, null);
      return context;
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this JDK has no TLS", missing);
    }
  }

  /** What the operator should know, in one sentence; null: all is well. */
  public @Nullable String trouble(Instant now) {
    Instant end = files.current().value().chain().getFirst().getNotAfter().toInstant();
    return now.plus(SOON).isBefore(end)
        ? null
        : "the certificate in " + certificates + (end.isAfter(now) ? " expires at " : " expired at ") + end
            + ": replace the file, which is reloaded without a restart";
  }

  private PemFiles.Identity identity(String version) {
    Reread.Version<PemFiles.Identity> now = files.known();
    PemFiles.Identity before = now.before();
    return before == null || version.equals(Integer.toString(now.number())) ? now.value() : before;
  }

  @Override
  public @Nullable String chooseEngineServerAlias(String keyType, Principal @Nullable [] issuers,
      SSLEngine engine) {
    return chooseServerAlias(keyType, issuers, null);
  }

  /** Null where the key is of another type: the handshake asks for all types that it knows. */
  @Override
  public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers,
      @Nullable Socket socket) {
    Reread.Version<PemFiles.Identity> now = files.current();
    return now.value().key().getAlgorithm().equals(keyType) ? Integer.toString(now.number()) : null;
  }

  @Override
  public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal @Nullable [] issuers,
      SSLEngine engine) {
    return chooseClientAlias(keyTypes, issuers, null);
  }

  /** Whoever vouches for it: the other side says better than nothing why it does not take it. */
  @Override
  public @Nullable String chooseClientAlias(String[] keyTypes, Principal @Nullable [] issuers,
      @Nullable Socket socket) {
    return Arrays.stream(keyTypes).map(keyType -> chooseServerAlias(keyType, issuers, socket))
        .filter(alias -> alias != null).findFirst().orElse(null);
  }

  @Override
  public X509Certificate[] getCertificateChain(String version) {
    return identity(version).chain().toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String version) {
    return identity(version).key();
  }

  @Override
  public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    return new String[]{Integer.toString(files.known().number())};
  }

  @Override
  public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    return getServerAliases(keyType, issuers);
  }
}
