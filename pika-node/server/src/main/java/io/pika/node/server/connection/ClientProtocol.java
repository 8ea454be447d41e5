package io.pika.node.server.connection;

/** What the clients of a port speak. */
public interface ClientProtocol {
  /** Adds the handlers between TLS and the connection, which reads and writes RESP. */
  void addHandlers(ClientConnection client);

  /** What a client is sent before it is turned away. */
  String refusal(String error);
}
