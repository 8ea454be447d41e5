package io.pika.tests.moving;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/** The part of a Codis proxy that names its servers, as in Codis's {@code session.go}. It refuses every other command. */
final class CodisDouble implements AutoCloseable {
  private static final int SLOTS = 1024;

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Integer> ports;

  CodisDouble(List<Integer> ports) throws IOException {
    this.ports = List.copyOf(ports);
    PikaDouble.serve(listener, client -> {
      while (true) {
        client.sendRaw(reply(PikaDouble.words(client.read())));
        client.flush();
      }
    });
  }

  int port() {
    return listener.getLocalPort();
  }

  /** The server of a key without a hash tag. */
  Endpoint owner(String key) {
    CRC32 crc = new CRC32();
    crc.update(key.getBytes(UTF_8));
    int port = portOf((int) (crc.getValue() % SLOTS));
    return () -> RespConnection.open("127.0.0.1", port, ServerlessCluster.TIMEOUT);
  }

  private int portOf(int slot) {
    return ports.get(slot / 100 % ports.size());
  }

  private byte[] reply(String[] words) throws IOException {
    if (words[0].equals("INFO")) {
      int port = words.length > 1 ? Integer.parseInt(words[1].replace("127.0.0.1:", "")) : ports.getFirst();
      try (RespConnection server = RespConnection.open("127.0.0.1", port, ServerlessCluster.TIMEOUT)) {
        return PikaDouble.bulk(server.call("INFO").text()).getBytes(UTF_8);
      }
    }
    return (words[0].equals("SLOTSMAPPING")
        ? IntStream.range(0, SLOTS)
            .mapToObj(slot -> "*4\r\n+" + slot + "\r\n+127.0.0.1:" + portOf(slot) + "\r\n+\r\n*-1\r\n")
            .collect(Collectors.joining("", "*" + SLOTS + "\r\n", ""))
        : "-ERR handle request, command '" + words[0] + "' is not allowed\r\n").getBytes(UTF_8);
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
