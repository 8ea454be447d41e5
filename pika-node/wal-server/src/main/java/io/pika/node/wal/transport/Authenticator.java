package io.pika.node.wal.transport;

import io.pika.node.service.Credentials;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Secures a new connection: mutual TLS if the cluster has certificates, then a challenge in both directions. A proof is the HMAC-SHA256 of
 * the side and both nonces under the cluster secret. The client proves first, so a stranger learns nothing to guess the secret from.
 *
 * <pre>
 * both:   | "PRF" | version 1 | nonce 32 |
 * client: | proof 32 |
 * server: | proof 32 |, or zeros
 * </pre>
 */
final class Authenticator {
  private static final int MAGIC_AND_VERSION = 0x50524601;
  private static final int TOKEN_BYTES = 32;
  private static final int BUFFER_BYTES = 32 << 10;
  private static final String ALGORITHM = "HmacSHA256";
  private static final String WRONG_SECRET = "wrong cluster secret";

  private final SecretKeySpec key;
  private final @Nullable SSLSocketFactory tls;
  private final SecureRandom random = new SecureRandom();

  record Streams(DataInputStream in, DataOutputStream out) {
    static Streams of(Socket socket) throws IOException {
      socket.setTcpNoDelay(true);
      return new Streams(new DataInputStream(new BufferedInputStream(socket.getInputStream())),
          new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES)));
    }
  }

  Authenticator(Credentials credentials) {
    key = new SecretKeySpec(credentials.secret().getBytes(StandardCharsets.UTF_8), ALGORITHM);
    tls = credentials.tls() == null ? null : credentials.tls().sockets();
  }

  Streams asClient(Socket socket, String host) throws IOException {
    Streams streams = Streams.of(tls == null ? socket : tlsClient(tls, socket, host));
    byte[] client = sendHello(streams);
    byte[] server = receiveHello(streams);
    send(streams, proof("raft client", client, server));
    if (!MessageDigest.isEqual(receive(streams), proof("raft server", client, server))) {
      throw new IOException(WRONG_SECRET);
    }
    return streams;
  }

  Streams asServer(Socket socket) throws IOException {
    Streams streams = Streams.of(tls == null ? socket : tlsServer(tls, socket));
    byte[] server = sendHello(streams);
    byte[] client = receiveHello(streams);
    if (!MessageDigest.isEqual(receive(streams), proof("raft client", client, server))) {
      send(streams, new byte[TOKEN_BYTES]);
      throw new IOException(WRONG_SECRET);
    }
    send(streams, proof("raft server", client, server));
    return streams;
  }

  private static Socket tlsClient(SSLSocketFactory factory, Socket socket, String host) throws IOException {
    SSLSocket secured = (SSLSocket) factory.createSocket(socket, host, socket.getPort(), true);
    SSLParameters parameters = secured.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    secured.setSSLParameters(parameters);
    return secured;
  }

  private static Socket tlsServer(SSLSocketFactory factory, Socket socket) throws IOException {
    SSLSocket secured = (SSLSocket) factory.createSocket(socket, null, true);
    secured.setNeedClientAuth(true);
    return secured;
  }

  private byte[] sendHello(Streams streams) throws IOException {
    byte[] nonce = new byte[TOKEN_BYTES];
    random.nextBytes(nonce);
    streams.out().writeInt(MAGIC_AND_VERSION);
    send(streams, nonce);
    return nonce;
  }

  private static byte[] receiveHello(Streams streams) throws IOException {
    if (streams.in().readInt() != MAGIC_AND_VERSION) {
      throw new IOException(
          "the peer speaks another protocol or version; check raft-port and the TLS settings");
    }
    return receive(streams);
  }

  private static void send(Streams streams, byte[] token) throws IOException {
    streams.out().write(token);
    streams.out().flush();
  }

  private static byte[] receive(Streams streams) throws IOException {
    byte[] token = new byte[TOKEN_BYTES];
    streams.in().readFully(token);
    return token;
  }

  private byte[] proof(String side, byte[] clientNonce, byte[] serverNonce) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      mac.update(side.getBytes(StandardCharsets.UTF_8));
      mac.update(clientNonce);
      return mac.doFinal(serverNonce);
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this JDK has no " + ALGORITHM, missing);
    }
  }
}
