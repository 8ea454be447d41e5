package io.pika.node.server.connection;

import io.pika.node.gateway.region.Relays;

/** The protocol of Redis clients, which may also arrive through the gateway of another region. */
public record RespProtocol(Relays relays) implements ClientProtocol {
  @Override
  public void addHandlers(ClientConnection client) {
    relays.accept(client.channel(), client.session()::relayedFor);
  }

  @Override
  public String refusal(String error) {
    return "-" + error + "\r\n";
  }
}
