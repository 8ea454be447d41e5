package io.pika.node.server.sentinel;

/** A gateway that takes clients and answers Sentinel commands. A port is 0 if it has none of that kind. */
record Gateway(int id, String host, int port, int tlsPort, int sentinelPort, int sentinelTlsPort) {
  int clientPort(boolean tls) {
    return tls ? tlsPort : port;
  }

  int portOfSentinel(boolean tls) {
    return tls ? sentinelTlsPort : sentinelPort;
  }
}
