package io.pika.node.gateway.region;

import io.pika.core.grpc.Signer;
import io.pika.core.settings.HostPort;
import io.pika.core.settings.Settings;
import io.pika.core.text.SecretText;
import io.pika.core.tls.PemFiles;
import io.pika.node.settings.NodeSettings;
import io.pika.proxy.peer.ClusterSecret;
import java.io.IOException;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * What gateways of different regions authenticate each other with.
 *
 * @param signer null without region-secret-file
 * @param trust null for Java's trust store
 */
public record RelayCredentials(@Nullable Signer signer, @Nullable SSLContext trust) {
  /** The message of an IOException is for the operator. */
  public static RelayCredentials read(Settings settings) throws IOException {
    Path secretFile = settings.get(NodeSettings.REGION_SECRET_FILE);
    Path authorities = settings.get(NodeSettings.REGION_CA_FILE);
    if (secretFile.toString().isEmpty()) {
      return new RelayCredentials(null, null);
    }
    String secret = SecretText.read(secretFile);
    if (secret.length() < ClusterSecret.MIN_BYTES) {
      throw new IOException(secretFile + " needs at least " + ClusterSecret.MIN_BYTES + " characters");
    }
    return new RelayCredentials(new Signer(secret),
        authorities.toString().isEmpty() ? null : PemFiles.trusting(authorities));
  }

  SSLEngine tlsFor(HostPort gateway) throws IOException {
    try {
      SSLEngine engine = (trust == null ? SSLContext.getDefault() : trust).createSSLEngine(gateway.host(),
          gateway.port());
      engine.setUseClientMode(true);
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      engine.setSSLParameters(parameters);
      return engine;
    } catch (NoSuchAlgorithmException e) {
      throw new IOException("cannot load Java's trust store", e);
    }
  }
}
