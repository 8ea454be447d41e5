package io.pika.node.wal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.tls.ClusterTls;
import io.pika.testkit.tls.TestCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster certificate for pods, whose addresses are not known when it is issued. */
class AnyAddressTest {
  @TempDir Path directory;

  @Test
  void itsNameCoversAddressesButNoOtherNameAndNoOtherAuthority() throws Exception {
    ClusterTls pod = tls("pod", "dns:any-address.pika.invalid");
    ClusterTls named = tls("named", "dns:wal-0");

    assertThat(handshake(pod, pod, "10.1.2.3")).isEqualTo("CN=pod");
    assertThatThrownBy(() -> handshake(pod, pod, "wal-0")).isInstanceOf(SSLHandshakeException.class);
    assertThatThrownBy(() -> handshake(named, named, "10.1.2.3")).isInstanceOf(SSLHandshakeException.class);
    assertThatThrownBy(() -> handshake(named, pod, "10.1.2.3")).isInstanceOf(SSLHandshakeException.class);
  }

  private ClusterTls tls(String name, String names) throws IOException, InterruptedException {
    Path certificate = TestCertificate.of(name, directory, names).save(directory, name);
    return Objects.requireNonNull(
        ClusterTls.of(certificate, directory.resolve(name + ".key"), certificate, System::nanoTime));
  }

  /** Connects over loopback, and verifies the server as if it had been called by that host. */
  private static String handshake(ClusterTls client, ClusterTls server, String host) throws IOException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor();
        ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket plain = new Socket(listener.getInetAddress(), listener.getLocalPort());
        Socket accepted = listener.accept()) {
      var _ = threads
          .submit(() -> server.sockets().createSocket(accepted, null, true).getInputStream().read());
      SSLSocket socket = (SSLSocket) client.sockets().createSocket(plain, host, plain.getPort(), true);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      return socket.getSession().getPeerPrincipal().getName();
    }
  }
}
